using System.Buffers.Binary;
using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using Google.Protobuf;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>The structure of a database that may be damaged: its pages, its best tree, and its buckets other than <c>key</c>.</summary>
internal sealed class DamagedDatabase
{
    /// <summary>The revision of an etcd to which nothing has been written.</summary>
    public const long EmptyRevision = 1;

    private static readonly string[] AuthBuckets = ["auth", "authRoles", "authUsers"];

    private readonly RootPage[] _roots;

    private DamagedDatabase(PageScan scan, RootPage[] roots, KeyTree tree)
    {
        Scan = scan;
        Tree = tree;
        _roots = [.. roots.OrderByDescending(root => root == tree.Root)];
    }

    public PageScan Scan { get; }

    public KeyTree Tree { get; }

    /// <summary>The versions on the pages that a client may have forged. They are not in <see cref="Scan"/>.</summary>
    public required IReadOnlyDictionary<string, List<FoundVersion>> Unconfirmed { get; init; }

    /// <summary>Whether the file is a verified snapshot.</summary>
    public bool HasChecksum { get; private init; }

    /// <summary>Whether the file is a snapshot that has changed since etcd wrote its checksum.</summary>
    public bool FailsChecksum { get; private init; }

    /// <summary>Whether a meta page leads to a complete tree of the keys, and no other page has a newer revision.</summary>
    public bool IsIntact { get; private set; }

    public long Revision => HasChecksum ? Tree.Revision : Math.Max(Scan.HighestRevision, Tree.CompactRevision);

    /// <summary>The last entry of the write-ahead log that the tree has; 0 if unknown.</summary>
    public long AppliedIndex => Tree.Root?.Index ?? 0;

    /// <summary>Empty if the member list is lost.</summary>
    public IReadOnlyList<EtcdSnapshotMember> Members => SnapshotContent.Decode("members", Read("members") ?? []).Members;

    public bool HasAlarm => Read("alarm")?.Count > 0;

    public bool IsAuthEnabled => SnapshotContent.Decode("auth", Read("auth") ?? []).IsAuthEnabled == true;

    /// <summary>Whether etcd has started almost empty on this file, and the pages of the cluster before that are still there.</summary>
    public bool ContainsOlderCluster => EmptyStart.FindRevision(Scan, ServedTree, new(parts: [])) is not null;

    // etcd serves the tree that the meta page names, even if a free page leads to a better one. That page may be forged.
    private KeyTree ServedTree => field ??= Tree.Root is not null && NamedTree.HasAllPages ? NamedTree : Tree;

    private KeyTree NamedTree => field ??= new(Scan, Array.Find(_roots, root => (ulong)root.Id == Scan.Meta?.Root), _roots);

    // Users without their roles, or the setting without the users, would lock every client out.
    private RootPage? RootWithAuth => field ??= Array.Find(_roots, root => AuthBuckets.All(bucket => root.Read(bucket) is not null));

    /// <param name="file">A seekable stream with any content. It must stay open.</param>
    public static DamagedDatabase Read(Stream file, CancellationToken cancellationToken)
    {
        PageScan all = new(file, cancellationToken);
        HashSet<long> unconfirmed = ForgedPages.FindInValues(all, RootPage.AllOf(file, all, cancellationToken));
        PageScan scan = all.Keep(page => !unconfirmed.Contains(page));
        EtcdSnapshot? snapshot = SnapshotChecksum.IsIn(file) ? SnapshotReader.Read(file, "", cancellationToken) : null;
        return FromScan(
            scan, RootPage.AllOf(file, scan, cancellationToken), all.Keep(unconfirmed.Contains).Versions,
            hasChecksum: snapshot?.Integrity is EtcdSnapshotIntegrity.Verified or EtcdSnapshotIntegrity.Salvaged,
            failsChecksum: snapshot?.Findings.Any(finding => finding.Fault == EtcdSnapshotFault.ChecksumMismatch) == true);
    }

    /// <summary>Returns null if the file and its log hold only one cluster.</summary>
    public EmptyStart? FindEmptyStart(WriteLog log) => EmptyStart.Find(Scan, ServedTree, log);

    /// <summary>Returns the two clusters. etcd has kept the members, leases and users, so both have those.</summary>
    public (DamagedDatabase Older, DamagedDatabase Newer) SplitAt(EmptyStart start)
    {
        // Every root that is left belongs to the newer cluster, or has the damage that led to it.
        DamagedDatabase older = new(start.Older, _roots, new(start.Older, root: null, others: []))
        {
            Unconfirmed = Unconfirmed,
            FailsChecksum = FailsChecksum,
        };

        // The newer tree lacks the revisions between the inherited leaf and the last compaction, but etcd has served it like that.
        RootPage[] newerRoots = [.. _roots.Where(root => start.Newer.Roots.ContainsKey(root.Id))];
        DamagedDatabase newer = FromScan(start.Newer, newerRoots, Unconfirmed, HasChecksum, FailsChecksum);
        newer.IsIntact |= newer.Tree.HasAllPages && (ulong?)newer.Tree.Root?.Id == Scan.Meta?.Root;
        return (older, newer);
    }

    /// <summary>Sets aside the free pages that do not fit the tree. Those of an older cluster do not either, so this comes last.</summary>
    public DamagedDatabase WithoutForgedPages()
    {
        HashSet<long> forged = HasChecksum ? [] : ForgedPages.FindBeside(NamedTree, Scan, _roots);
        if (forged.Count == 0)
        {
            return this;
        }

        var unconfirmed = Unconfirmed.Concat(Scan.Keep(forged.Contains).Versions).GroupBy(key => key.Key, key => key.Value)
            .ToDictionary(same => same.Key, same => same.SelectMany(versions => versions).ToList());
        RootPage[] roots = [.. _roots.Where(root => !forged.Contains(root.Id))];
        return FromScan(Scan.Keep(page => !forged.Contains(page)), roots, unconfirmed, HasChecksum, FailsChecksum);
    }

    /// <summary>Checks whether a member belongs or belonged to the cluster. Without a member list, any member may.</summary>
    public bool MayHaveMember(ulong id)
    {
        byte[] name = Encoding.ASCII.GetBytes(EtcdIds.Hex(id));
        IEnumerable<byte[]> known = _roots.SelectMany(root => root.Read("members") ?? []).Concat(Read("members_removed") ?? [])
            .Select(record => record.Key);
        return Members.Count == 0 || known.Any(name.SequenceEqual);
    }

    /// <summary>Returns the leases that the tree lists; none if that list is damaged.</summary>
    public HashSet<long> ReadLeases()
        => [.. Tree.Root?.Read("lease")?.Select(record => PageScan.LeaseOf(record.Key, record.Value)!.Value) ?? []];

    /// <summary>Returns a sentence for each kind of record that cannot be carried over.</summary>
    public IEnumerable<string> Losses()
    {
        if (Members.Count == 0)
        {
            yield return "The member list is lost. A restore writes a new one.";
        }

        if (Read("lease") is null)
        {
            yield return "The list of the leases is damaged. Only the leases of the salvaged keys were kept.";
        }

        if (RootWithAuth is not { } root)
        {
            yield return "etcd's users and roles are lost, if it had any. Authentication is disabled in the salvaged backup.";
        }
        else if ((!IsIntact || root != Tree.Root) && root.Read("authUsers")?.Count > 0)
        {
            yield return "etcd's users and roles may lack their last changes.";
        }
    }

    /// <param name="leases">The leases of the keys that were written.</param>
    public void WriteOtherBuckets(BoltWriter writer, long lastRevision, IEnumerable<long> leases, LoggedHistory history)
    {
        foreach (string bucket in (string[])["cluster", "members", "members_removed"])
        {
            Write(bucket, Read(bucket) ?? []);
        }

        foreach (string bucket in AuthBuckets)
        {
            Write(bucket, RootWithAuth?.Read(bucket) ?? []);
        }

        // Only the last version of each key is written, so no client may read or watch an earlier revision.
        byte[] revision = EtcdEntry.WriteRevision(lastRevision, 0);
        Write("meta", [("finishedCompactRev"u8.ToArray(), revision), ("scheduledCompactRev"u8.ToArray(), revision), .. Read("meta") ?? []]);
        IEnumerable<(byte[], byte[])> listed =
            (Read("lease") ?? []).Where(record => !history.HasEnded(PageScan.LeaseOf(record.Key, record.Value)!.Value));
        Write("lease", [.. listed, .. leases.Select(id => (KeyOf(id), RecordOf(id)))]);
        Write("alarm", []);

        void Write(string bucket, List<(byte[] Key, byte[] Value)> records)
        {
            foreach ((byte[] key, byte[] value) in records.DistinctBy(Name).OrderBy(Name, StringComparer.Ordinal))
            {
                writer.Add(key, value);
            }

            writer.EndBucket(bucket);
        }

        byte[] RecordOf(long lease) => Scan.Leases.GetValueOrDefault(lease) ?? EncodeLease(lease, history.FindTimeToLive(lease)!.Value);

        static string Name((byte[] Key, byte[] Value) record) => Encoding.Latin1.GetString(record.Key);
    }

    private static DamagedDatabase FromScan(
        PageScan scan, RootPage[] roots, IReadOnlyDictionary<string, List<FoundVersion>> unconfirmed, bool hasChecksum, bool failsChecksum)
    {
        KeyTree tree = TreeOf(Array.Find(roots, root => (ulong)root.Id == scan.Meta?.Root));

        // etcd keeps writing while it sends a snapshot, so the free pages of an intact one can have newer revisions.
        bool isIntact = hasChecksum || tree.IsComplete;
        if (!isIntact)
        {
            tree = roots.Select(TreeOf).FirstOrDefault(other => other.IsComplete) ?? TreeOf(roots.FirstOrDefault());
        }

        return new(scan, roots, tree)
        {
            Unconfirmed = unconfirmed,
            HasChecksum = hasChecksum,
            FailsChecksum = failsChecksum,
            IsIntact = isIntact,
        };

        KeyTree TreeOf(RootPage? root) => new(scan, root, roots);
    }

    // leasepb.Lease has the ID and the time to live in its first two fields.
    private static byte[] EncodeLease(long id, long seconds)
    {
        using MemoryStream record = new();
        using (CodedOutputStream output = new(record, leaveOpen: true))
        {
            output.WriteTag(1, WireFormat.WireType.Varint);
            output.WriteInt64(id);
            output.WriteTag(2, WireFormat.WireType.Varint);
            output.WriteInt64(seconds);
        }

        return record.ToArray();
    }

    private static byte[] KeyOf(long lease)
    {
        byte[] key = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, lease);
        return key;
    }

    private List<(byte[] Key, byte[] Value)>? Read(string bucket)
        => _roots.Select(root => root.Read(bucket)).FirstOrDefault(records => records is not null);
}
