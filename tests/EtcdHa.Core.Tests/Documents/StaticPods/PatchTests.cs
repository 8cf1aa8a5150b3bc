using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

public sealed class PatchTests
{
    [Theory]
    [InlineData("etcd.yaml", "spec: {containers: [{name: etcd, resources: {limits: {memory: 8Gi}}}]}", "memory: 8Gi", null)]
    [InlineData("etcd0+strategic.yaml", "spec: {containers: [{name: etcd, startupProbe: null}]}", "livenessProbe", "startupProbe")]
    [InlineData("etcd+merge.json", """{"metadata": {"labels": {"tier": null, "team": "storage"}}}""", "team: storage", "tier:")]
    [InlineData(
        "etcd+json.yaml", "- {op: replace, path: /spec/priorityClassName, value: high}", "priorityClassName: high", "node-critical")]
    [InlineData("etcd.yaml", "metadata: {labels: {a: one}}\n---\nmetadata: {labels: {a: two}}", "a: two", "a: one")]
    [InlineData("kube-apiserver.yaml", "metadata: {labels: {a: one}}", "name: etcd", "a: one")]
    public void A_file_of_a_kubeadm_patches_folder_changes_the_manifest(string file, string text, string present, string? absent)
    {
        string manifest = Patched(file, text);

        Assert.Contains(present, manifest, StringComparison.Ordinal);
        Assert.DoesNotContain(absent ?? "\0", manifest, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd+yaml.yaml", "spec: {}")]
    [InlineData("etcd.yaml", "- one")]
    [InlineData("etcd+json.yaml", "spec: {}")]
    [InlineData("etcd+json.yaml", "- {op: jump, path: /spec}")]
    [InlineData("etcd+json.yaml", "- {op: replace, path: /spec/missing/field, value: 1}")]
    [InlineData("etcd+json.yaml", "- {op: add, path: /spec/containers/0/command/-, value: --force-new-cluster}")]
    [InlineData("etcd+merge.yaml", "spec: {containers: []}")]
    [InlineData("etcd.yaml", "spec: {containers: [{name: etcd, image: localhost/other:1}]}")]
    [InlineData("etcd.yaml", "spec: {volumes: [{name: etcd-data, hostPath: {path: /tmp}}]}")]
    public void A_patch_that_cannot_be_applied_or_changes_what_the_topology_sets_is_refused(string file, string text)
        => Assert.Equal("PatchInvalid", Assert.Throws<EtcdTopologyException>(() => Patched(file, text)).ErrorId);

    private static string Patched(string file, string text)
    {
        EtcdTopology given = Samples.Guide() with { Patches = [.. PatchFields.FromFiles([file], _ => text)] };
        EtcdTopology topology = TopologyRules.Validate(TopologyFile.Read(TopologyFile.Write(given), "etcd.yaml")).Topology;
        return EtcdManifest.Write(topology, topology.Members[0]);
    }
}
