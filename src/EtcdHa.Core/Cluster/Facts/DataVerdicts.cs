using System.Collections.Immutable;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>Places the members' data in the cluster's history, and decides whether some of it is lost or disputed.</summary>
internal sealed class DataVerdicts(ClusterFacts facts)
{
    /// <summary>Empty unless the keys were read. No verdict finds a loss then, so a guard must also ask <c>LostDataRule</c>.</summary>
    public IReadOnlyDictionary<EtcdMember, UidKey> Keys => facts.UidKeys switch
    {
        IReadOnlyDictionary<EtcdMember, UidKey> keys => keys,
        NotRequested or Failed => ImmutableDictionary<EtcdMember, UidKey>.Empty,
    };

    /// <summary>Empty unless the data was compared. That stops no command, because different versions of etcd cannot be compared.</summary>
    public IReadOnlyList<EtcdDataComparison> Compared => facts.Comparison switch
    {
        IReadOnlyList<EtcdDataComparison> rows => rows,
        NotRequested or Failed => [],
    };

    /// <summary>By member name. A member whose keys were not counted is missing.</summary>
    public IReadOnlyDictionary<string, ServedData> Sizes => facts.Served switch
    {
        IReadOnlyDictionary<string, ServedData> sizes => sizes,
        NotRequested or Failed => ImmutableDictionary<string, ServedData>.Empty,
    };

    /// <inheritdoc cref="ClusterFacts.History"/>
    public ClusterHistory History => field ??= Timelines
        .With(facts.Snapshots.Where(s => facts.Roles.OwnerOf(s) == Ownership.Ours).Select(RevisionOf))
        .With(facts.Members.Select(RevisionOf).OfType<KnownRevision>());

    /// <summary>The revisions that the staging folder, the hosts' records and the scheduled backups show.</summary>
    public ClusterHistory RecordedHistory => field ??=
        ClusterHistory.Of(facts.Identity, facts.Staged.Record, facts.Hosts.Select(host => (host.Member, host.Records, host.Backups)));

    /// <summary>
    /// Whether most hosts have a record of the cluster. A restore that stopped the cluster would have left its own there.
    /// </summary>
    public bool HasMostRecords => facts.Hosts.Count(host => host.Records.Any(record => record.Uid == facts.Identity.Uid)) >= facts.Majority;

    /// <summary>The break in the running cluster's history; null if there is none.</summary>
    public TimelineBreak? Break
    {
        get
        {
            bool hasOwnAnswer = Keys.Keys.Any(member => !facts.IsForeign(member));
            return facts.HasQuorum && hasOwnAnswer ? facts.History.BreakOf(facts.Quorum.ClusterId, Keys) : null;
        }
    }

    /// <summary>
    /// The groups of members with different data, unless a majority has had the UID key since before the data differed. Any other majority
    /// may have started empty, and may have written more than the others since, so only the operator can choose.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<EtcdMember>> DisputedSides
    {
        get
        {
            int withKey = facts.View.IsCorrupt && Keys.Count == 0
                ? facts.Members.Count(host => host.HasUidKey == true)
                : Keys.Values.Count(facts.History.HasOwnUid);

            // A member that returns and leads sends the end of its log to an empty majority, and that can include the key.
            bool isMajorityMarked = withKey >= facts.Majority && !UidKey.DifferInOrigin([.. Keys.Values.Where(facts.History.HasOwnUid)]);
            if (!facts.HasQuorum || facts.Membership.IsSplit || isMajorityMarked)
            {
                return [];
            }

            IEnumerable<HostFacts> rejected =
                facts.Members.Where(host => !facts.IsHealthy(host.Member) && EtcdLog.ReportsDifferentData(host.Log));
            EtcdMember[][] sides = [.. rejected.Select(host => new[] { host.Member }), .. DataComparison.Sides(Compared)];
            return sides.Length > 1 ? sides : [];
        }
    }

    /// <summary>Whether the running cluster has no UID key, so that no record can show a break in its history.</summary>
    public bool IsUnmarked => facts.HasQuorum && Keys.Count > 0 && !Keys.Values.Any(facts.History.HasOwnUid);

    // The part of History whose entries name their own timelines. The other entries are placed with its help.
    public ClusterHistory Timelines => field ??= RecordedHistory
        .With([.. facts.Backups ?? [], .. facts.Snapshots.Select(snapshot => snapshot.Backup).OfType<EtcdBackup>()])
        .At(facts.ClusterId, followsRestores: !HasMostRecords && facts.RunningClusterId is null);

    /// <summary>Returns a snapshot's revision. A snapshot from another tool has a timeline if its member IDs show exactly one.</summary>
    public KnownRevision RevisionOf(SavedSnapshot snapshot)
    {
        if (snapshot.Revision.Timeline is not null)
        {
            return snapshot.Revision;
        }

        bool hasOwnMember = snapshot.Content.Members.Any(member => facts.Identity.UniqueValues.Contains(member.Id));
        string id = hasOwnMember && facts.ClusterId is not null ? facts.ClusterId : snapshot.Identity.ClusterIds[0];
        return snapshot.Revision with { Timeline = Timelines.Tree.OnlyOneWith(id) };
    }

    /// <summary>Returns the revision in the database of a member that is not up to date; null if it is unknown.</summary>
    public KnownRevision? RevisionOf(HostFacts host)
    {
        if (host.Position is not { } position || facts.IsUpToDate(host.Member))
        {
            return null;
        }

        return new(position.Revision, $"the data of {host.Member}", TimelineOf(host)) { HasUidKey = host.HasUidKey, IsFromCluster = true };
    }

    /// <summary>Checks whether a host's data is from before a restore that the cluster has recorded.</summary>
    public bool IsSuperseded(HostFacts host) => host.ClusterId is { } id && IsRestoredSince(id);

    /// <inheritdoc cref="Timeline.IsRestoredSince"/>
    public bool IsRestoredSince(string clusterId) => Timelines.Current?.IsRestoredSince(clusterId) == true;

    /// <summary>Checks whether a member is down and has data that the running members have lost. Its start would mix both.</summary>
    public bool KeepsLostData(EtcdMember member)
    {
        if (Break is not { } loss || facts.HostOf(member) is not { } host || !facts.Roles.HasOwnData(host))
        {
            return false;
        }

        if (RevisionOf(host) is not { } copy)
        {
            return false;
        }

        bool keepsKeyThatClusterLost = copy.HasUidKey == true && !loss.HasOldData;
        return copy.Revision > loss.Revision || keepsKeyThatClusterLost;
    }

    /// <summary>Like <see cref="KeepsLostData"/>, but also true after a loss if the member's database was not read in full.</summary>
    public bool MayKeepLostData(EtcdMember member)
    {
        if (KeepsLostData(member))
        {
            return true;
        }

        if (Break is not { } loss || facts.HostOf(member) is not { } host || facts.IsUpToDate(member))
        {
            return false;
        }

        bool isUnread = host.Database switch
        {
            DatabaseSummary { Position: null } or Failed => true,
            DatabaseSummary => host.HasUidKey is null && !loss.HasOldData,
            NotRequested => host.Data.DatabaseSize is not null,
        };
        return isUnread && facts.Roles.HasOwnData(host) && !host.IsDamaged;
    }

    /// <summary>Checks whether the running members would send their writes to a member that <see cref="MayKeepLostData"/>.</summary>
    public bool WouldMixData(EtcdMember member) => MayKeepLostData(member) && facts.Membership.EntryAt(member) is not null;

    /// <summary>Checks whether a member's data may differ from other members' data, and be the correct one.</summary>
    public bool HasDisputedData(EtcdMember member) => IsOnDisputedSide(member) || MayKeepLostData(member);

    public bool IsOnDisputedSide(EtcdMember member) => DisputedSides.Any(side => side.Contains(member));

    /// <summary>
    /// Checks whether a member has bootstrapped again without its data, and waits for a quorum. Its database is that of a new member,
    /// although another member's database shows that it has served clients.
    /// </summary>
    public bool HasStartedEmpty(HostFacts host)
    {
        if (facts.HasQuorum)
        {
            return false;
        }

        // With other empty members, it may have accepted writes. It then lacks the UID key, and a break is on record.
        bool hasLostKey = host.HasUidKey == false && facts.Members.Any(other => other.HasUidKey == true);
        if (hasLostKey && RecordedHistory.Tree.Open.Count > 0)
        {
            return true;
        }

        if (host.IsDamaged || host.Position is not { } position)
        {
            return false;
        }

        // A bootstrap writes one Raft entry for each member.
        bool isNew = position.Revision <= KnownRevision.Empty && position.Index <= (ulong)facts.Topology.Members.Count;
        return isNew && facts.Members.Any(other => other.Position?.Revision > KnownRevision.Empty && HasSeenItServe(other));

        bool HasSeenItServe(HostFacts other)
            => other.StoredMembers?.Current.Any(entry => entry.Id == host.MemberId && entry.ClientUrls.Count > 0) == true;
    }

    public Timeline? TimelineOf(HostFacts host)
    {
        if (host.ClusterId is not { } id)
        {
            return null;
        }

        // Only the host's own record shows that its data is from after a break. A member that was down may have the data from before it.
        Timeline? recorded = host.Records.FirstOrDefault(record => record.ClusterId == id)?.Timeline;
        if (recorded is { IsOpen: true })
        {
            return recorded;
        }

        Timeline? inHistory = Timelines.Current?.Lineage.FirstOrDefault(timeline => timeline.ClusterId == id);
        return inHistory ?? recorded ?? new(id);
    }
}
