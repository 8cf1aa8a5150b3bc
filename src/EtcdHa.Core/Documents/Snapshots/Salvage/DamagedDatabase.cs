using System.Buffers.Binary;
using System.Text;

namespace EtcdHa.Core.Documents.Snapshots.Salvage;

/// <summary>The structure of a database that may be damaged: its pages, its best tree, and its buckets other than <c>key</c>.</summary>
internal sealed class DamagedDatabase
{
    private static readonly string[] AuthBuckets = ["auth", "authRoles", "authUsers"];

    private readonly RootPage[] _roots;
    private readonly Lazy<RootPage?> _rootWithAuth;

    /// <param name="file">A seekable stream with any content. It must stay open.</param>
    public DamagedDatabase(Stream file, CancellationToken cancellationToken)
    {
        File = file;
        Scan = new(file, cancellationToken);
        RootPage[] roots = RootPage.AllOf(file, Scan, cancellationToken);
        RootPage? named = Array.Find(roots, root => (ulong)root.Id == Scan.Meta?.Root);

        // A first tree shows which values are current. It may include forged pages, so it is built again without them.
        Scan.ForgetPagesInValues(TreeOf(named ?? roots.FirstOrDefault()).Has);
        roots = [.. roots.Where(root => Scan.Roots.ContainsKey(root.Id))];
        KeyTree own = TreeOf(named);

        // etcd keeps writing while it sends a snapshot, so the free pages of an intact one can have newer revisions.
        HasChecksum = SnapshotChecksum.IsIn(file)
            && SnapshotReader.Read(file, "", cancellationToken).Integrity == EtcdSnapshotIntegrity.Verified;
        Tree = HasChecksum || own.IsComplete ? own
            : roots.Select(TreeOf).FirstOrDefault(tree => tree.IsComplete) ?? TreeOf(roots.FirstOrDefault());
        IsIntact = HasChecksum || own.IsComplete;
        _roots = [.. roots.OrderByDescending(root => root == Tree.Root)];

        // Users without their roles, or the setting without the users, would lock every client out.
        _rootWithAuth = new(() => Array.Find(_roots, root => AuthBuckets.All(bucket => root.Read(bucket) is not null)));

        KeyTree TreeOf(RootPage? root) => new(Scan, root, roots);
    }

    public Stream File { get; }

    public PageScan Scan { get; }

    public KeyTree Tree { get; }

    /// <summary>Whether the file is a verified snapshot.</summary>
    public bool HasChecksum { get; }

    /// <summary>Whether a meta page leads to a complete tree of the keys, and no other page has a newer revision.</summary>
    public bool IsIntact { get; }

    public long Revision => HasChecksum ? Tree.Revision : Math.Max(Scan.HighestRevision, Tree.CompactRevision);

    /// <summary>Empty if the member list is lost.</summary>
    public IReadOnlyList<EtcdSnapshotMember> Members => SnapshotContent.Decode("members", Read("members") ?? []).Members;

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

        if (_rootWithAuth.Value is not { } root)
        {
            yield return "etcd's users and roles are lost, if it had any. Authentication is disabled in the salvaged backup.";
        }
        else if ((!IsIntact || root != Tree.Root) && root.Read("authUsers") is [_, ..])
        {
            yield return "etcd's users and roles may lack their last changes.";
        }
    }

    /// <param name="leases">The leases of the keys that were written.</param>
    public void WriteOtherBuckets(BoltWriter writer, IEnumerable<long> leases)
    {
        foreach (string bucket in (string[])["cluster", "members", "members_removed"])
        {
            Write(bucket, Read(bucket) ?? []);
        }

        foreach (string bucket in AuthBuckets)
        {
            Write(bucket, _rootWithAuth.Value?.Read(bucket) ?? []);
        }

        // Only the last version of each key is written, so no client may read or watch an earlier revision.
        byte[] revision = EtcdEntry.WriteRevision(Revision, 0);
        Write("meta", [("finishedCompactRev"u8.ToArray(), revision), ("scheduledCompactRev"u8.ToArray(), revision), .. Read("meta") ?? []]);
        Write("lease", [.. Read("lease") ?? [], .. leases.Select(id => (KeyOf(id), Scan.Leases[id]))]);
        Write("alarm", []);

        void Write(string bucket, List<(byte[] Key, byte[] Value)> records)
        {
            foreach ((byte[] key, byte[] value) in records.DistinctBy(Name).OrderBy(Name, StringComparer.Ordinal))
            {
                writer.Add(key, value);
            }

            writer.EndBucket(bucket);
        }

        static string Name((byte[] Key, byte[] Value) record) => Encoding.Latin1.GetString(record.Key);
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
