using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

/// <summary>Reading and editing the etcd flags in an API server's manifest.</summary>
public sealed class ApiServerManifestTests
{
    /// <summary>The manifest that kubeadm 1.34 writes, without the irrelevant parts.</summary>
    public const string OfKubeadm = """
        apiVersion: v1
        kind: Pod
        metadata:
          labels:
            component: kube-apiserver
          name: kube-apiserver
          namespace: kube-system
        spec:
          containers:
          - command:
            - kube-apiserver
            - --advertise-address=10.0.0.10
            - --enable-bootstrap-token-auth=true
            - --etcd-cafile=/etc/kubernetes/pki/etcd/ca.crt
            - --etcd-certfile=/etc/kubernetes/pki/apiserver-etcd-client.crt
            - --etcd-keyfile=/etc/kubernetes/pki/apiserver-etcd-client.key
            - --etcd-servers=https://10.0.0.6:2379,https://10.0.0.7:2379
            - --secure-port=6443
            image: registry.k8s.io/kube-apiserver:v1.34.0
            name: kube-apiserver
          hostNetwork: true
          priorityClassName: system-node-critical
        status: {}

        """;

    private const string Old = "- --etcd-servers=https://10.0.0.6:2379,https://10.0.0.7:2379";

    private static readonly string[] Two = ["https://10.0.0.6:2379", "https://10.0.0.7:2379"];
    private static readonly string[] New = ["https://10.0.0.7:2379", "https://10.0.0.8:2379", "https://[fd00::9]:2379"];

    [Fact]
    public void Replacing_the_endpoints_changes_only_the_etcd_servers_argument()
    {
        ApiServerManifest found = ApiServerManifest.Read(OfKubeadm)!;

        Assert.Equal(Two, found.Servers);
        Assert.Equal(
            ("/etc/kubernetes/pki/etcd/ca.crt", "6443", null), (found["etcd-cafile"], found["secure-port"], found["bind-address"]));
        Assert.Equal(
            OfKubeadm.Replace(Old, "- --etcd-servers=" + string.Join(',', New), StringComparison.Ordinal),
            found.With(New, [("etcd-cafile", "/elsewhere")]));
    }

    [Theory]
    [InlineData("- \"--etcd-servers=https://10.0.0.6:2379,https://10.0.0.7:2379\" # both")]
    [InlineData("- '--etcd-servers=https://10.0.0.6:2379,https://10.0.0.7:2379'")]
    [InlineData("- --etcd_servers=https://10.0.0.6:2379,https://10.0.0.7:2379")]
    [InlineData("- --etcd-servers\n    - https://10.0.0.6:2379,https://10.0.0.7:2379")]
    [InlineData("- --etcd-servers=https://10.0.0.6:2379\n    - --v=2\n    - --etcd-servers=https://10.0.0.7:2379")]
    [InlineData("- --v=2\n    args:\n    - --etcd-servers\n    - \"https://10.0.0.6:2379,https://10.0.0.7:2379\"")]
    public void Every_form_of_the_flag_is_read_and_kept(string form)
    {
        string manifest = OfKubeadm.Replace(Old, form, StringComparison.Ordinal);
        ApiServerManifest found = ApiServerManifest.Read(manifest)!;

        string changed = found.With(New, [])!;

        Assert.Equal(Two, found.Servers);
        Assert.Equal(New, ApiServerManifest.Read(changed)!.Servers);
        Assert.DoesNotContain("10.0.0.6", changed, StringComparison.Ordinal);
        Assert.Equal(form.Contains('#', StringComparison.Ordinal), changed.Contains(" # both\n", StringComparison.Ordinal));
        Assert.Equal(form.Contains("--v=2", StringComparison.Ordinal), changed.Contains("    - --v=2\n", StringComparison.Ordinal));
    }

    [Fact]
    public void TLS_flags_are_added_to_an_API_server_that_has_none()
    {
        string manifest = string.Join('\n', OfKubeadm.Split('\n').Where(l => !l.Contains("file=", StringComparison.Ordinal)))
            .Replace("https://10.0.0.6:2379,https://10.0.0.7:2379", "http://10.0.0.6:2379", StringComparison.Ordinal);

        ApiServerManifest changed = ApiServerManifest.Read(
            ApiServerManifest.Read(manifest)!.With(New, [("etcd-cafile", "/a/ca.crt"), ("etcd-keyfile", "/a/b.key")])!)!;

        Assert.Equal(New, changed.Servers);
        Assert.Equal(("/a/ca.crt", "/a/b.key", "6443"), (changed["etcd-cafile"], changed["etcd-keyfile"], changed["secure-port"]));
    }

    [Theory]
    [InlineData("containers: [{command: [kube-apiserver, '--etcd-servers=https://10.0.0.6:2379']}]")]
    [InlineData("containers:\n  - command:\n    - >-\n      --etcd-servers=https://10.0.0.6:2379,\n      https://10.0.0.7:2379")]
    public void A_flag_that_is_not_on_its_own_line_is_read_but_not_edited(string spec)
    {
        ApiServerManifest found = ApiServerManifest.Read("spec:\n  " + spec + "\n")!;

        Assert.StartsWith("https://10.0.0.6:2379", found.Servers[0], StringComparison.Ordinal);
        Assert.Null(found.With(New, []));
    }

    [Theory]
    [InlineData("")]
    [InlineData("spec: {containers: [{command: [etcd, --name=infra0]}]}")]
    [InlineData("spec: {containers: [{command: [sh, -c, 'exec kube-apiserver --etcd-servers=https://10.0.0.6:2379']}]}")]
    [InlineData("\t:")]
    public void A_manifest_without_an_etcd_servers_flag_is_read_as_null(string text) => Assert.Null(ApiServerManifest.Read(text));
}
