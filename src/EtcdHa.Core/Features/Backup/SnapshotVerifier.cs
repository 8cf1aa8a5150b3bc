using System.Diagnostics;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Verifies a snapshot by comparing it with the members of the running cluster, or by starting a temporary etcd from it.</summary>
internal static class SnapshotVerifier
{
    /// <summary>Reads a snapshot file without contacting the cluster.</summary>
    /// <exception cref="EtcdStagingException">See <see cref="OpenSnapshot.Of"/>.</exception>
    public static EtcdSnapshot Read(string path, CancellationToken cancellationToken)
    {
        using var file = OpenSnapshot.Of(path, cancellationToken);
        return file.Read(cancellationToken);
    }

    /// <summary>Compares a snapshot's data with the data that each healthy member had at the snapshot's revision.</summary>
    /// <param name="snapshot">The path and metadata of the snapshot file.</param>
    /// <param name="warn">Receives a warning if some members, but fewer than half, have data that differs from the snapshot.</param>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnreadable</c>: the snapshot file cannot be read.</exception>
    public static async Task<EtcdSnapshot> CompareAsync(
        IEtcdClusterClient health, ClusterView view, EtcdSnapshot snapshot, Action<string> warn, CancellationToken cancellationToken)
    {
        if (snapshot.DataHash is null)
        {
            return snapshot;
        }

        long revision = RevisionOf(snapshot);
        EtcdTopology topology = view.Quorum.Topology;
        EtcdMember[] members =
            [.. view.Quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Member).OfType<EtcdMember>()];
        async Task<EtcdDataHash?> QueryAsync(EtcdMember member, long of)
        {
            try
            {
                return await health.HashAsync(topology, member, of, cancellationToken);
            }
            catch (Exception e) when (e is EtcdClusterException or EtcdSshException)
            {
                return null;
            }
        }

        // Query each member for the hash of its data at the snapshot's revision. Each member also reports the compaction revision from
        // which its hash starts (-1 if there was no compaction). Ignore a hash that starts before the snapshot's last compaction, because
        // the snapshot no longer contains that older history. A member can report such a hash just after it has compacted its history up to
        // the snapshot's revision.
        EtcdDataHash?[] answers = await Task.WhenAll(members.Select(m => QueryAsync(m, revision)));
        EtcdDataHash[] hashes =
            [.. answers.OfType<EtcdDataHash>().Where(h => Math.Max(h.CompactRevision, 0) >= (snapshot.CompactRevision ?? 0))];
        Dictionary<long, uint?> own = hashes.Select(h => h.CompactRevision).Distinct().ToDictionary(
            c => c, c => HashOf(snapshot, c, cancellationToken));
        EtcdDataHash? newest = hashes.Length == 0 && members.Length > 0 ? await QueryAsync(members[0], 0) : null;
        int others = hashes.Count(h => h.Hash != own[h.CompactRevision]);
        bool areFew = others * 2 < hashes.Length;
        if (others > 0 && areFew)
        {
            warn($"{others} of {hashes.Length} members have different data than the snapshot and the remaining members. "
                + "Run Get-EtcdMember to identify the members that differ.");
        }

        bool isAhead = newest?.LatestRevision < revision || newest?.CompactRevision < snapshot.CompactRevision;
        return snapshot with
        {
            HashCheck = isAhead || (others > 0 && !areFew) ? EtcdSnapshotHashCheck.Mismatch
                : hashes.Length > 0 ? EtcdSnapshotHashCheck.Match
                : newest?.CompactRevision >= revision ? EtcdSnapshotHashCheck.Compacted
                : EtcdSnapshotHashCheck.Unknown,
        };
    }

    /// <summary>
    /// Tests a snapshot by starting a temporary etcd from it on a member's host. Checks the data that the temporary etcd serves, and then
    /// stops that etcd.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnreadable</c>: the snapshot file cannot be read. <c>SnapshotAuthEnabled</c>: the
    /// snapshot was saved with etcd authentication enabled.</exception>
    /// <exception cref="EtcdHostException">The test failed on the host. See <see cref="SnapshotBoot.RunAsync"/>.</exception>
    /// <exception cref="EtcdSshException">The host cannot be reached.</exception>
    public static async Task<EtcdSnapshotBoot> BootAsync(
        ClusterHosts hosts, EtcdTopology topology, EtcdMember member, EtcdSnapshot snapshot, RunEvents events,
        CancellationToken cancellationToken)
    {
        if (snapshot.IsAuthEnabled == true)
        {
            throw new EtcdStagingException(EtcdError.SnapshotAuthEnabled, snapshot.Path);
        }

        long start = Stopwatch.GetTimestamp();
        using var open = OpenSnapshot.Of(snapshot.Path, cancellationToken);
        FileStream file = open.Content;
        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        void Describe(long came) => events.Progress(
            member,
            came < file.Length ? $"{EtcdHealthText.Size(came)} of {EtcdHealthText.Size(file.Length)}" : "Starting etcd with the snapshot");
        BootedSnapshot booted = await new SnapshotBoot(session, topology, member).RunAsync(
            file, snapshot.Sha256, hasChecksum: snapshot.Findings.Count == 0, Describe, cancellationToken);
        return new()
        {
            Member = member.Name,
            Version = booted.Version,
            Revision = booted.Hash.LatestRevision,
            Keys = booted.Keys,
            DataHash = booted.Hash.Hash,
            // For a snapshot without any keys, expect revision 1, because an etcd that has never stored a key reports revision 1.
            HasSameData = booted.Hash.LatestRevision == RevisionOf(snapshot) && booted.Keys == snapshot.Keys
                && booted.Hash.Hash == HashOf(snapshot, booted.Hash.CompactRevision, cancellationToken),
            Duration = Stopwatch.GetElapsedTime(start),
        };
    }

    // Computes the hash of a snapshot's data in the same way as a running etcd. etcd's hash depends on the revision of its last compaction,
    // so the caller passes that revision in compactRevision. The value -1 means that etcd has never compacted its history.
    private static uint? HashOf(EtcdSnapshot snapshot, long compactRevision, CancellationToken cancellationToken)
    {
        if (Math.Max(compactRevision, 0) == (snapshot.CompactRevision ?? 0))
        {
            return snapshot.DataHash;
        }

        using var file = OpenSnapshot.Of(snapshot.Path, cancellationToken);
        return new KeyHistory(file.Content, RevisionOf(snapshot), snapshot.Entries ?? 0, cancellationToken).Hash(compactRevision);
    }

    // Returns the etcd revision of a snapshot, which is at least 1. An etcd without keys is at revision 1, and in a request to etcd,
    // revision 0 would mean "the latest revision".
    private static long RevisionOf(EtcdSnapshot snapshot) => Math.Max(1, Math.Max(snapshot.Revision ?? 0, snapshot.CompactRevision ?? 0));
}
