using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The cluster that answers at the topology's addresses: its identity, and whether its history has a break.</summary>
/// <param name="Keys">The UID key of each healthy voter.</param>
internal sealed record BackedUpCluster(ClusterView View, ClusterHistory History, IReadOnlyDictionary<EtcdMember, UidKey> Keys)
{
    /// <summary>Null if no member answers.</summary>
    public string? Id { get; private init; }

    /// <summary>See <see cref="ClusterRecorder.LacksDisks"/>.</summary>
    public bool LacksDisks { get; private init; }

    /// <summary>Whether the members with <see cref="Id"/> are not the topology's cluster.</summary>
    public bool IsForeign { get; private init; }

    /// <summary>Null if no member answers and the topology has no UID.</summary>
    public string? Uid => History.Cluster.Uid;

    public TimelineBreak? Break => History.BreakOf(Id, Keys);

    /// <param name="hosts">The answers of the reachable hosts, for <see cref="ClusterRecorder.HistoryOf"/>.</param>
    /// <param name="caSha256">The fingerprint of the hosts' CA; null if unknown.</param>
    /// <param name="backups">The backups on the workstation, of any cluster.</param>
    public static async Task<BackedUpCluster> ObserveAsync(
        ClusterContext context, ClusterView view, IReadOnlyList<(EtcdMember Member, HostAnswer Answer)> hosts, string? caSha256,
        IReadOnlyList<EtcdBackup> backups, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<EtcdMember, UidKey> keys =
            await UidKey.ReadAllAsync(context.Etcd, view.Quorum, context.Events.Verbose, cancellationToken);
        EtcdTopology topology = context.Topology;
        string? id = view.Quorum.ClusterId ?? view.Quorum.Members.Select(m => m.Health?.ClusterId).OfType<string>().FirstOrDefault();

        ClusterRecord[] records = [.. hosts.SelectMany(host => host.Answer.Of(ClusterRecord.Query))];
        string? uid = id is null ? topology.ClusterUid
            : ClusterIdentity.ChooseUid(topology, id, caSha256, records, keys.Values.Select(key => key.Uid));
        ClusterIdentity cluster = ClusterIdentity.Of(topology with { ClusterId = id ?? topology.ClusterId, ClusterUid = uid });
        bool isForeign = ClusterIdentity.Of(topology).Owns(cluster) == Ownership.Foreign;
        if (isForeign)
        {
            context.Events.Warning(
                $"The members have the cluster UID {uid}, but the topology has {topology.ClusterUid}. Run Get-EtcdCluster.");
        }

        return new(view, ClusterRecorder.HistoryOf(context, cluster, view, hosts).With(backups), keys)
        {
            Id = id,
            IsForeign = isForeign,
            LacksDisks = ClusterRecorder.LacksDisks(keys, hosts),
        };
    }

    /// <summary>Checks whether a member still has the data that most members have lost.</summary>
    public bool HasKeptData(EtcdMember member)
        => Break is not null && Keys.TryGetValue(member, out UidKey? key) && History.HasOwnUid(key) && !Keys.Values.All(History.HasOwnUid);

    /// <summary>Returns the timeline of a member's snapshot. It can differ from that of most members.</summary>
    public Timeline TimelineOf(EtcdMember member, string clusterId, EtcdSnapshot snapshot)
    {
        if (Break is { } broken && Keys.ContainsKey(member) && !HasKeptData(member))
        {
            return broken.Timeline;
        }

        return History.TimelineOf(clusterId, snapshot.ClusterUid == Uid, Keys.GetValueOrDefault(member)?.Revision);
    }
}
