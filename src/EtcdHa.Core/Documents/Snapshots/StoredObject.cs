using Mvccpb;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>A Kubernetes object as a snapshot or the running cluster stores it. Its value may be a secret.</summary>
internal sealed class StoredObject(ObjectKey key, KeyValue entry)
{
    private readonly Lazy<ObjectContent?> _content = new(() => ObjectContent.Read(key.ResourceType, entry.Value));

    public ObjectKey Key => key;

    public KeyValue Entry => entry;

    /// <summary>Null if the value is encrypted, or cannot be read for another reason.</summary>
    public ObjectContent? Content => _content.Value;

    /// <summary>Null if the value is not encrypted.</summary>
    public EncryptionKey? Encryption => EncryptionKey.Of(entry.Value.Span);

    /// <summary>The create revision of the snapshot's object that a restore has written to this key; null if none is recorded.</summary>
    public long? RestoredFrom { get; init; }

    public ObjectIdentity Identity => new(Content?.Uid, entry.CreateRevision, Fnv1a.Hash(entry.Value.Span));

    /// <summary>Checks whether this object in the cluster is the one from a snapshot, even if it has changed since.</summary>
    public bool Is(ObjectIdentity saved)
    {
        if (saved.Uid is not null && Content is not null)
        {
            return saved.Uid == Content.Uid;
        }

        // A key keeps its create revision until it is deleted.
        bool hasSameOrigin = saved.CreateRevision == entry.CreateRevision || saved.CreateRevision == RestoredFrom;
        return hasSameOrigin || saved.ValueHash == Identity.ValueHash;
    }

    public override string ToString() => key.ToString();
}

/// <summary>What distinguishes an object from a later one with the same name.</summary>
/// <param name="Uid">Null if the value is encrypted.</param>
internal readonly record struct ObjectIdentity(string? Uid, long CreateRevision, ulong ValueHash);
