using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host.DataDirectory;

namespace EtcdHa.Core.Tests.Host.Etcd;

public sealed class DataDirectoryStateTests
{
    public static TheoryData<string> Shells => ["/usr/bin/dash", "/usr/bin/bash", "/usr/bin/busybox"];

    [Integration]
    [Theory]
    [MemberData(nameof(Shells))]
    public async Task Absent_empty_and_used_data_directories_are_distinguished_without_changing_the_host(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        Assert.Equal(new("/var/lib/etcd", false, false, null, null), await ObserveAsync(host));
        Directory.CreateDirectory(host["/var/lib/etcd"]);
        Assert.Equal(new("/var/lib/etcd", true, false, null, null), await ObserveAsync(host));
        Directory.CreateDirectory(host["/var/lib/etcd/member/snap"]);
        Assert.Equal(new("/var/lib/etcd", true, true, null, null), await ObserveAsync(host));

        Wal(host, 1, WalBytes.Head);
        string before = host.Snapshot();
        DataDirectoryState found = await ObserveAsync(host);
        Assert.Equal(new("/var/lib/etcd", true, true, WalBytes.Ids, Written), found);
        Assert.Equal(before, host.Snapshot());
    }

    [Integration]
    [Fact]
    public async Task The_IDs_are_read_from_an_older_WAL_file_if_the_newest_is_empty()
    {
        await using TestHost host = await TestHost.CreateAsync();
        for (int i = 0; i < 6; i++)
        {
            Wal(host, i, WalBytes.Head);
        }

        Wal(host, 6, []);
        Assert.Equal(WalBytes.Ids, (await ObserveAsync(host)).Metadata);
        Wal(host, 5, new byte[4096]);
        Wal(host, 4, new byte[4096]);
        Assert.Null((await ObserveAsync(host)).Metadata);
    }

    [Integration]
    [Fact]
    public async Task The_WAL_is_read_from_the_wal_dir_argument_of_the_member()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Directory.CreateDirectory(host["/var/lib/a place/etcd/member"]);
        host.Write("/var/lib/fast disk/0000000000000000-0000000000000000.wal", "");
        File.WriteAllBytes(host["/var/lib/fast disk/0000000000000000-0000000000000000.wal"], WalBytes.Head);
        EtcdTopology topology =
            Samples.Guide() with { DataDir = "/var/lib/a place/etcd", ExtraArgs = [new("wal-dir", "/var/lib/slow disk")] };
        Assert.Equal(
            WalBytes.Ids,
            (await ObserveAsync(
                host, topology, new("infra0", "10.0.0.6") { ExtraArgs = [new("wal-dir", "/var/lib/fast disk")] })).Metadata);
    }

    // After an ext4 error, the mount is still "rw" and the files are listed, but reading them fails.
    [Integration]
    [Theory]
    [MemberData(nameof(Shells))]
    public async Task An_IO_error_is_reported_with_the_file_system_that_the_path_leads_to(string shell)
    {
        const string Log = "/var/lib/etcd/member/wal/0.wal";
        await using TestHost host = await TestHost.CreateAsync(shell);
        host.FailReads(Log);

        ReadFailure? failure = (await ObserveAsync(host)).ReadFailure;

        Assert.Equal((Log, "Input/output error", "/proc"), (failure?.Path, failure?.Error, failure?.FileSystem?.MountPoint));
    }

    [Integration]
    [Theory]
    [InlineData("/var/lib/etcd")]
    [InlineData("/var/lib/etcd/member")]
    [InlineData("/var/lib/etcd/member/wal")]
    [InlineData("/var/lib/etcd/member/wal/0.wal")]
    [InlineData("/var/lib/etcd/member/snap/db")]
    public async Task A_path_that_cannot_be_looked_up_is_not_missing(string path)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.FailLookups(path);

        DataDirectoryState found = await ObserveAsync(host);

        Assert.NotNull(found.ReadFailure);
        DataOwnership data = DataOwnership.Of(Samples.Guide(), Samples.Guide().Members[0], found);
        Assert.Equal(EtcdDataOwner.Unknown, data.Owner);
        Assert.DoesNotContain("missing", data.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("data|something\n")]
    public void A_malformed_response_is_refused(string answer)
        => Assert.Equal(
            "HostResponseInvalid",
            Assert.Throws<EtcdHostException>(() => DataDirectoryState.Read(new("h", answer), Samples.Guide())).ErrorId);

    [Fact]
    public void WAL_output_that_is_not_hexadecimal_gives_no_metadata()
        => Assert.Equal(
            new("/var/lib/etcd", true, true, null, null), DataDirectoryState.Read(new("h", "wal|***\ndata|member\n"), Samples.Guide()));

    private static readonly DateTimeOffset Written = new(2026, 11, 23, 5, 19, 51, TimeSpan.Zero);

    private static void Wal(TestHost host, int number, byte[] content)
    {
        string path = host[$"/var/lib/etcd/member/wal/{number:x16}-{number:x16}.wal"];
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        File.SetLastWriteTimeUtc(path, Written.UtcDateTime);
    }

    private static Task<DataDirectoryState> ObserveAsync(TestHost host, EtcdTopology? topology = null, EtcdMember? member = null)
        => host.Session.QueryAsync(
            DataDirectoryState.Query(topology ?? Samples.Guide(), member ?? Samples.Guide().Members[0]),
            TestContext.Current.CancellationToken);
}
