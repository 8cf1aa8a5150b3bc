using System.Security.Cryptography;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Transport.Ssh;

namespace EtcdHa.Core.Tests.Host.Sessions;

[Integration]
public sealed class RemoteFileTests
{
    private const string Remote = "/var/lib/etcd/it's a snapshot";

    private static readonly byte[] Data = RandomNumberGenerator.GetBytes(3_000_000);
    private static readonly string Sha256 = Convert.ToHexStringLower(SHA256.HashData(Data));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_upload_is_kept_only_if_its_checksum_matches(bool hasOpenSsl)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install(hasOpenSsl ? "sha256sum" : "openssl", "exit 127");

        await UploadAsync(host, host.Session, Sha256);
        Assert.Equal(Data, await File.ReadAllBytesAsync(host[Remote], Token));

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => UploadAsync(host, host.Session, new('0', 64)));
        Assert.Equal(("RemoteCommandFailed", false), (error.ErrorId, File.Exists(host[Remote])));
    }

    [Fact]
    public async Task An_upload_fails_if_the_data_arrived_but_could_not_be_written()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("tee", "exec /usr/bin/tee /dev/full");

        Assert.Equal("HostDiskFull", (await Assert.ThrowsAsync<EtcdHostException>(() => UploadAsync(host, host.Session, Sha256))).ErrorId);
    }

    [Fact]
    public async Task Transfers_survive_a_dropped_connection()
    {
        await using TestHost host = await TestHost.CreateAsync();
        var connector =
            new FaultySshConnector(host.Shell) { OnCommand = number => number == 1 ? new() { BreakInputAt = 1_500_000 } : null };
        await using HostSession session = await HostSession.OpenAsync(connector, TestHost.Target, null, Token);
        await UploadAsync(host, session, Sha256);
        RemoteFile file = await RemoteFile.OpenAsync(session, Remote, Token);
        int before = connector.Commands;
        connector.OnCommand = number => number == before + 2 ? new() { BreakOutputAt = 2_000_000 } : null;
        using var copy = new MemoryStream();

        await file.DownloadAsync(copy, _ => { }, Token);

        Assert.Equal(Data, copy.ToArray());
        Assert.Equal(3, connector.Connections);
    }

    [Fact]
    public async Task A_download_fails_if_its_checksum_differs_from_that_of_the_file()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await UploadAsync(host, host.Session, Sha256);
        host.Install("tail", "echo other");
        RemoteFile file = await RemoteFile.OpenAsync(host.Session, Remote, Token);

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(() => file.DownloadAsync(Stream.Null, _ => { }, Token));

        Assert.Equal("SnapshotCorrupt", error.ErrorId);
    }

    private static async Task UploadAsync(TestHost host, HostSession session, string sha256)
    {
        host.Write("/var/lib/etcd/local", "");
        await File.WriteAllBytesAsync(host["/var/lib/etcd/local"], Data, Token);
        await using FileStream file = File.OpenRead(host["/var/lib/etcd/local"]);
        await RemoteFile.UploadAsync(session, file, sha256, Remote, _ => { }, Token);
    }
}
