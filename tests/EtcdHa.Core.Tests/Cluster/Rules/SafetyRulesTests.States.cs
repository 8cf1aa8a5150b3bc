using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Cluster.Rules;

// Builds the facts of a cluster from a state such as "SSN+L no-ca node:2".
//
// The first word has a letter for each member: S is a healthy voter, N a voter whose etcd has exited, W a voter that runs but is unhealthy,
// ? a voter that cannot be queried, L a healthy learner, l a learner whose etcd has exited, and - is not in etcd's member list. The members
// after a + are not in the topology. Each other word is a condition of the cluster or, with an index, of one member.
public sealed partial class SafetyRulesTests
{
    private static EtcdMember Fourth => Cluster(4).Members[3];

    private static ClusterFacts State(string state)
    {
        string[] words = state.Split(' ');
        string letters = words[0].Replace("+", "", StringComparison.Ordinal);
        EtcdTopology topology = Cluster(words[0].Split('+')[0].Length) with { ClusterUid = OwnUid };
        EtcdQuorumMember[] entries = [.. letters.Select((letter, i) => EntryOf(topology, i, letter)).OfType<EtcdQuorumMember>()];
        ClusterView view = new()
        {
            Quorum = new() { Topology = topology, ClusterId = "c", Members = entries, IsMemberListKnown = letters.Contains('S') },
            Hosts = new Dictionary<string, HostEtcd>(),
            Leader = ("1", 5),
        };
        ClusterFacts facts = Facts(topology, [.. topology.Members.Select((_, i) => HostOf(topology, i, letters[i]))]) with
        {
            Comparison = entries.Select(entry => ConsistentRow(topology, entry)).ToList(),
            UidKeys = topology.Members.Where((_, i) => letters[i] == 'S').ToDictionary(m => m, _ => new UidKey(OwnUid, 30)),
        };
        foreach (string word in words.Skip(1))
        {
            (facts, view) = word.Split(':') is [var condition, [var index]]
                ? OfMember(facts, view, condition, index - '0')
                : OfCluster(facts, view, word);
        }

        return facts.With(view);
    }

    private static (ClusterFacts, ClusterView) OfCluster(ClusterFacts facts, ClusterView view, string condition) => condition switch
    {
        "corrupt" => (facts, view with { IsCorrupt = true }),
        "no-leader" => (facts, view with { Leader = null }),
        "other-cluster" => (facts, view with { Quorum = view.Quorum with { ClusterId = "b" } }),
        "first-build" => (facts with { Topology = facts.Topology with { ClusterId = null, ClusterUid = null } }, view),
        "hosts-skipped" => (facts with { AreHostsSkipped = true, Hosts = [] }, view),
        "no-ca" => (facts with { Staged = facts.Staged with { Ca = null } }, view),
        "staged-key" => (facts with { Staged = facts.Staged with { HasCaKey = true } }, view),
        "rotating" => (facts with { Staged = facts.Staged with { IsRotatingCa = true } }, view),
        "lost" => (facts with { Staged = facts.Staged with { Record = new ClusterRecord(new("c"), OwnUid, 90) } }, view),
        "no-client" => (facts with { EtcdFailure = new EtcdCertificateException(EtcdError.ClientCertificateMissing, "client.crt") }, view),
        "no-majority"
            => (facts with { Comparison = facts.Data.Compared.Select(row => row with { State = EtcdDataState.NoMajority }).ToList() },
                view),
        _ => throw new ArgumentOutOfRangeException(nameof(condition), condition, null),
    };

    private static (ClusterFacts, ClusterView) OfMember(ClusterFacts facts, ClusterView view, string condition, int index)
    {
        string name = $"infra{index}";
        ClusterView WithChanged(Func<EtcdQuorumMember, EtcdQuorumMember> change) => view with
        {
            Quorum = view.Quorum with { Members = [.. view.Quorum.Members.Select(m => m.Name == name ? change(m) : m)] },
        };
        EtcdDataComparison Differing(EtcdDataComparison row) => row.Name == name ? row with { State = EtcdDataState.Inconsistent } : row;

        return condition switch
        {
            "alarm" => (facts, WithChanged(m => m with { Health = m.Health! with { Alarms = ["NOSPACE"] } })),
            "warning" => (facts, WithChanged(m => m with { Health = m.Health! with { Warning = "another member responds" } })),
            "etcd-3.3" => (facts, WithChanged(m => m with { Health = m.Health! with { Version = "3.3.27" } })),
            "etcd-3.4" => (facts, WithChanged(m => m with { Health = m.Health! with { Version = "3.4.0" } })),
            "moved" => (facts, WithChanged(m => m with { PeerUrls = [Fourth.PeerUrl(facts.Topology)] })),
            "never-joined" => (facts, WithChanged(m => m with { LacksClientUrl = true })),
            "unstarted" => (facts, WithChanged(m => m with { Name = m.Id! })),
            "twin" => (facts, WithChanged(m => m with { Member = facts.Topology.Members[^1] })),
            "differs" => (facts with { Comparison = facts.Data.Compared.Select(Differing).ToList() }, view),
            "ca-key" => (facts with { Topology = facts.Topology with { CaKeyHost = name } }, view),
            "unreachable" => (facts with { Hosts = [.. facts.Hosts.Where(h => h.Member.Name != name)] }, view),
            _ => (With(facts, OfHost(facts.Topology, facts.HostOf(facts.Topology.Members[index])!, condition, index)), view),
        };
    }

    private static HostFacts OfHost(EtcdTopology topology, HostFacts host, string condition, int index)
    {
        ulong restoredId = EtcdIds.ClusterId(topology with { InitialClusterToken = "token", ClusterId = null });
        HostFacts WithManifest(EtcdTopology other) => Edit(host, e => e with { Manifest = EtcdManifest.Write(other, host.Member) });
        static string ExpiredCa() => Make.Ca(now: Make.Now - (2 * Make.TenYears)).Pem;

        return condition switch
        {
            "foreign" => Foreign(index),
            "wiped" => Empty(topology, index),
            "uninstalled" => Edit(Uninstalled(host), e => e with { Data = new(EtcdDataOwner.ThisMember, "") }),
            "unmounted" => Unmounted(host),
            "node" => Edit(host, e => e with { Kubeconfig = "/etc/kubernetes/kubelet.conf" }),
            "no-kubelet" => Edit(host, e => e with { IsKubeletRunning = false }),
            "deleted" => Edit(host, e => e with { LacksDataFiles = true }),
            "forced" => WithManifest(topology with { ExtraArgs = [new("force-new-cluster", "true")] }),
            "elsewhere" => WithManifest(topology with { DataDir = "/data" }),
            "other-ca" => WithCa(host, OtherCa()),
            "expired" => WithCa(host, new(ExpiredCa(), Make.Now)),
            "half-expired" => WithCa(host, new(ExpiredCa() + Ca.Pem, Make.Now)),
            "repairing" => host with { Operations = [new MemberChangeRecord(MemberAction.Repair, host.Member.Name)] },
            "damaged" => host with { LogErrors = "panic: crc mismatch" },
            "damage-noted" => host with { Restore = Marked(host).Restore! with { WasDamaged = true } },
            "restored" => Edit(host, e => e with { DataIds = new(1, restoredId) }),
            _ => throw new ArgumentOutOfRangeException(nameof(condition), condition, null),
        };
    }

    private static HostFacts HostOf(EtcdTopology topology, int index, char letter)
        => letter is 'N' or 'l' or '-' ? Edit(Host(topology, index), e => e with { All = [], Own = [] }) : Host(topology, index);

    private static EtcdQuorumMember? EntryOf(EtcdTopology topology, int index, char letter) => letter == '-' ? null : new()
    {
        Name = $"infra{index}",
        Id = $"{index + 1}",
        Member = topology.Members.ElementAtOrDefault(index),
        PeerUrls = [Cluster(5).Members[index].PeerUrl(topology)],
        IsLearner = letter is 'L' or 'l',
        ServingState = letter switch
        {
            'S' => EtcdServingState.Serving,
            '?' => EtcdServingState.Unknown,
            _ => EtcdServingState.NotServing,
        },
        Health = letter is 'S' or 'L' ? new() { Endpoint = "", Healthy = true, Took = default, Version = "3.5.16" } : null,
    };

    private static EtcdDataComparison ConsistentRow(EtcdTopology topology, EtcdQuorumMember entry)
        => new() { Topology = topology, Member = entry.Member, Name = entry.Name, State = EtcdDataState.Consistent };
}
