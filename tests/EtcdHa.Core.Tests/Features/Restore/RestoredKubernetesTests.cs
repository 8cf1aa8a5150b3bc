using System.Text.Json;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Documents.StaticPods;
using EtcdHa.Core.Tests.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Restore;

/// <summary>A restore also rolls back what Kubernetes keeps in etcd about etcd and about its encryption keys.</summary>
[Integration]
public sealed class RestoredKubernetesTests
{
    private const string Stacked = """
        apiVersion: kubeadm.k8s.io/v1beta4
        etcd:
          local:
            dataDir: /var/lib/etcd
        kind: ClusterConfiguration

        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_kubeadm_configuration_from_before_a_migration_gets_the_external_members()
    {
        await using TestHost host = await ControlPlaneAsync(Stacked);
        EtcdTopology topology = Make.Topology();
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, new());
        var update = new KubeadmConfigUpdate(
            topology, "/staging", inspected, (await host.Session.QueryAsync(KubeadmConfigMap.Query, Token))!);
        Assert.True(await IsOutdatedAsync());

        await update.ObserveAsync(Token);
        await update.RunAsync(Token);

        Assert.False(await IsOutdatedAsync());
        string text = (await host.Session.QueryAsync(KubeadmConfigMap.Query, Token))!.Text;
        Assert.Equal(
            ["https://10.0.0.6:2379", "https://10.0.0.7:2379", "https://10.0.0.8:2379"], ObservedExternalEtcd.Read(text, "").Endpoints);
        Assert.Contains("certFile: /etc/kubernetes/pki/apiserver-etcd-client.crt", text, StringComparison.Ordinal);
        Assert.DoesNotContain("local", text, StringComparison.Ordinal);

        async Task<bool> IsOutdatedAsync() => await inspected.Endpoints.AreOutdatedAsync(
            topology, (await host.Session.QueryAsync(KubeadmConfigMap.Query, Token))!.Endpoints, [], Token);
    }

    [Theory]
    [InlineData(
        "resources:\n- providers:\n  - aescbc:\n      keys:\n      - name: key2 # name: key1\n"
        + "        secret: c2VjcmV0\n      # - name: key1\n")]
    [InlineData("""{"resources": [{"providers": [{"aescbc": {"keys": [{"secret": "c2VjcmV0", "name": "key2"}]}}]}]}""")]
    public async Task The_names_of_the_encryption_keys_are_read_without_the_keys(string text)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/encryption.yaml", text);

        EncryptionConfiguration found =
            (await host.Session.QueryAsync(EncryptionConfiguration.Query("/etc/kubernetes/encryption.yaml"), Token))!;

        Assert.True(found.Has(EncryptionKey.Of("k8s:enc:aescbc:v1:key2:a:b"u8)!));
        Assert.False(found.Has(EncryptionKey.Of("k8s:enc:aescbc:v1:key1:data"u8)!));
        Assert.False(found.Has(EncryptionKey.Of("k8s:enc:secretbox:v1:key2:data"u8)!));
        Assert.DoesNotContain(host.Traffic, call => call.Result?.Output.Span.IndexOf("c2VjcmV0"u8) >= 0);
    }

    [Fact]
    public async Task A_key_name_counts_only_for_the_provider_that_lists_it()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(
            "/etc/kubernetes/encryption.yaml", "providers:\n- secretbox:\n    keys: [{name: key1}]\n- aescbc:\n    keys: [{name: key2}]\n");

        EncryptionConfiguration found =
            (await host.Session.QueryAsync(EncryptionConfiguration.Query("/etc/kubernetes/encryption.yaml"), Token))!;

        Assert.True(found.Has(new("secretbox", "key1")) && found.Has(new("aescbc", "key2")));
        Assert.False(found.Has(new("aescbc", "key1")));
    }

    private static async Task<TestHost> ControlPlaneAsync(string configuration)
    {
        TestHost host = await TestHost.CreateAsync();
        host.Write(ApiServerFacts.Path, ApiServerManifestTests.OfKubeadm);
        host.Write("/etc/kubernetes/admin.conf", "");
        host.Write(
            "/run/configmap", JsonSerializer.Serialize(new { metadata = new { }, data = new { ClusterConfiguration = configuration } }));
        host.Install("kubectl", "case $* in *replace*) cat > /run/configmap ;; *) cat /run/configmap ;; esac");
        return host;
    }
}
