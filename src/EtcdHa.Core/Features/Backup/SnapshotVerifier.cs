using System.Diagnostics;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Proves a snapshot: by the members of a running cluster, whose data it is, and by an etcd that starts with it.</summary>
internal static class SnapshotVerifier
{
    /// <summary>Reads a snapshot without asking anybody.</summary>
    /// <exception cref="EtcdStagingException"><c>EtcdSnapshotUnreadable</c>.</exception>
    public static EtcdSnapshot Read(string path, CancellationToken cancellationToken)
    {
        using FileStream file = Open(path);
        return SnapshotReader.Read(file, path, cancellationToken);
    }

    /// <summary>Compares a snapshot's data with each member that serves, at the snapshot's revision.</summary>
    /// <param name="snapshot">What was read of it.</param>
    /// <param name="warn">Told when a few members have other data than the others and the snapshot.</param>
    /// <exception cref="EtcdStagingException"><c>EtcdSnapshotUnreadable</c>.</exception>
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
            [.. view.Quorum.Members.Where(m => m.Service == EtcdMemberService.Serving).Select(m => m.Member).OfType<EtcdMember>()];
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

        // Of the revision it has compacted to, a member tells the hash from before, with a history that the snapshot has no more. etcd
        // names -1 where nothing was compacted.
        EtcdDataHash?[] answers = await Task.WhenAll(members.Select(m => QueryAsync(m, revision)));
        EtcdDataHash[] told =
            [.. answers.OfType<EtcdDataHash>().Where(h => Math.Max(h.CompactRevision, 0) >= (snapshot.CompactRevision ?? 0))];
        Dictionary<long, uint?> own = told.Select(h => h.CompactRevision).Distinct().ToDictionary(
            c => c, c => HashOf(snapshot, c, cancellationToken));
        EtcdDataHash? newest = told.Length == 0 && members.Length > 0 ? await QueryAsync(members[0], 0) : null;
        int others = told.Count(h => h.Hash != own[h.CompactRevision]);
        bool areFew = others * 2 < told.Length;
        if (others > 0 && areFew)
        {
            warn($"{others} of {told.Length} members have other data than the snapshot and the others. Compare-EtcdData names them.");
        }

        bool isAhead = newest?.Newest < revision || newest?.CompactRevision < snapshot.CompactRevision;
        return snapshot with
        {
            LiveProof = isAhead || (others > 0 && !areFew) ? EtcdSnapshotProof.Different
                : told.Length > 0 ? EtcdSnapshotProof.Proven
                : newest?.CompactRevision >= revision ? EtcdSnapshotProof.NoLongerPossible
                : EtcdSnapshotProof.Unknown,
        };
    }

    /// <summary>Has an etcd started with a snapshot's data on a member's host, and ended again.</summary>
    /// <exception cref="EtcdStagingException"><c>EtcdSnapshotUnreadable</c>, <c>SnapshotAuthEnabled</c>.</exception>
    /// <exception cref="EtcdHostException">As <see cref="SnapshotBoot.RunAsync"/> has them.</exception>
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
        await using FileStream file = Open(snapshot.Path);
        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        void Describe(long came) => events.Progress(
            member,
            came < file.Length ? $"{EtcdHealthText.Size(came)} of {EtcdHealthText.Size(file.Length)}" : "Starting etcd with the snapshot");
        BootedSnapshot told = await new SnapshotBoot(session, topology, member).RunAsync(
            RemoteFile.Of(file, snapshot.Sha256), hasChecksum: snapshot.Findings.Count == 0, Describe, cancellationToken);
        return new()
        {
            Member = member.Name,
            Version = told.Version,
            Revision = told.Hash.Newest,
            Keys = told.Keys,
            DataHash = told.Hash.Hash,
            // Before its first key an etcd is at revision 1.
            IsSameData = told.Hash.Newest == Math.Max(1, RevisionOf(snapshot)) && told.Keys == snapshot.Keys
                && told.Hash.Hash == HashOf(snapshot, told.Hash.CompactRevision, cancellationToken),
            Duration = Stopwatch.GetElapsedTime(start),
        };
    }

    // What an etcd with the snapshot's data tells at its newest revision. Where it has not compacted it says -1.
    private static uint? HashOf(EtcdSnapshot snapshot, long compactRevision, CancellationToken cancellationToken)
    {
        if (Math.Max(compactRevision, 0) == (snapshot.CompactRevision ?? 0))
        {
            return snapshot.DataHash;
        }

        using FileStream file = Open(snapshot.Path);
        return new KeyHistory(file, RevisionOf(snapshot), snapshot.Entries ?? 0, cancellationToken).Hash(compactRevision);
    }

    private static long RevisionOf(EtcdSnapshot snapshot) => Math.Max(snapshot.Revision ?? 0, snapshot.CompactRevision ?? 0);

    private static FileStream Open(string path)
    {
        try
        {
            return File.OpenRead(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.EtcdSnapshotUnreadable, path, e.Message);
        }
    }
}
