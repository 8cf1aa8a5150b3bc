using System.Text;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>The version of a key that a salvage writes.</summary>
internal abstract record KeptVersion(long Revision, int SubRevision, long Lease)
{
    /// <summary>The length of the message in bytes.</summary>
    public abstract int Length { get; }

    /// <summary>Returns the mvccpb.KeyValue message. It is valid until the next read of its file.</summary>
    public abstract ReadOnlySpan<byte> ReadMessage();
}

/// <summary>A version in the database whose value is not known to be damaged.</summary>
internal sealed record StoredVersion(FoundVersion Found, FilePart Message, long Lease)
    : KeptVersion(Found.Revision, Found.SubRevision, Lease)
{
    /// <summary>Null if the value is sound.</summary>
    public SalvageNote? Doubt { get; init; }

    public override int Length => Message.Length;

    public override ReadOnlySpan<byte> ReadMessage() => Message.Read();
}

/// <summary>A version that is built from the write-ahead log.</summary>
internal sealed record LoggedVersion(string Key, long Revision, int SubRevision, KeyContent Content, FilePart Value)
    : KeptVersion(Revision, SubRevision, Content.Lease)
{
    public override int Length => ReadMessage().Length;

    /// <summary>Returns null for a deletion, and for a write that has kept a value that is lost.</summary>
    public static LoggedVersion? Of(string key, KeyState state, int subRevision = 0)
        => state.Content is { Value: { } value } content ? new(key, state.Modified.Revision.Likely, subRevision, content, value) : null;

    public override ReadOnlySpan<byte> ReadMessage() => new KeyValue
    {
        Key = ByteString.CopyFrom(Key, Encoding.Latin1),
        CreateRevision = Math.Clamp(Content.Created.Revision.Likely, 1, Revision),
        ModRevision = Revision,
        Version = Math.Max(Content.Version, 1),
        Value = ByteString.CopyFrom(Value.Read()),
        Lease = Lease,
    }.ToByteArray();
}
