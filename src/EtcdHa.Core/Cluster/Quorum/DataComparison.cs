using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Compares the hashes of the members' data at one revision. The hashes are comparable only if all members were last compacted at the same
/// revision.
/// </summary>
internal static class DataComparison
{
    private const int Tries = 5;

    /// <summary>Returns one result per member of the running cluster.</summary>
    public static async Task<IReadOnlyList<EtcdDataComparison>> CompareAsync(
        IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            EtcdDataComparison[] newest = await QueryAsync(health, view, 0, cancellationToken);
            if (newest.Min(r => r.Revision) is not { } common)
            {
                return newest;
            }

            EtcdDataComparison[] rows = await QueryAsync(health, view, common, cancellationToken);
            bool isComparable = rows.Where(r => r.Hash is not null).DistinctBy(r => r.CompactRevision).Count() <= 1;
            if (!isComparable && attempt < Tries)
            {
                continue;
            }

            string[] behind = await FindBehindAsync(health, view, newest, cancellationToken);
            if (behind.Length > 0)
            {
                return WithBehind(Evaluate(rows), newest, behind);
            }

            if (isComparable)
            {
                return Evaluate(rows);
            }

            return [.. rows.Select(r => r.Hash is null ? r
                : r with { Reason = "in every attempt to compare the data, the members were compacted to different revisions" })];
        }
    }

    /// <summary>Groups the compared members by their data. More than one group shows that the data differs.</summary>
    public static EtcdMember[][] Sides(IReadOnlyList<EtcdDataComparison> rows)
    {
        EtcdDataComparison[] compared = [.. rows.Where(r => r.State != EtcdDataState.Unknown && r.Member is not null)];

        // While clients write, only some members of a side may have been seen behind, so the hash is the better sign.
        bool hashesDiffer = compared.DistinctBy(r => r.Hash).Count() > 1;
        return [.. compared.GroupBy(r => (r.Hash, r.State, !hashesDiffer && r.IsBehind), r => r.Member!).Select(side => side.ToArray())];
    }

    public static string Describe(IEnumerable<IEnumerable<EtcdMember>> sides)
        => "the data on " + string.Join(" differs from that on ", sides.Select(side => string.Join(", ", side)));

    /// <summary>Throws unless all members hold the same data.</summary>
    /// <param name="absent">The members that are not expected to answer.</param>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>: the members' data differs. <c>DataComparisonFailed</c>: the data
    /// could not be compared.</exception>
    public static async Task RequireSameAsync(
        IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken, IReadOnlyList<EtcdMember>? absent = null)
    {
        EtcdDataComparison[] others =
        [
            .. from row in await CompareAsync(health, view, cancellationToken)
               where row.State != EtcdDataState.Consistent
               where row.State != EtcdDataState.Unknown || absent?.Any(member => member.Name == row.Member?.Name) != true
               select row,
        ];
        if (others.Length > 0)
        {
            throw ErrorOf(view, others);
        }
    }

    /// <summary>Compares the data, and throws the error of <see cref="JoinRefusal"/>.</summary>
    public static async Task RequireJoinableAsync(
        IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        if (view.HasOneVersion && JoinRefusal(view, await CompareAsync(health, view, cancellationToken), isReplacement: false) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Returns an error if a joining member could receive data that differs from the majority's; otherwise null.</summary>
    /// <param name="isReplacement">Whether the member is being repaired. One inconsistent member is then no obstacle.</param>
    public static EtcdClusterException? JoinRefusal(ClusterView view, IReadOnlyList<EtcdDataComparison> rows, bool isReplacement)
    {
        EtcdDataComparison[] blocking =
            [.. rows.Where(r => r.State == EtcdDataState.NoMajority || (r.State == EtcdDataState.Inconsistent && !isReplacement))];
        return view.HasOneVersion && blocking.Length > 0 ? ErrorOf(view, blocking) : null;
    }

    /// <summary>Like <see cref="RequireSameAsync"/>, but only warns if the data cannot be compared.</summary>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>.</exception>
    public static async Task CheckAsync(
        IEtcdClusterClient health, ClusterView view, Action<Message> warn, CancellationToken cancellationToken,
        IReadOnlyList<EtcdMember>? absent = null)
    {
        try
        {
            await RequireSameAsync(health, view, cancellationToken, absent);
        }
        catch (EtcdClusterException e) when (e.Id == EtcdError.DataComparisonFailed)
        {
            warn($"{e.Message} Run Get-EtcdMember to compare the data.");
        }
    }

    /// <summary>
    /// Like <see cref="CheckAsync"/>, but skipped if the members run different etcd versions, which compute different hashes.
    /// </summary>
    public static async Task CheckOfOneVersionAsync(
        IEtcdClusterClient health, ClusterView view, Action<Message> warn, CancellationToken cancellationToken)
    {
        if (view.Quorum.Members.Select(m => m.Health?.Version).Distinct().Count() == 1)
        {
            await CheckAsync(health, view, warn, cancellationToken);
        }
    }

    /// <summary>
    /// Checks the data of healthy members that were just started on an existing data directory. Skipped if the members run different etcd
    /// versions, which compute different hashes.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>.</exception>
    public static async Task CheckStartedAsync(
        IEtcdClusterClient health, ClusterView view, IReadOnlyList<EtcdMember> started, Action<Message> warn,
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
            if (row.State != EtcdDataState.Unknown)
            {
                throw new EtcdClusterException(EtcdError.DataInconsistent, view.Quorum.Topology, $"{row.Name}: {row.Finding}")
                {
                    Subject = view.Quorum.Topology,
                };
            }

            warn($"{row.Name}: its data could not be compared with the other members' data ({row.Reason}). Run Get-EtcdMember.");
        }
    }

    /// <summary>
    /// Adds the members whose data differs to a removal. While the CORRUPT alarm is active, <see cref="QuorumRule"/> uses them to decide
    /// which members may be removed.
    /// </summary>
    public static async Task<Disruption> WithDivergentMembersAsync(
        Disruption disruption, IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        if (!view.IsCorrupt || disruption is not { Action: EtcdQuorumAction.Remove, DivergentMembers: null })
        {
            return disruption;
        }

        return disruption with { DivergentMembers = Divergent(await CompareAsync(health, view, cancellationToken)) };
    }

    /// <summary>
    /// Returns the members whose data differs from the majority's. If all members respond but no hash has a majority, returns all of them,
    /// so that the operator may remove any.
    /// </summary>
    public static IReadOnlyList<string> Divergent(IReadOnlyList<EtcdDataComparison> rows)
    {
        bool isTie = rows.All(r => r.State == EtcdDataState.NoMajority);
        return [.. rows.Where(r => isTie || r.State == EtcdDataState.Inconsistent).Select(r => r.Name)];
    }

    private static EtcdClusterException ErrorOf(ClusterView view, EtcdDataComparison[] rows) => new(
        rows.All(r => r.State == EtcdDataState.Unknown) ? EtcdError.DataComparisonFailed : EtcdError.DataInconsistent,
        view.Quorum.Topology, string.Join("; ", rows.Select(r => $"{r.Name}: {r.Finding}")))
    {
        Subject = view.Quorum.Topology,
    };

    // Finds members that have not applied the same writes and compactions, for example because they formed an empty cluster with the same
    // cluster ID. The hashes can miss them, because they cover only the revisions that all members have. To rule out normal lag, a member
    // counts only if it is still behind after a linearizable read.
    private static async Task<string[]> FindBehindAsync(
        IEtcdClusterClient health, ClusterView view, EtcdDataComparison[] newest, CancellationToken cancellationToken)
    {
        long? revision = newest.Max(r => r.Revision);
        long? compaction = newest.Max(r => r.CompactRevision);
        if (!newest.Any(IsBehind))
        {
            return [];
        }

        IReadOnlyList<EtcdEndpointHealth> reads = await health.CheckAsync(view.Quorum.Topology, cancellationToken);
        EtcdDataComparison[] later = await QueryAsync(health, view, 0, cancellationToken);

        // A compaction changes no current value, so it shows nothing if all members have reached the same revision.
        if (later.All(r => r.Revision >= revision && r.Revision == later[0].Revision))
        {
            return [];
        }

        return [.. later.Where(r => IsBehind(r) && HasCaughtUp(r)).Select(r => r.Name)];

        bool HasCaughtUp(EtcdDataComparison row) => reads.Any(read => read.Member == row.Member && read.HasQuorum == true);

        bool IsBehind(EtcdDataComparison row) => row.Revision < revision || row.CompactRevision < compaction;
    }

    // The outdated members must not win by majority, because the others may hold the only good copy. Neither does the only hash win if
    // the others have compacted its revision away.
    private static EtcdDataComparison[] WithBehind(EtcdDataComparison[] rows, EtcdDataComparison[] newest, string[] behind)
    {
        string[] answering = [.. newest.Where(r => r.Hash is not null).Select(r => r.Name)];
        bool isMinority = 2 * behind.Length < rows.Count(r => r.Hash is not null);
        return [.. rows.Select(r => r with { State = StateOf(r), IsBehind = behind.Contains(r.Name) })];

        EtcdDataState StateOf(EtcdDataComparison row)
        {
            if (isMinority)
            {
                return behind.Contains(row.Name) ? EtcdDataState.Inconsistent : row.State;
            }

            return row.Hash is not null || answering.Contains(row.Name) ? EtcdDataState.NoMajority : row.State;
        }
    }

    // The majority is counted from all members, including those that did not respond.
    private static EtcdDataComparison[] Evaluate(EtcdDataComparison[] rows)
    {
        uint?[] hashes = [.. rows.Select(r => r.Hash).OfType<uint>().Distinct()];
        uint? majorityHash = hashes.Length == 1
            ? hashes[0]
            : hashes.FirstOrDefault(hash => rows.Count(r => r.Hash == hash) > rows.Length / 2);
        return [.. rows.Select(r => r with { State = StateOf(r.Hash) })];

        EtcdDataState StateOf(uint? hash) => hash switch
        {
            null => EtcdDataState.Unknown,
            _ when majorityHash is null => EtcdDataState.NoMajority,
            _ when hash == majorityHash => EtcdDataState.Consistent,
            _ => EtcdDataState.Inconsistent,
        };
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
