using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class PlainCopyFindingTests
{
    [Theory]
    [InlineData(null, 1)]
    [InlineData("certificate", 0)]
    public void The_status_names_plain_copies_and_stays_Ok(string? certificate, int expected)
    {
        EtcdBackupScheduleSettings schedule = new() { Copy = new() { Command = "rclone", EncryptionCertificate = certificate } };
        StatusFacts facts = WithHosts(Healthy, host => host with { AppliedSettings = host.AppliedSettings with { Schedule = schedule } });

        EtcdClusterStatus status = ClusterStatus.Of(facts with { Topology = facts.Topology with { BackupSchedule = schedule } });

        Assert.Equal(EtcdClusterState.Ok, status.State);
        Assert.Equal(expected, status.Findings.Count(finding => finding.Id == EtcdFindingId.BackupCopyUnencrypted));
    }
}
