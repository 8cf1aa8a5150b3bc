using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using static EtcdHa.EtcdQuorumAction;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

// The rules for a member's next start and for its identity, on host facts that the test builds. NextStartRuleTests runs the host scripts.
public sealed partial class QuorumRuleTests
{
    private const string KubeletOfNode = "KubeletBelongsToCluster";
    private const string Mismatch = "DataDirectoryMismatch";
    private const string Replaced = "DataDirectoryReplaced";
    private const string NotMounted = "DataDirectoryNotMounted";
    private const string Forced = "ForceNewClusterSet";

    [Theory]
    [InlineData("", null, null, null)]
    [InlineData("node", KubeletOfNode, KubeletOfNode, KubeletOfNode)]
    [InlineData("node elsewhere", KubeletOfNode, KubeletOfNode, KubeletOfNode)]
    [InlineData("elsewhere", Mismatch, Mismatch, Mismatch)]
    [InlineData("elsewhere same", null, null, null)]
    [InlineData("elsewhere empty", Mismatch, null, null)]
    [InlineData("elsewhere empty wal", Mismatch, Mismatch, Mismatch)]
    [InlineData("elsewhere empty forced", Mismatch, null, null)]
    [InlineData("elsewhere empty unmounted", NotMounted, NotMounted, null)]
    [InlineData("elsewhere unmounted", Mismatch, Mismatch, Mismatch)]
    [InlineData("variable", null, null, null)]
    [InlineData("replaced", Replaced, Replaced, Replaced)]
    [InlineData("replaced unmounted", NotMounted, NotMounted, null)]
    [InlineData("forced", Forced, null, null)]
    public void The_first_danger_of_the_next_start_is_reported(string dangers, string? asItIs, string? withNewManifest, string? forRemoval)
    {
        EtcdTopology topology = View("SSS").Quorum.Topology;
        NextStartRule.Check[] checks = [NextStartRule.Refusal, NextStartRule.WithNewManifest, NextStartRule.ForRemoval];

        EtcdHostException?[] refusals = [.. checks.Select(check => check("h", topology, topology.Members[0], HostWith(dangers)))];

        Assert.Equal([asItIs, withNewManifest, forRemoval], refusals.Select(refusal => refusal?.ErrorId));
        Assert.All(refusals.OfType<EtcdHostException>(), refusal => Assert.Same(topology.Members[0], refusal.Subject));
    }

    [Theory]
    [InlineData("forced", false)]
    [InlineData("forced stopped", true)]
    public void The_manifest_that_forces_a_new_cluster_is_named(string dangers, bool isStopped)
    {
        string path = isStopped ? MemberItems.StoppedManifestPath : MemberItems.ManifestPath;
        EtcdTopology topology = View("SSS").Quorum.Topology;

        EtcdHostException refusal = NextStartRule.Refusal("h", topology, topology.Members[0], HostWith(dangers))!;

        Assert.Contains(path, refusal.Message + refusal.RecommendedAction, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node", Restart, 0, true)]
    [InlineData("node", Stop, 0, true)]
    [InlineData("node", Restart, 1, false)]
    [InlineData("node", Remove, 0, false)]
    [InlineData("node", Add, 1, false)]
    [InlineData("forced", Add, 1, true)]
    [InlineData("", Restart, 0, false)]
    public void A_danger_on_the_first_host_refuses_the_actions_that_it_affects(
        string dangers, EtcdQuorumAction step, int target, bool isRefused)
    {
        ClusterView view = On(View("SSS"), HostWith(dangers));

        EtcdQuorumDecision decision = NextStartRule.Apply(QuorumRule.Decide(new(step, view.Quorum.Topology.Members[target]), view), view);

        Assert.Equal(
            isRefused
                ? (EtcdQuorumVerdict.Deny, EtcdQuorumReason.UnsafeNextStart)
                : (EtcdQuorumVerdict.Allow, EtcdQuorumReason.EnoughHealthyMembers),
            (decision.Verdict, decision.Reason));
    }

    // The manifests differ from the topology's by "old>new" replacements. The member list is the topology's.
    [Theory]
    [InlineData("SSS", "", "", "")]
    [InlineData("SSS", "", "--data-dir=/var/lib/etcd>--data-dir=/data", "data-dir")]
    [InlineData("SSS", "", "--name=infra0>--name=infra0\n    - --wal-dir=/wal", "wal-dir")]
    [InlineData("SSS", "infra0>old", "", "")]
    [InlineData("SSS", "", "infra0>web", "")]
    [InlineData("SSS", "", "--name=infra0>--name=infra1", "name")]
    [InlineData("SSS", "", "6:2380>6:2390", "initial-advertise-peer-urls initial-cluster")]
    [InlineData("SSS", "6:2380>6:2390", "", "")]
    [InlineData("SSS", "6:2380>6:2390", "infra0>web", "name")]
    [InlineData("SSS", "infra0>old;6:2380>6:2390", "", "")]
    [InlineData("SSS", "6:2380>6:2390", "infra0>web;6:2380>6:2390", "name initial-cluster")]
    [InlineData("SSS", "7:2380>9:2380", "7:2380>9:2380", "")]
    [InlineData("SSS", "7:2380>9:2380", "", "")]
    [InlineData("NSS", "", "--data-dir=/var/lib/etcd>--data-dir=/data", "")]
    public void A_new_manifest_must_keep_the_identity_in_the_member_list(string members, string now, string then, string expected)
    {
        ClusterView view = WithPeerUrls(View(members));

        Assert.Equal(expected, Changes(HealthyHost with { Manifest = Manifest(now) }, then, view));
    }

    [Fact]
    public void Without_a_member_list_only_the_owner_of_the_data_may_change_its_identity()
    {
        ClusterView view = WithPeerUrls(View("SSS"));
        ClusterView unlisted = view with { Quorum = view.Quorum with { IsMemberListKnown = false } };
        HostEtcd own = HealthyHost with { Manifest = Manifest("infra0>old") }, other = own with { Data = new(EtcdDataOwner.Unknown, "") };

        Assert.Equal("", Changes(own, "", null));
        Assert.Equal("name initial-cluster", Changes(other, "", null));
        Assert.Equal("name initial-cluster", Changes(other, "", unlisted));
        Assert.Equal("", Changes(other, "infra0>old", null));
    }

    [Fact]
    public void The_data_directory_may_get_another_path_if_the_running_etcd_has_the_same_data_open()
    {
        const string Moved = "--data-dir=/var/lib/etcd>--data-dir=/data", Wal = "--name=infra0>--name=infra0\n    - --wal-dir=/wal";
        ClusterView view = WithPeerUrls(View("SSS"));
        HostEtcd host = HostWith("");

        Assert.Equal("", Changes(host, Moved, view));
        Assert.Equal("wal-dir", Changes(host, Wal, view));
        Assert.Equal("data-dir", Changes(host with { Own = [host.Own[0] with { UsesOwnData = false }] }, Moved, view));
    }

    [Fact]
    public void A_manifest_with_a_configuration_file_is_compared_by_the_content_of_the_file()
    {
        const string WithFile = "--name=infra0>--config-file=/etcd.yaml";
        HostEtcd host = HostWith("");
        ILookup<string, string> lines =
            EtcdCommandLine.Flags(host.Own[0].Arguments).ToLookup(_ => "/etcd.yaml", f => $"{f.Name}: {f.Value}");

        Assert.Equal("", Changes(host with { Volumes = new([], [], lines) }, WithFile, WithPeerUrls(View("SSS"))));
    }

    private static string Changes(HostEtcd host, string then, ClusterView? view) => string.Join(
        ' ',
        IdentityRule.Changes(View("SSS").Quorum.Topology.Members[0], Manifest(then), host, view).Select(change => change.Split(' ')[0]));

    private static string Manifest(string replacements)
    {
        EtcdTopology topology = View("SSS").Quorum.Topology;
        return replacements.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('>'))
            .Aggregate(
                EtcdManifest.Write(topology, topology.Members[0]),
                (text, pair) => text.Replace(pair[0], pair[1], StringComparison.Ordinal));
    }

    private static ClusterView WithPeerUrls(ClusterView view)
        => Change(view, (m, _) => m with { PeerUrls = [m.Member!.PeerUrl(view.Quorum.Topology)] });

    private static HostEtcd HostWith(string dangers)
    {
        string[] words = dangers.Split(' ');
        string directory = words.Contains("elsewhere") ? "/var/lib/etcd/other" : words.Contains("variable") ? "$(DATA)" : "/var/lib/etcd";
        string flags = (words.Contains("wal") ? "\n    - --wal-dir=/wal" : "")
            + (words.Contains("forced") ? "\n    - --force-new-cluster" : "");
        string manifest = Manifest($"--data-dir=/var/lib/etcd>--data-dir={directory}{flags}");
        IReadOnlyList<string> command = ManifestDifference.CommandOf(manifest)!;
        EtcdProcess etcd = new(1, 1, "", UsesOwnData: true, [], command, EtcdCommandLine.Read(command, [], []))
        {
            UsesOtherData = words.Contains("replaced"),
        };
        return HealthyHost with
        {
            Own = [etcd],
            Manifest = words.Contains("stopped") ? null : manifest,
            Stopped = words.Contains("stopped") ? manifest : null,
            Kubeconfig = words.Contains("node") ? "/etc/kubernetes/kubelet.conf" : null,
            MissingMount = words.Contains("unmounted") ? new MissingMount("/var/lib/etcd", "/etc/fstab") : null,
            Volumes = ManifestVolumes.None with
            {
                Same = words.Contains("same") ? [directory] : [],
                Empty = words.Contains("empty") ? [directory] : [],
            },
        };
    }
}
