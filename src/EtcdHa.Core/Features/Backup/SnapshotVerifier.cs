using System.Diagnostics;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;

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

    /// <summary>Reads a snapshot that must not be damaged. It may lack a checksum.</summary>
    /// <exception cref="EtcdStagingException"><c>SnapshotInvalid</c>.</exception>
    public static EtcdSnapshot ReadValid(OpenSnapshot file, CancellationToken cancellationToken)
    {
        EtcdSnapshot snapshot = file.Read(cancellationToken);
        return snapshot.Integrity == EtcdSnapshotIntegrity.Invalid
            ? throw new EtcdStagingException(EtcdError.SnapshotInvalid, snapshot.Path, string.Join("; ", snapshot.Findings))
            : snapshot;
    }

    /// <summary>Verifies a snapshot file, and lists its keys and bytes by resource type and by namespace.</summary>
    /// <exception cref="EtcdStagingException"><c>SnapshotInvalid</c>. See also <see cref="OpenSnapshot.Of"/>.</exception>
    public static IReadOnlyList<EtcdSnapshotUsage> ReadUsage(string path, CancellationToken cancellationToken)
    {
        using var file = OpenSnapshot.Of(path, cancellationToken);
        ReadValid(file, cancellationToken);

        try
        {
            return file.Keys.Usage().Rows(path);
        }
        catch (SnapshotDamageException e)
        {
            // The file has changed since it was verified, as the database of a running member does.
            throw new EtcdStagingException(e, EtcdError.SnapshotInvalid, path, e.Message);
        }
    }

    /// <summary>Compares a snapshot's data with the data that each healthy member had at the snapshot's revision.</summary>
    /// <param name="warn">Receives a warning if some members, but fewer than half, have data that differs from the snapshot.</param>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnreadable</c>.</exception>
    public static async Task<EtcdSnapshot> CompareAsync(
        IEtcdClusterClient health, ClusterView view, EtcdSnapshot snapshot, Action<Message> warn, CancellationToken cancellationToken)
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

        // Each hash comes with the compaction revision at which it starts (-1 without a compaction). Ignore a hash that starts before the
        // snapshot's last compaction, because the snapshot lacks that history. A member can report such a hash just after it has compacted
        // up to the snapshot's revision.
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
        if (isAhead || (others > 0 && !areFew))
        {
            return snapshot with { HashCheck = EtcdSnapshotHashCheck.Mismatch };
        }

        if (hashes.Length > 0)
        {
            return snapshot with { HashCheck = EtcdSnapshotHashCheck.Match };
        }

        bool isCompacted = newest?.CompactRevision >= revision;
        return snapshot with { HashCheck = isCompacted ? EtcdSnapshotHashCheck.Compacted : EtcdSnapshotHashCheck.Unknown };
    }

    /// <summary>Starts a temporary etcd from a snapshot on a member's host, and checks the data that it serves.</summary>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnreadable</c>, <c>SnapshotAuthEnabled</c>.</exception>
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

        string? manifest = topology.ManagedBy == EtcdManager.Kubeadm
            ? await (await hosts.OpenAsync(member, cancellationToken)).QueryAsync(HostEtcd.AnyManifestQuery, cancellationToken)
            : null;
        if (RestoreRequest.VersionRefusal(EtcdManifest.ImageOf(topology, manifest), snapshot) is { } refusal)
        {
            throw refusal;
        }

        long start = Stopwatch.GetTimestamp();
        using var open = OpenSnapshot.Of(snapshot.Path, cancellationToken);
        FileStream file = open.Content;
        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        void Describe(long sent) => events.Progress(
            member,
            sent < file.Length ? $"{EtcdHealthText.Size(sent)} of {EtcdHealthText.Size(file.Length)}" : "Starting etcd with the snapshot");
        BootedSnapshot booted = await new SnapshotBoot(session, topology, member).RunAsync(
            file, snapshot.Sha256, hasChecksum: snapshot.Findings.Count == 0, Describe, cancellationToken);
        return new()
        {
            Member = member.Name,
            Version = booted.Version,
            Revision = booted.Hash.LatestRevision,
            Keys = booted.Keys,
            DataHash = booted.Hash.Hash,
            HasSameData = booted.Hash.LatestRevision == RevisionOf(snapshot) && booted.Keys == snapshot.Keys
                && booted.Hash.Hash == HashOf(snapshot, booted.Hash.CompactRevision, cancellationToken),
            Duration = Stopwatch.GetElapsedTime(start),
        };
    }

    // etcd's hash depends on the revision of its last compaction, which is -1 if it has never compacted.
    private static uint? HashOf(EtcdSnapshot snapshot, long compactRevision, CancellationToken cancellationToken)
    {
        if (Math.Max(compactRevision, 0) == (snapshot.CompactRevision ?? 0))
        {
            return snapshot.DataHash;
        }

        using var file = OpenSnapshot.Of(snapshot.Path, cancellationToken);
        return new KeyHistory(file.Content, RevisionOf(snapshot), snapshot.Entries ?? 0, cancellationToken).Hash(compactRevision);
    }

    // An etcd without keys is at revision 1, and revision 0 in a request would mean "the latest revision".
    private static long RevisionOf(EtcdSnapshot snapshot) => Math.Max(1, Math.Max(snapshot.Revision ?? 0, snapshot.CompactRevision ?? 0));
}
