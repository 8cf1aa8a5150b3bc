using System.Text;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Status.Views.Html;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Features.Install;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Host.Kubelet;

namespace EtcdHa.Core.Tests.Status;

/// <summary>The detailed facts of a host that runs the real scripts.</summary>
[Integration]
public sealed class DriftReaderTests
{
    private const string Pki = "/etc/kubernetes/pki/";
    private const string DropIn = "/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf";

    [Fact]
    public async Task An_installed_host_is_valid_and_is_read_in_one_batch_without_a_change()
    {
        await using TestCluster cluster = await BuiltAsync();
        InstallCrictl(cluster.Host);
        cluster.Host.Write("/etc/os-release", "NAME=\"Test\"\nPRETTY_NAME=\"Test OS 1 <b>\"\n");
        string before = cluster.Host.Snapshot();
        int built = cluster.Host.Traffic.Count;

        StatusFacts facts = await ReadAsync(cluster);

        // Later round trips only find out why this member's etcd does not run.
        string batch = Encoding.UTF8.GetString(cluster.Host.Traffic.Skip(built).First().Result!.Output.Span);
        Wording.Mentions(batch, "kubelet|", "about-kernel|", "about-digest|", "found|");
        int read = cluster.Host.Traffic.Count;
        await new DriftReader(cluster.Context()).CompleteAsync(facts, TestContext.Current.CancellationToken);
        Assert.Equal(read, cluster.Host.Traffic.Count);
        Assert.Equal(before, cluster.Host.Snapshot());
        Assert.Empty(cluster.Failures);
        Assert.Empty(DriftFindings.FindDrift(facts));
        ExaminedHost host = Assert.Single(facts.Hosts);
        Assert.All(host.FileChecks, f => Assert.True(f.Passed, f.ToString()));
        Assert.Equal((0, null), (facts.Drift.OrNull?.Steps.Count, facts.Drift.WhyUnknown));
        Assert.Equal(
            ["etcd/ca", "etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client"],
            CertificatesSection.OnHosts(facts).Select(c => c.Name));
        Assert.All(host.CertificateFiles, file => Assert.Empty(file.Findings));
        Wording.Mentions(Html(facts), "CN=infra0", "issued by CN=etcd-ca", "active (running)");
        foreach (string path in (string[])
        [
            cluster.Topology.DataDir, MemberItems.ManifestPath, Pki + "etcd/ca.key", "/etc/kubernetes/kubelet-etcd.yaml", DropIn,
        ])
        {
            Assert.Contains(host.FileChecks, f => f.Path == path);
        }

        Assert.Equal(("v1.36.3", "2.0.5"), (host.Kubelet?.Version, host.CriVersion));
        Assert.Equal("registry.k8s.io/etcd:3.6.8-0", host.Image);
        Assert.Equal((FakeImageTool.Id, "crictl"), host.ImageDigest);
        Assert.Equal("Test OS 1 <b>", host.OperatingSystem);
        Assert.False(string.IsNullOrEmpty(host.Kernel) || string.IsNullOrEmpty(host.Kubelet?.HostName));
    }

    [Fact]
    public async Task No_private_key_comes_from_the_host_or_goes_into_the_report()
    {
        await using TestCluster cluster = await BuiltAsync();
        int built = cluster.Host.Traffic.Count;

        StatusFacts facts = await ReadAsync(cluster);

        string[] keys = [.. Directory.EnumerateFiles(cluster.StagingPath, "*.key", SearchOption.AllDirectories)];
        string seen = StatusReport.For(EtcdStatusFormat.Json, [ClusterStatus.Of(facts)]).Text + Html(facts)
            + string.Concat(cluster.Host.Traffic.Skip(built).Select(t => Encoding.UTF8.GetString(t.Result!.Output.Span)));
        Assert.Equal(5, keys.Length);
        Assert.All(keys, key => Assert.All(
            KeyMaterial.Of(File.ReadAllText(key)), secret => Assert.DoesNotContain(secret, seen, StringComparison.OrdinalIgnoreCase)));
    }

    [Fact]
    public async Task A_change_on_the_host_is_a_finding_in_its_row_and_a_pending_change()
    {
        await using TestCluster cluster = await BuiltAsync();
        InstallCrictl(cluster.Host);
        string manifest = EtcdManifest.Write(cluster.Topology, cluster.Member);
        cluster.Host.Write(
            MemberItems.ManifestPath,
            manifest.Replace(EtcdImage.For(cluster.Topology), "registry.example/etcd:1", StringComparison.Ordinal),
            "600");
        cluster.Host.Write(DropIn, "[Service]\n", "600");
        cluster.Host.Unit(active: "failed", sub: "failed");

        StatusFacts facts = await ReadAsync(cluster);

        Wording.Approve(Row(facts, MemberItems.ManifestPath).Findings);
        Wording.Approve(Row(facts, DropIn).Findings);
        Assert.False(Row(facts, MemberItems.KubeletUnit).Passed);
        Assert.Equal(3, facts.Drift.OrNull?.Steps.Count);
        Assert.Contains(DriftFindings.FindDrift(facts with { HasCommittedData = true }), f => f.Id == EtcdFindingId.ChangesPending);
        Assert.Equal("registry.example/etcd:1", facts.Hosts[0].Image);
        Assert.NotNull(facts.Hosts[0].ImageDigest);
    }

    [Fact]
    public async Task Without_the_staging_folder_the_host_is_verified_with_its_own_CA_and_changes_are_unknown()
    {
        await using TestCluster cluster = await BuiltAsync();
        Directory.Delete(cluster.StagingPath, recursive: true);

        StatusFacts facts = await ReadAsync(cluster);

        Assert.All(facts.Hosts[0].FileChecks, f => Assert.True(f.Passed, f.ToString()));
        Assert.Null(facts.Drift.OrNull);
        Wording.Approve(facts.Drift.WhyUnknown);
    }

    [Fact]
    public async Task A_missing_kubelet_is_reported_and_a_hanging_image_tool_only_loses_the_digest()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster.Host.Install("crictl", "[ \"$1\" != inspecti ] || exit 3");
        cluster.Host.Unit(load: "not-found", active: "inactive", sub: "dead", file: "");

        StatusFacts facts = await ReadAsync(cluster);

        Wording.Approve(Assert.Single(Row(facts, MemberItems.KubeletUnit).Findings));
        Assert.Equal("not-found", facts.Hosts[0].KubeletUnit?.LoadState);
        Assert.Null(facts.Hosts[0].ImageDigest);
        Assert.NotNull(facts.Drift.WhyUnknown);
    }

    private static EtcdFileCheck Row(StatusFacts facts, string path) => facts.Hosts[0].FileChecks.Single(f => f.Path == path);

    internal static async Task<TestCluster> BuiltAsync()
    {
        TestCluster cluster = await TestCluster.CreateAsync();
        await InstallPlannerTests.TakeSingleStepsAsync(cluster);
        AgeKubeletFiles(cluster);
        return cluster;
    }

    // The process that stands for the restarted kubelet is older than the files.
    internal static void AgeKubeletFiles(TestCluster cluster) => Assert.Equal(
        0, TestHost.Run("touch", "-d", "1 hour ago", cluster.Host[DropIn], cluster.Host["/etc/kubernetes/kubelet-etcd.yaml"]));

    private static void InstallCrictl(TestHost host)
        => FakeImageTool.Install(host, "crictl", "registry.k8s.io/etcd:3.6.8-0", "registry.example/etcd:1");

    private static string Html(StatusFacts facts) => ReportHtml.Write(ClusterStatus.Of(facts), "ada on ws1", "1.2.3");

    internal static async Task<StatusFacts> ReadAsync(TestCluster cluster)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        ClusterContext context = cluster.Context();
        var drift = new DriftReader(context);
        HostExaminer examiner = new(cluster.Topology, new() { Depth = StatusDepth.Detailed }, drift, context.Clock);
        CollectorOptions options = new(cluster.Topology.Members.Count) { ReadHost = examiner.ReadAsync };
        FactCollector collector = new(cluster.Topology, cluster.StagingPath, cluster.Hosts, context.Etcd, options, context.Clock);
        const FactParts Parts = FactParts.Hosts | FactParts.Faults | FactParts.DiskSpace | FactParts.Kubelet | FactParts.Copies;
        EtcdTopology resolved = TopologyResolver.ResolveLeniently(cluster.Topology, cluster.StagingPath);
        return await drift.CompleteAsync(new(await collector.ReadAsync(resolved, cluster.Topology.Members, Parts, token)), token);
    }
}
