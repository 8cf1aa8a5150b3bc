using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Tests.Host.Etcd;

[Integration]
public sealed class ManifestFolderTests
{
    private const string Other = "/etc/kubernetes/manifests/other.yaml";

    [Theory]
    [InlineData("etcd", 2480, true)]
    [InlineData("store", 2380, true)]
    [InlineData("etcd-events", 2480, false)]
    public async Task Another_manifest_is_a_duplicate_if_it_has_the_name_or_the_port_of_etcd(string name, int port, bool isDuplicate)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.ManifestPath, Manifest("etcd", 2380));
        host.Write(Other, Manifest(name, port));

        Assert.Equal(isDuplicate, (await OtherEtcdsAsync(host)).Any(other => other is { Path: Other, IsLinkTarget: false }));
    }

    [Fact]
    public async Task The_file_to_which_the_manifest_links_is_recognized()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Other, Manifest("etcd", 2380));
        File.CreateSymbolicLink(host[MemberItems.ManifestPath], "other.yaml");

        Assert.True(Assert.Single(await OtherEtcdsAsync(host)).IsLinkTarget);
    }

    private static string Manifest(string name, int port)
        => $"metadata:\n  labels:\n    component: etcd\n  name: {name}\n    - --listen-peer-urls=https://10.0.0.6:{port}\n";

    private static async Task<IReadOnlyList<OtherManifest>> OtherEtcdsAsync(TestHost host)
        => (await host.Session.QueryAsync(ManifestFolder.Query, TestContext.Current.CancellationToken))!.OtherEtcds;
}
