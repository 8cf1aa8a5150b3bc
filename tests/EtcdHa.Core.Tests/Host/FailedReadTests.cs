using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Host;

/// <summary>A script must not take a file that it cannot read for a missing or an empty one.</summary>
[Integration]
public sealed class FailedReadTests
{
    private const string Backup = BackupScript.Folder + "/c-2026-12-23T080000Z-r2";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_unreadable_data_volume_of_the_manifest_is_not_empty()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.ManifestPath, "- --data-dir=/data\npath: /var/lib/other\n");
        host.FailLookups("/var/lib/other/member");

        HostEtcd etcd = await host.Session.QueryAsync(HostEtcd.Query(Samples.Guide(), Samples.Guide().Members[0]), Token);

        Assert.Empty(etcd.Volumes.Empty);
    }

    [Theory]
    [InlineData(ClusterRecord.Folder, true)]
    [InlineData(ClusterRecord.Folder + "/c", true)]
    [InlineData(ClusterRecord.Folder + "/c", false)]
    [InlineData(BackupScript.Folder, true)]
    [InlineData(Backup + ".db", true)]
    [InlineData(Backup + ".info", false)]
    public async Task An_unreadable_record_or_backup_is_reported(string path, bool failsLookups)
    {
        await using TestHost host = await TestHost.CreateAsync();
        if (failsLookups)
        {
            host.FailLookups(path);
        }
        else
        {
            host.Write(Backup + ".db", "");
            host.FailReads(path);
        }

        Assert.Equal(path, Assert.Single((await InspectAsync(host)).ReadFailures).Path);
    }

    [Fact]
    public async Task A_missing_or_empty_record_is_no_read_failure()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Assert.Empty((await InspectAsync(host)).ReadFailures);
        host.Write(ClusterRecord.Folder + "/c", "");
        host.Write(Backup + ".db", "");

        Assert.Empty((await InspectAsync(host)).ReadFailures);
    }

    [Fact]
    public async Task An_unreadable_record_is_not_replaced()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.FailReads(ClusterRecord.Folder + "/c");
        string script = ClusterRecord.WriteScript(new ClusterRecord(new("c"), "00000000-0000-0000-0000-00000000000a", 10));

        (await host.Session.RunAsync("write", script, TimeSpan.FromSeconds(30), Token)).ThrowIfFailed();

        Assert.Single((await InspectAsync(host)).ReadFailures);
    }

    [Fact]
    public async Task An_unreadable_CA_file_fails_a_rotation()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Assert.Empty(await RotationFiles.ReadAsync(host.Session, "/etc/ca.crt", Token));
        host.FailReads("/etc/ca.crt");

        await Assert.ThrowsAnyAsync<EtcdHaException>(() => RotationFiles.ReadAsync(host.Session, "/etc/ca.crt", Token));
    }

    [Fact]
    public async Task An_unreadable_encryption_configuration_is_not_one_without_keys()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.FailReads("/etc/keys.yaml");

        await Assert.ThrowsAnyAsync<EtcdHaException>(() => host.Session.QueryAsync(EncryptionConfiguration.Query("/etc/keys.yaml"), Token));
    }

    [Fact]
    public async Task A_restore_keeps_its_files_if_its_record_is_unreadable()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/restore/snapshot.db", "");
        host.FailReads("/var/lib/etcd/restore/mark");
        var restorer = new DataRestorer(host.Session, TestHost.FirstMember(Samples.Guide()));

        await Assert.ThrowsAnyAsync<EtcdHaException>(
            () => restorer.MarkAsync("infra0", new(1, 2), RestoreSwitches.None, isDamaged: false, Token));

        Assert.True(File.Exists(host["/var/lib/etcd/restore/snapshot.db"]));
    }

    private static Task<ExaminedHost> InspectAsync(TestHost host)
        => host.Session.QueryAsync(HostEdits.StatusQuery(Samples.Guide(), Samples.Guide().Members[0]), Token);
}
