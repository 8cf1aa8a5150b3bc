using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>A revision that a cluster is known to have reached.</summary>
/// <param name="Source">Where the revision was found, such as "the backup x.db".</param>
internal sealed record KnownRevision(long Revision, string Source, string? ClusterId)
{
    /// <summary>The revision of an etcd to which nothing has been written.</summary>
    public const long Empty = 1;

    /// <summary>Whether the data had <see cref="ClusterUid.Key"/> at that revision; null if unknown.</summary>
    public bool? HasUidKey { get; init; }

    /// <inheritdoc cref="EtcdBackup.IsAfterDataLoss"/>
    public bool IsAfterDataLoss { get; init; }

    /// <param name="backup">The backup that the snapshot is part of, if any.</param>
    public static KnownRevision Of(EtcdSnapshot snapshot, EtcdBackup? backup)
        => new(DataPosition.Of(snapshot).Revision, $"the backup {Path.GetFileName(snapshot.Path)}", backup?.ClusterId)
        {
            HasUidKey = snapshot.ClusterUid is not null,
            IsAfterDataLoss = backup?.IsAfterDataLoss == true,
        };

    public static KnownRevision Of(EtcdBackup backup) => Of(backup.Snapshot, backup);

    public static KnownRevision Of(ScheduledBackup backup, EtcdMember host)
        => new(backup.Revision, $"a scheduled backup on {host}", backup.ClusterId)
        {
            HasUidKey = backup.HasUidKey,
            IsAfterDataLoss = backup.IsAfterDataLoss,
        };
}

/// <summary>The evidence that a running cluster has lost data.</summary>
/// <param name="Revision">The cluster's current revision.</param>
/// <param name="HasOldData">Whether the cluster has an older state of its data, rather than data that was written since the loss.</param>
internal sealed record DataLoss(string Evidence, long Revision, bool HasOldData);

/// <summary>
/// The revisions that one cluster is known to have reached. A restore raises the revision, so a higher revision is newer data, whatever the
/// clock or a majority says. Scripts/backup.sh applies the same rules on the hosts.
/// </summary>
internal sealed record ClusterHistory(ClusterIdentity Cluster)
{
    private IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    private IReadOnlyList<KnownRevision> Revisions { get; init; } = [];

    /// <summary>The highest revision of the cluster's data, without what was written after a data loss; null if none is known.</summary>
    public KnownRevision? Highest => Revisions.Where(known => !IsAfterLoss(known)).MaxBy(known => known.Revision);

    /// <param name="staged">The record in the staging folder, if any.</param>
    public static ClusterHistory Of(
        ClusterIdentity cluster, ClusterRecord? staged,
        IEnumerable<(EtcdMember Member, IReadOnlyList<ClusterRecord> Records, IReadOnlyList<ScheduledBackup> Backups)> hosts)
        => hosts.Aggregate(
            new ClusterHistory(cluster).With("the staging folder", staged is null ? [] : [staged]),
            (history, host) => history.With(host.Member, host.Backups).With(host.Member.Name, host.Records));

    /// <summary>
    /// Sorts the backups of one cluster so that the newest data comes first. The time decides only between equal revisions, because a
    /// member without a leader can take a late backup of old data.
    /// </summary>
    public static IEnumerable<T> BestFirst<T>(IEnumerable<T> backups, Func<T, KnownRevision> revision, Func<T, DateTimeOffset> time)
    {
        ClusterHistory history = new ClusterHistory(new ClusterIdentity(Uid: null)).With(backups.Select(revision));
        return backups.OrderByDescending(backup => (history.RankOf(revision(backup)), time(backup)));
    }

    public ClusterHistory With(IEnumerable<KnownRevision> revisions) => this with { Revisions = [.. Revisions, .. revisions] };

    /// <summary>Adds the cluster's own records.</summary>
    /// <param name="place">A member's name, or the staging folder.</param>
    public ClusterHistory With(string place, IEnumerable<ClusterRecord> records)
    {
        ClusterRecord[] own = [.. records.Where(record => record.Uid == Cluster.Uid)];
        IEnumerable<KnownRevision> revisions = own.Where(record => record.Revision > 0)
            .Select(record => new KnownRevision(record.Revision, $"the record of {place}", record.ClusterId) { HasUidKey = true });
        return With(revisions) with { Records = [.. Records, .. own] };
    }

    /// <summary>Adds the cluster's own scheduled backups.</summary>
    public ClusterHistory With(EtcdMember host, IEnumerable<ScheduledBackup> backups)
        => With(backups.Where(b => Cluster.Owns(ClusterIdentity.Of(b)) == Ownership.Ours).Select(b => KnownRevision.Of(b, host)));

    /// <summary>Adds the cluster's own backups.</summary>
    public ClusterHistory With(IEnumerable<EtcdBackup> backups)
        => With(backups.Where(b => Cluster.Owns(ClusterIdentity.Of(b)) == Ownership.Ours).Select(KnownRevision.Of));

    /// <summary>Returns the key by which copies of the data are sorted. The best copy has the highest key.</summary>
    public (bool IsComplete, long Revision) RankOf(KnownRevision copy) => (!IsAfterLoss(copy), copy.Revision);

    /// <summary>Checks whether a copy was made after a data loss. Its revision may have passed that of the lost data.</summary>
    public bool IsAfterLoss(KnownRevision copy) => copy.IsAfterDataLoss || HasLostKey(copy);

    public bool HasKey(UidKey member) => member.Uid is not null && member.Uid == (Cluster.Uid ?? member.Uid);

    public bool IsRevisionReset(string? clusterId) => Records.Any(record => record.ClusterId == clusterId && record.IsRevisionReset);

    /// <summary>Returns the evidence that most members have lost data; null if there is none.</summary>
    /// <param name="members">The answers of the healthy voters. They must have been read after everything else in this history.</param>
    public DataLoss? LossOf(string? clusterId, IReadOnlyDictionary<EtcdMember, UidKey> members)
    {
        ClusterHistory history = !IsRevisionReset(clusterId) ? this
            : this with { Revisions = [.. Revisions.Where(known => known.ClusterId == clusterId)] };
        KnownRevision? withKey = history.Revisions.FirstOrDefault(known => known.HasUidKey == true);
        string? hadKey = members.Where(m => HasKey(m.Value)).Select(m => $"the member {m.Key}").FirstOrDefault()
            ?? (AwaitsKey(clusterId) ? null : withKey?.Source);
        DataLoss[] losses = [.. members.Values.Select(member => history.LossOf(clusterId, member, hadKey)).OfType<DataLoss>()];
        return 2 * losses.Length > members.Count ? losses[0] : null;
    }

    /// <summary>
    /// Checks whether etcd's member list is part of data that went back in time. Members that start empty get the list from their
    /// manifests, so it can lack the member that still has the data. False if most of the listed members are unknown, because a restore
    /// would leave them running.
    /// </summary>
    /// <param name="listed">The length of the member list.</param>
    /// <param name="known">How many of the listed members the caller knows.</param>
    public bool IsMemberListOutdated(string? clusterId, IReadOnlyDictionary<EtcdMember, UidKey> members, int listed, int known)
        => members.Count > 0 && QuorumRule.IsMajority(known, listed) && LossOf(clusterId, members) is not null;

    private DataLoss? LossOf(string? clusterId, UidKey member, string? hadKey)
    {
        // A member that has the key may have got it after a loss that only a copy without the key shows.
        KnownRevision? highest = HasKey(member) ? Revisions.Where(k => !k.IsAfterDataLoss).MaxBy(k => k.Revision) : Highest;
        if (member.Revision < highest?.Revision)
        {
            string evidence = string.Create(
                CultureInfo.InvariantCulture, $"it is at revision {member.Revision}, but {highest.Source} has revision {highest.Revision}");
            return new(evidence, member.Revision, HasOldData: HasKey(member));
        }

        if (hadKey is not null && !HasKey(member))
        {
            return new($"it lacks the key {ClusterUid.Key}, which {hadKey} shows to have existed", member.Revision, HasOldData: false);
        }

        // The revision catches up, and then only a backup from the meantime shows the loss. The old data is back if its key is, or if
        // a restore by hand has bumped the revision.
        bool IsOldDataBackSince(KnownRevision known)
            => HasKey(member) && (known.HasUidKey != true || member.Revision >= known.Revision + ClusterRecord.MinimumBump);
        KnownRevision? witness =
            Revisions.FirstOrDefault(known => known.IsAfterDataLoss && known.ClusterId == clusterId && !IsOldDataBackSince(known));
        return witness is null ? null
            : new($"it was below an earlier revision when {witness.Source} was taken", member.Revision, HasOldData: false);
    }

    private bool HasLostKey(KnownRevision copy) => copy.HasUidKey == false && !AwaitsKey(copy.ClusterId)
        && Revisions.Any(known => known.HasUidKey == true && known.Revision <= copy.Revision);

    // A restore records the new cluster ID before it can write the key, which an old snapshot may lack.
    private bool AwaitsKey(string? clusterId) => Records.Any(record => record.ClusterId == clusterId)
        && !Revisions.Any(known => known.ClusterId == clusterId && known.HasUidKey == true);
}
