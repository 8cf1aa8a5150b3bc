using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Checks that members, which each pass their own health check, are one cluster with the same data.</summary>
internal static class HealthAgreement
{
    // A hash reads the whole database, and a monitor may check every few seconds.
    private const long MaxAlwaysHashedBytes = 16 << 20;

    /// <summary>Returns the rows. If the members disagree, all are unhealthy, because a health check cannot know who is right.</summary>
    /// <param name="rows">The health checks of members of one topology.</param>
    /// <param name="timeout">The limit for the comparison of the data. After it, only a lower revision counts as a difference.</param>
    public static async Task<IReadOnlyList<EtcdEndpointHealth>> ApplyAsync(
        IEtcdClusterClient etcd, IReadOnlyList<EtcdEndpointHealth> rows, TimeSpan timeout, Action<string> warn,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        List<EtcdMember> behind = [];
        string? difference;
        try
        {
            difference = DescribeClusterIds(rows) ?? await DescribeDataAsync(etcd, rows, behind, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            warn($"The members' data was not compared within {timeout.TotalSeconds} s. To wait longer, increase -ResponseTimeout.");
            difference = behind.Count == 0 ? null : $"a read through the quorum left {string.Join(", ", behind)} at a lower revision";
        }

        if (difference is null)
        {
            return rows;
        }

        return [.. rows.Select(row => row.Healthy || row.HasQuorum == true ? Failed(row, difference) : row)];
    }

    /// <summary>
    /// Refuses to restart a healthy member while the members' data differs. It may fail etcd's corruption check, or get a snapshot of the
    /// other side's data.
    /// </summary>
    /// <param name="view">Null if the cluster was not observed.</param>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>.</exception>
    public static async Task RequireRestartableAsync(
        IEtcdClusterClient etcd, ClusterView? view, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
    {
        if (view is not null && members.Any(view.IsHealthy)
            && await DescribeDataAsync(etcd, view.Answers, behind: [], cancellationToken) is { } difference)
        {
            throw new EtcdClusterException(EtcdError.DataInconsistent, view.Quorum.Topology, difference) { Subject = view.Quorum.Topology };
        }
    }

    private static EtcdEndpointHealth Failed(EtcdEndpointHealth row, string error)
        => row with { Healthy = false, Error = row.Healthy ? error : $"{error}; {row.Error}", Disagrees = true };

    // A member that is unhealthy fails the check by itself, and says nothing against the others.
    private static string? DescribeClusterIds(IReadOnlyList<EtcdEndpointHealth> rows)
    {
        string[] clusters =
        [
            .. rows.Where(row => row.Healthy && row.ClusterId is not null).GroupBy(row => row.ClusterId, row => row.Member)
                .Select(members => $"{members.Key} on {string.Join(", ", members)}"),
        ];
        if (clusters.Length > 1)
        {
            return $"the members have different cluster IDs: {string.Join("; ", clusters)}";
        }

        EtcdEndpointHealth? other =
            rows.FirstOrDefault(row => row is { Healthy: true, ClusterId: { } id, Topology.ClusterId: { } recorded } && id != recorded);
        return other is null
            ? null
            : $"the cluster ID is {other.ClusterId}, but your files have {other.Topology!.ClusterId}; Get-EtcdCluster shows why";
    }

    // Says which of the members that answer reads have different data; null if no difference is found. Members whose Raft logs conflict
    // answer reads, but fail the rest of the health check.
    private static async Task<string?> DescribeDataAsync(
        IEtcdClusterClient etcd, IReadOnlyList<EtcdEndpointHealth> rows, List<EtcdMember> behind, CancellationToken cancellationToken)
    {
        EtcdEndpointHealth[] voters = [.. rows.Where(row => row.HasQuorum == true)];
        if (voters.Length < 2 || !await MayDifferAsync(etcd, voters, behind, cancellationToken))
        {
            return null;
        }

        // The view has only these members, so that the comparison waits for no other.
        ClusterView view = new()
        {
            Hosts = new Dictionary<string, HostEtcd>(),
            Quorum = new()
            {
                Topology = voters[0].Topology! with { Members = [.. voters.Select(row => row.Member!)] },
                IsMemberListKnown = false,
                Members = [.. voters.Select(EntryOf)],
            },
        };
        if (!view.HasOneVersion)
        {
            return null;
        }

        EtcdMember[][] sides = DataComparison.Sides(await DataComparison.CompareAsync(etcd, view, cancellationToken));
        return sides.Length > 1 ? DataComparison.Describe(sides) : null;
    }

    // Rules a difference out with at most one hash for each member. Only DataComparison can show one.
    private static async Task<bool> MayDifferAsync(
        IEtcdClusterClient etcd, EtcdEndpointHealth[] voters, List<EtcdMember> behind, CancellationToken cancellationToken)
    {
        // After a linearizable read, a member with the same data has at least every revision that another member has reported before.
        EtcdTopology topology = voters[0].Topology!;
        long highest = voters.Max(row => row.Revision) ?? 0;
        EtcdMember[] lower = [.. voters.Where(row => row.Revision < highest).Select(row => row.Member!)];
        IReadOnlyDictionary<EtcdMember, UidKey> reads = await UidKey.ReadAllAsync(etcd, topology, lower, _ => { }, cancellationToken);
        behind.AddRange(reads.Where(read => read.Value.Revision < highest).Select(read => read.Key));
        if (behind.Count > 0 || voters.Any(row => row.DbSize > MaxAlwaysHashedBytes))
        {
            return behind.Count > 0;
        }

        try
        {
            EtcdDataHash[] hashes =
                await Task.WhenAll(voters.Select(row => etcd.HashAsync(topology, row.Member!, highest, cancellationToken)));
            return hashes.DistinctBy(hash => (hash.Hash, hash.CompactRevision)).Count() > 1;
        }
        catch (Exception e) when (e is EtcdClusterException or EtcdSshException)
        {
            // A member may have compacted the revision since.
            return true;
        }
    }

    private static EtcdQuorumMember EntryOf(EtcdEndpointHealth row)
        => new() { Name = row.Member!.Name, Member = row.Member, Health = row, ServingState = EtcdServingState.Serving };
}
