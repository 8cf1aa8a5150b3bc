using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

/// <summary>Copies an API server's client files to a test host with the real scripts.</summary>
[Integration]
public sealed class ClientFilesTests
{
    private const string Pki = "/etc/kubernetes/pki";

    private static readonly EtcdTopology Cluster = Make.Topology() with { CertificatesDir = "/etc/etcd-pki" };
    private static readonly PemWithKey Ca = Make.Ca();
    private static readonly StagedClient Client = MakeClient(Ca);

    [Fact]
    public async Task Exactly_three_files_are_copied_with_their_modes_and_a_second_copy_changes_nothing()
    {
        await using TestHost host = await TestHost.CreateAsync();

        EtcdClientFiles first = await CopyAsync(host);
        string before = host.Snapshot();
        EtcdClientFiles second = await CopyAsync(host);

        Assert.Equal((EtcdChange.Created, EtcdChange.Unchanged), (first.Status, second.Status));
        Assert.Equal(before, host.Snapshot());
        Assert.Equal(
            [Pki + "/apiserver-etcd-client.crt", Pki + "/apiserver-etcd-client.key", Pki + "/etcd/ca.crt"],
            Directory.GetFiles(host[Pki], "*", SearchOption.AllDirectories)
                .Select(f => f[host.Root.Length..])
                .Order(StringComparer.Ordinal));
        Assert.Equal(
            ["0:0 644 regular file", "0:0 644 regular file", "0:0 600 regular file"],
            new[] { first.CaFile, first.CertFile, first.KeyFile }.Select(host.Stat));
        Assert.Equal(
            Client.Files.Select(f => Encoding.ASCII.GetString(f.Content.Span)),
            new[] { first.CaFile, first.CertFile, first.KeyFile }.Select(host.Read));
        Assert.Equal("0:0 755 directory", host.Stat(Pki + "/etcd"));
        Assert.Equal(
            (TestHost.HostName, Client.Member, Client.NotAfter, "/staging"),
            (first.HostName, first.SourceMember, first.NotAfter, first.StagingPath));
        Assert.Empty(host.StagingDirectories);
    }

    [Fact]
    public async Task A_copy_keeps_the_existing_directory_modes_and_other_files_of_a_control_plane_host()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Pki + "/ca.crt", "the cluster's CA");
        TestHost.Run("chmod", "700", host[Pki]);

        EtcdClientFiles copied = await CopyAsync(host);

        Assert.Equal("0:0 700 directory", host.Stat(Pki));
        Assert.Equal("the cluster's CA", host.Read(Pki + "/ca.crt"));
        Assert.Equal(EtcdChange.Created, copied.Status);
    }

    [Fact]
    public async Task A_control_plane_host_with_another_etcd_CA_is_refused_before_a_file_is_written()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Pki + "/etcd/ca.crt", Make.Ca().Pem);
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => CopyAsync(host));

        Assert.Equal("ClientCaMismatch", error.ErrorId);
        Wording.Mentions(error.Message, $"{TestHost.HostName}: ", $"{Pki}/etcd/ca.crt");
        Assert.Equal(before, host.Snapshot());
        Assert.Equal("/etc/other/etcd/ca.crt", (await CopyAsync(host, "/etc/other/")).CaFile);
        Assert.Equal(EtcdChange.Updated, (await CopyAsync(host, replaceCa: true)).Status);
    }

    [Fact]
    public async Task A_renewed_certificate_replaces_the_old_one_with_its_key()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);

        EtcdClientFiles renewed = await ClientFilesCopier.CopyAsync(
            host.Session, Cluster, MakeClient(Ca, DateTimeOffset.UtcNow) with { WrittenAt = DateTimeOffset.UtcNow }, Pki, replaceCa: false,
            new ChangeTools(OperationLog.Silent), TestContext.Current.CancellationToken);

        Assert.Equal(EtcdChange.Updated, renewed.Status);
        Assert.Equal(
            [Pki + "/apiserver-etcd-client.crt", Pki + "/apiserver-etcd-client.key"],
            renewed.Steps.Where(s => s.Change != EtcdChange.Unchanged).Select(s => s.Target));
    }

    [Theory]
    [InlineData("pki")]
    [InlineData("/etc/../pki")]
    [InlineData("/etc/kubernetes//pki")]
    [InlineData("/")]
    public void A_certificates_directory_that_is_relative_or_not_normalized_or_the_root_is_refused(string directory)
    {
        EtcdHostException error = Assert.Throws<EtcdHostException>(() => ClientItems.CertificatesDirectory(directory));

        Assert.Equal("HostPathInvalid", error.ErrorId);
        Assert.Contains($"'{directory}'", error.Message, StringComparison.Ordinal);
    }

    private static StagedClient MakeClient(PemWithKey ca, DateTimeOffset? issued = null)
    {
        PemWithKey leaf = Make.Leaf(ca, Make.Profile(KubeadmCertificates.ApiServerClientName), issued);
        return new StagedClient(
            "/staging",
            Cluster.Members[1],
            [
                new StagedFile("etcd/ca.crt", Encoding.ASCII.GetBytes(ca.Pem)),
                new StagedFile("apiserver-etcd-client.crt", Encoding.ASCII.GetBytes(leaf.Pem)),
                new StagedFile("apiserver-etcd-client.key", leaf.KeyPem),
            ],
            Make.Now.AddYears(1));
    }

    private static Task<EtcdClientFiles> CopyAsync(TestHost host, string directory = Pki, bool replaceCa = false)
        => ClientFilesCopier.CopyAsync(
            host.Session, Cluster, Client, ClientItems.CertificatesDirectory(directory), replaceCa, new ChangeTools(OperationLog.Silent),
            TestContext.Current.CancellationToken);
}
