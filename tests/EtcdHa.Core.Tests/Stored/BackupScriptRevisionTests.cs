using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Host.BackupTimer;

namespace EtcdHa.Core.Tests.Stored;

public sealed class BackupScriptRevisionTests
{
    // Between two releases, replace the checksum and keep the revision.
    private const int Revision = 1;
    private const string Checksum = "fec80ef3501e96df";

    [Fact]
    public void A_change_of_the_generated_script_comes_with_a_new_revision()
    {
        EtcdMember member = new("infra0", "10.0.0.6");
        EtcdBackupScheduleSettings schedule = new() { Copy = new() { Command = "true" } };
        EtcdTopology topology = new() { Members = [member], KubernetesVersion = "v1.33.13", BackupSchedule = schedule };
        string scripts = BackupScript.For(topology, member, schedule) + BackupScript.For(topology, member, schedule with { Copy = null });

        string checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(scripts)))[..16];

        Assert.True(
            (BackupScript.Revision, checksum) == (Revision, Checksum),
            $"The backup script now has the checksum {checksum}. If revision {Revision} is released, increase BackupScript.Revision, "
                + "or the hosts' scripts will count as drift. Then update this test.");
    }
}
