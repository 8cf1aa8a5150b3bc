using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>Changes the model's facts in ways that the model has no state for.</summary>
internal static class FactEdits
{
    public static StatusFacts Healthy { get; } = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy]));

    public static StatusFacts Compared(params EtcdDataState[] states) => Healthy with
    {
        Comparison = Healthy.Data.Compared.Zip(
            states,
            (row, state) => row with { State = state, Reason = state == EtcdDataState.Unknown ? "etcdserver: permission denied" : "" })
            .ToList(),
    };

    /// <summary>Returns a cluster without records, in which a bare majority has started empty, and the first members have not.</summary>
    public static StatusFacts WithEmptiedMajority(int size = 3, bool isMajorityAhead = true)
    {
        StatusFacts facts = ModelFacts.Of(new([.. Enumerable.Repeat(ModelHost.Healthy, size)]), host => host with { Records = [] });
        EtcdMember[] old = [.. facts.Topology.Members.Take(size / 2)];
        return facts with
        {
            Snapshots = [],
            Comparison =
                facts.Data.Compared.Select(row => row with { State = StateOf(row), Hash = old.Contains(row.Member) ? 1u : 2u }).ToList(),
            UidKeys = facts.Topology.Members.ToDictionary(member => member, member => new UidKey(null, DataOf(member).Revision)),
            Served = facts.Topology.Members.ToDictionary(member => member.Name, DataOf),
        };

        ServedData DataOf(EtcdMember member) => old.Contains(member) ? new(500, 399) : new(isMajorityAhead ? 600 : 120, 113);

        EtcdDataState StateOf(EtcdDataComparison row)
        {
            if (!isMajorityAhead)
            {
                return EtcdDataState.NoMajority;
            }

            return old.Contains(row.Member) ? EtcdDataState.Inconsistent : EtcdDataState.Consistent;
        }
    }

    public static StatusFacts WithHealth(StatusFacts facts, Func<EtcdEndpointHealth, EtcdEndpointHealth> change)
    {
        EtcdQuorumMember[] members = [.. facts.Quorum.Members.Select(m => m with { Health = change(m.Health!) })];
        StatusFacts changed = facts.With(facts.View with { Quorum = facts.Quorum with { Members = members } });
        return changed with { UidKeys = new Dictionary<EtcdMember, UidKey>(), Snapshots = [] };
    }

    public static StatusFacts WithoutAnswers(Func<EtcdEndpointHealth, EtcdEndpointHealth> change)
    {
        StatusFacts running =
            WithHealth(Healthy, h => change(new() { Endpoint = "", Member = h.Member, Healthy = false, Took = default }));
        EtcdQuorum silent = running.Quorum with
        {
            IsMemberListKnown = false,
            Members =
                [.. running.Quorum.Members.Select(m => m with { Id = null, IsLeader = false, ServingState = EtcdServingState.Unknown })],
        };
        return running.With(running.View with { Quorum = silent, Leader = null }) with { Comparison = new NotRequested() };
    }

    public static StatusFacts WithLastHost(StatusFacts facts, Func<ExaminedHost, ExaminedHost> change)
        => WithHosts(facts, host => host == facts.Hosts[^1] ? change(host) : host);

    public static StatusFacts WithHosts(StatusFacts facts, Func<ExaminedHost, ExaminedHost> change)
        => (facts with { Hosts = [.. facts.Hosts.Select(change)] }).With(facts.View);

    // etcd runs on all hosts, but no member responds.
    public static StatusFacts WithoutClusterId(EtcdManager manager, Func<ExaminedHost, ExaminedHost> change)
    {
        EtcdTopology topology = Healthy.Topology with { ClusterId = null, ManagedBy = manager };
        return new StatusFacts(topology, Healthy.Staged, [.. Healthy.Hosts.Select(change)], Healthy.Now)
            .With(ClusterView.NotQueried(topology, "no answer"));
    }

    public static HostEtcd WithManifest(HostEtcd host, string old, string replacement)
    {
        string manifest = host.Manifest!.Replace(old, replacement, StringComparison.Ordinal);
        IReadOnlyList<string> command = ManifestDifference.CommandOf(manifest)!;
        EtcdProcess[] processes = [new(1, 1, "", UsesOwnData: true, [], command, EtcdCommandLine.Read(command, [], []))];
        return host with { Manifest = manifest, All = processes, Own = processes };
    }
}
