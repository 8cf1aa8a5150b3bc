using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Checks whether members hold the same data, by comparing their hashes at one revision. The hashes are comparable only if all members have
/// the same compact revision.
/// </summary>
internal static class DataComparison
{
    private const int Tries = 5;

    /// <returns>One result per member of the running cluster.</returns>
    public static async Task<IReadOnlyList<EtcdDataComparison>> CompareAsync(
        IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        EtcdDataComparison[] rows = [];
        for (int i = 0; i < Tries; i++)
        {
            EtcdDataComparison[] newest = await QueryAsync(health, view, 0, cancellationToken);
            rows = await QueryAsync(health, view, newest.Min(r => r.Revision) ?? 0, cancellationToken);
            if (rows.Where(r => r.Hash is not null).DistinctBy(r => r.CompactRevision).Count() <= 1)
            {
                return await WithRevisionsAsync(health, view, Evaluate(rows), newest, cancellationToken);
            }
        }

        return [.. rows.Select(r => r.Hash is null ? r : r with { Reason = "the members' compact revisions differed in every attempt" })];
    }

    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>; <c>DataComparisonFailed</c>: the data could not be
    /// compared.</exception>
    public static async Task RequireSameAsync(IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        EtcdDataComparison[] others =
            [.. (await CompareAsync(health, view, cancellationToken)).Where(r => r.State != EtcdDataState.Consistent)];
        if (others.Length > 0)
        {
            EtcdError errorId = others.All(r => r.State == EtcdDataState.Unknown)
                ? EtcdError.DataComparisonFailed
                : EtcdError.DataInconsistent;
            string found = string.Join("; ", others.Select(r => $"{r.Name}: {r.Finding}"));
            throw new EtcdClusterException(errorId, view.Quorum.Topology, found) { Subject = view.Quorum.Topology };
        }
    }

    /// <summary>Works like <see cref="RequireSameAsync"/>, but only warns if the data could not be compared.</summary>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>.</exception>
    public static async Task CheckAsync(
        IEtcdClusterClient health, ClusterView view, Action<string> warn, CancellationToken cancellationToken)
    {
        try
        {
            await RequireSameAsync(health, view, cancellationToken);
        }
        catch (EtcdClusterException e) when (e.Id == EtcdError.DataComparisonFailed)
        {
            warn($"{e.Message} Run Compare-EtcdData to compare the data.");
        }
    }

    /// <summary>
    /// Runs <see cref="CheckAsync"/> only if all members run the same etcd version, because different versions compute different hashes.
    /// </summary>
    public static Task CheckOfOneVersionAsync(
        IEtcdClusterClient health, ClusterView view, Action<string> warn, CancellationToken cancellationToken)
        => view.Quorum.Members.Select(m => m.Health?.Version).Distinct().Count() == 1
            ? CheckAsync(health, view, warn, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Compares members that have just started on their own data with the others. Members that are not healthy are skipped, and
    /// so is a cluster with several versions of etcd, because those compute different hashes.</summary>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>.</exception>
    public static async Task CheckStartedAsync(
        IEtcdClusterClient health, ClusterView view, IReadOnlyList<EtcdMember> started, Action<string> warn,
        CancellationToken cancellationToken)
    {
        EtcdQuorumMember[] healthy = [.. view.Quorum.Members.Where(ClusterView.IsHealthy)];
        if (healthy.Length < 2 || healthy.DistinctBy(m => m.Health?.Version).Count() > 1)
        {
            return;
        }

        IEnumerable<EtcdDataComparison> rows = (await CompareAsync(health, view, cancellationToken))
            .Where(row => healthy.Any(m => m.Name == row.Name) && started.Any(m => m.Name == row.Member?.Name));
        foreach (EtcdDataComparison row in rows.Where(row => row.State != EtcdDataState.Consistent))
        {
            warn(row.State == EtcdDataState.Unknown
                ? $"{row.Name}: the data could not be compared with the other members' ({row.Reason}). Run Compare-EtcdData."
                : throw new EtcdClusterException(EtcdError.DataInconsistent, view.Quorum.Topology, $"{row.Name}: {row.Finding}")
                {
                    Subject = view.Quorum.Topology,
                });
        }
    }

    /// <summary>
    /// Adds the members with divergent data to a disruption. <see cref="QuorumRule"/> needs them to decide on a removal while the CORRUPT
    /// alarm is active.
    /// </summary>
    public static async Task<Disruption> WithDivergentMembersAsync(
        Disruption disruption, IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        if (!view.IsCorrupt || disruption is not { Step: EtcdQuorumStep.Remove, DivergentMembers: null })
        {
            return disruption;
        }

        // If all members responded and no hash has a majority, the operator must choose, so every member counts as divergent.
        IReadOnlyList<EtcdDataComparison> rows = await CompareAsync(health, view, cancellationToken);
        bool isTie = rows.All(r => r.State == EtcdDataState.NoMajority);
        return disruption with { DivergentMembers = [.. rows.Where(r => isTie || r.State == EtcdDataState.Inconsistent).Select(r => r.Name)] };
    }

    // Equal hashes at the lowest revision are not enough if a member never receives the later revisions, as in an empty cluster with the
    // same ID. After a linearizable read, a member has every revision that any member had before the read.
    private static async Task<EtcdDataComparison[]> WithRevisionsAsync(
        IEtcdClusterClient health, ClusterView view, EtcdDataComparison[] rows, EtcdDataComparison[] newest,
        CancellationToken cancellationToken)
    {
        long? highest = newest.Max(r => r.Revision);
        if (!newest.Any(r => r.Revision < highest))
        {
            return rows;
        }

        IReadOnlyList<EtcdEndpointHealth> reads = await health.CheckAsync(view.Quorum.Topology, cancellationToken);
        string[] behind =
        [
            .. (await QueryAsync(health, view, 0, cancellationToken))
                .Where(r => r.Revision < highest && reads.Any(read => read.Member == r.Member && read.HasQuorum == true))
                .Select(r => r.Name),
        ];

        // A majority that lacks revisions is not trusted: the member that has them may hold the only good copy.
        bool isMinority = 2 * behind.Length < rows.Count(r => r.Hash is not null);
        return behind.Length == 0 ? rows
            : [.. rows.Select(r => r.Hash is null ? r
                : !isMinority ? r with { State = EtcdDataState.NoMajority }
                : behind.Contains(r.Name) ? r with { State = EtcdDataState.Inconsistent }
                : r)];
    }

    // A hash needs a majority of all members, because a member that did not respond could have either hash.
    private static EtcdDataComparison[] Evaluate(EtcdDataComparison[] rows)
    {
        uint?[] hashes = [.. rows.Select(r => r.Hash).OfType<uint>().Distinct()];
        uint? valid = hashes.Length == 1 ? hashes[0] : hashes.FirstOrDefault(hash => rows.Count(r => r.Hash == hash) > rows.Length / 2);
        return
        [
            .. rows.Select(r => r with
            {
                State = r.Hash is null ? EtcdDataState.Unknown
                    : valid is null ? EtcdDataState.NoMajority
                    : r.Hash == valid ? EtcdDataState.Consistent
                    : EtcdDataState.Inconsistent,
            }),
        ];
    }

    private static Task<EtcdDataComparison[]> QueryAsync(
        IEtcdClusterClient health, ClusterView view, long revision, CancellationToken cancellationToken)
        => Task.WhenAll(view.Quorum.Members.Select(async member =>
        {
            EtcdDataComparison row = new()
            {
                Topology = view.Quorum.Topology,
                Member = member.Member,
                Name = member.Name,
                State = EtcdDataState.Unknown,
                Reason = member.Member is null ? "the member is not in the topology" : member.Reason,
            };
            if (member.Member is null || !ClusterView.IsHealthy(member))
            {
                return row;
            }

            try
            {
                EtcdDataHash hash = await health.HashAsync(view.Quorum.Topology, member.Member, revision, cancellationToken);
                return row with
                {
                    Hash = hash.Hash,
                    Revision = revision == 0 ? hash.LatestRevision : revision,
                    CompactRevision = hash.CompactRevision,
                    Reason = "",
                };
            }
            catch (Exception e) when (e is EtcdClusterException or EtcdSshException)
            {
                return row with { Reason = e.Message };
            }
        }));
}
