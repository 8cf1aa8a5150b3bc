using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed partial class SafetyRulesTests
{
    private const string Unencrypted = "BackupEncryptionRequired";

    private static readonly EtcdBackupScheduleSettings Plain = new() { Copy = new() { Command = "rclone" } };

    [Theory]
    [InlineData(null, Unencrypted)]
    [InlineData("", null)]
    [InlineData("certificate", null)]
    public void A_new_copy_command_needs_encryption_unless_that_is_declined(string? certificate, string? expected)
        => Assert.Equal(expected, RefusalOfCopy(Scheduled(new(), new()), "rclone", certificate));

    [Theory]
    [InlineData("rclone", null)]
    [InlineData("scp", Unencrypted)]
    public void A_plain_copy_that_exists_can_be_registered_again_but_not_sent_elsewhere(string command, string? expected)
        => Assert.Equal(expected, RefusalOfCopy(Scheduled(Plain, Plain), command, null));

    [Fact]
    public void A_plain_copy_that_was_only_written_into_the_topology_stops_every_command_but_a_recovery()
    {
        ClusterFacts facts = Scheduled(Plain, new()) with { Staged = new("/staging") };

        Assert.All(
            [ScheduleBackups, Install, Upgrade, AddMember, RemoveMember, ChangeMember],
            operation => Assert.Equal(Unencrypted, Refusal(facts, operation)));
        AssertRecoveryKeepsTimers(facts);
    }

    [Fact]
    public void A_plain_copy_that_one_host_has_reaches_the_new_hosts()
    {
        ClusterFacts facts = Scheduled(Plain, null);
        facts = facts with { Hosts = [facts.Hosts[0] with { AppliedSettings = new(HasCaKey: false, Plain) }, .. facts.Hosts.Skip(1)] };

        Assert.All([ScheduleBackups, Install, AddMember, RepairMember], operation => Assert.Null(Refusal(facts, operation)));
    }

    [Fact]
    public void Declined_encryption_lasts_when_no_host_has_the_schedule()
    {
        ChangeRequest decline = new(ScheduleBackups, []) { ScheduleEdit = new() { CopyCommand = "rclone", EncryptionCertificate = "" } };

        Assert.Null(Refusal(Scheduled(decline.ScheduleFor(Three)!, null), Install));
    }

    private static void AssertRecoveryKeepsTimers(ClusterFacts facts) => Assert.All([RepairMember, ClusterOperation.Restore], operation =>
    {
        Assert.Null(Refusal(facts, operation));
        Assert.True(BackupProtectionRule.KeepsTimers(facts, new(operation, Three.Members)));
    });

    private static string? RefusalOfCopy(ClusterFacts facts, string command, string? certificate) => SafetyRules.Refusal(
        facts, new(ScheduleBackups, Three.Members) { ScheduleEdit = new() { CopyCommand = command, EncryptionCertificate = certificate } })
        ?.ErrorId;

    private static ClusterFacts Scheduled(EtcdBackupScheduleSettings inTopology, EtcdBackupScheduleSettings? onHosts)
    {
        ClusterFacts facts = WithQuorum(Facts(Three with { BackupSchedule = inTopology }));
        return facts with { Hosts = [.. facts.Hosts.Select(h => h with { AppliedSettings = new(HasCaKey: false, onHosts) })] };
    }
}
