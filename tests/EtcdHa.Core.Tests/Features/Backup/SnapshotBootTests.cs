using System.Security.Cryptography;
using System.Text.Json;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Backup;

/// <summary>Starts a temporary etcd from real snapshots beside a running member, on a test host.</summary>
[Integration]
public sealed class SnapshotBootTests : IDisposable
{
    // The oldest version, because every newer etcd can also start from it.
    private const string Snapshots = "snapshots/3.4.23/";

    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public async Task A_temporary_etcd_starts_from_a_snapshot_beside_the_member_and_leaves_no_files()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, host: host);
        string left = Directory.CreateDirectory(host["/var/lib/etcdha/boot.0123"]).FullName;
        Directory.SetLastWriteTimeUtc(left, DateTime.UnixEpoch);
        List<long> reported = [];

        BootedSnapshot booted = await BootAsync(host, etcd, Golden.PathOf(Snapshots + "snapshot.db"), reported.Add);

        JsonElement member =
            JsonElement.Parse(Golden.Text(Snapshots + "endpoint-hashkv.json").Split('\n')[0])[0].GetProperty("HashKV");
        Assert.Equal(member.GetProperty("hash").GetUInt32(), booted.Hash.Hash);
        Assert.Equal(member.GetProperty("compact_revision").GetInt64(), booted.Hash.CompactRevision);
        Assert.StartsWith("3.", booted.Version, StringComparison.Ordinal);
        Assert.True(booted.Keys > 0);
        Assert.Equal([new FileInfo(Golden.PathOf(Snapshots + "snapshot.db")).Length], reported);
        Assert.Empty(Directory.GetFileSystemEntries(host["/var/lib/etcdha"]));
        EtcdClientCredentials client = _ca.Client();
        Assert.True(Assert.Single(await etcd.CheckAllAsync(client)).Healthy);
    }

    [Fact]
    public async Task A_snapshot_that_etcd_rejects_is_reported_with_the_etcd_error_and_leaves_no_files()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, host: host);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => BootAsync(host, etcd, Golden.PathOf(Snapshots + "endpoint-hashkv.json"), _ => { }));

        Assert.Equal("SnapshotBootFailed", error.ErrorId);
        Assert.Contains("hash", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(host["/var/lib/etcdha"]));
    }

    [Fact]
    public async Task A_snapshot_with_an_alarm_boots_even_if_ETCDCTL_variables_are_set_on_the_host()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, quotaBytes: 200_000, host: host);
        string saved = etcd.PathOf("saved.db");

        // etcd compares the quota with the committed size, and commits only every 100 ms. A snapshot forces a commit.
        foreach (string key in (string[])["a", "b", "c", "c"])
        {
            await etcd.EtcdctlAsync("put", key, new string('x', 100_000));
            await etcd.EtcdctlAsync("snapshot", "save", saved);
        }

        Assert.NotEmpty(SnapshotVerifier.Read(saved, TestContext.Current.CancellationToken).Alarms);
        host.Around("export ETCDCTL_CERT=/missing.crt ETCDCTL_KEY=/missing.key");

        Assert.InRange((await BootAsync(host, etcd, saved, _ => { })).Keys, 1, 3);
    }

    [Fact]
    public async Task No_binary_is_run_from_an_etcd_process_that_does_not_have_the_member_database_open()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, host: host);
        string database = Path.Join(etcd.DataDirectory(0), "member/snap/db");
        File.Move(database, database + ".other");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => BootAsync(host, etcd, Golden.PathOf(Snapshots + "snapshot.db"), _ => { }));

        Wording.Approve(error.Message);
    }

    [Fact]
    public async Task A_container_that_cannot_be_run_is_reported_with_the_error_of_the_runtime()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, host: host);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => BootAsync(host, etcd, Golden.PathOf(Snapshots + "snapshot.db"), _ => { }, "echo 'ctr: permission denied' >&2; exit 1"));

        Assert.Equal("EtcdToolUnavailable", error.ErrorId);
        Assert.Contains("etcdutl failed: ctr: permission denied", error.Message, StringComparison.Ordinal);
    }

    // Without the label, Debian's policy lets the runtime fail with "stat /work/server: permission denied".
    [Fact]
    public async Task With_SELinux_only_the_link_to_etcd_is_labeled_and_a_denial_names_SELinux()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using TestEtcdCluster etcd = await TestEtcdCluster.StartAsync(_ca, size: 1, host: host);
        host.ReportSELinux();
        host.Install("chcon", "echo \"$*\" >> /run/labels");
        const string Denying = "case $* in *--help) echo --data-dir ;; *) echo 'stat /work/server: permission denied' >&2; exit 1 ;; esac";

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => BootAsync(host, etcd, Golden.PathOf(Snapshots + "snapshot.db"), _ => { }, Denying));

        Assert.Matches("permission denied.*SELinux is enforcing", error.Message);
        Assert.Matches(@"^-h -t container_file_t -- \S+/server$", host.Read("/run/labels"));
    }

    private static async Task<BootedSnapshot> BootAsync(
        TestHost host, TestEtcdCluster etcd, string path, Action<long> progress, string? ctr = null)
    {
        // Stands in for a container: this machine's programs run in the mounted folder, with an environment of their own.
        host.Install("ctr", ctr ?? $$"""
            while [ "$1" != --mount ]; do shift || exit; done
            folder=${2#*src=}
            cd "${folder%%,*}" || exit
            program=$7
            shift 7
            case $program in
                /work/*) program=.${program#/work} ;;
                *) program={{Path.GetDirectoryName(TestEtcdCluster.EtcdctlPath)}}/$program ;;
            esac
            exec env -i ETCDCTL_API=3 "$program" "$@"
            """);
        EtcdTopology topology = Samples.Guide() with { DataDir = etcd.DataDirectory(0) };
        await using FileStream file = File.OpenRead(path);
        return await new SnapshotBoot(host.Session, topology, topology.Members[0]).RunAsync(
            file, Convert.ToHexStringLower(SHA256.HashData(file)), hasChecksum: true, progress,
            TestContext.Current.CancellationToken);
    }
}
