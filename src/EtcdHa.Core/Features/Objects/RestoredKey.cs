using System.Globalization;
using EtcdHa.Core.Documents.Snapshots;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// A key that says which object of a snapshot was restored. Once an API server has encrypted a value again, nothing else shows that. It is
/// written in the same transaction as the object, so it does not apply to a later object with the same name.
/// </summary>
internal static class RestoredKey
{
    public static ByteString Of(ObjectKey key) => ByteString.CopyFromUtf8("/etcdha/restored" + key.Text);

    public static PutRequest Put(StoredObject saved) => new()
    {
        Key = Of(saved.Key),
        Value = ByteString.CopyFromUtf8(saved.Entry.CreateRevision.ToString(CultureInfo.InvariantCulture)),
    };

    /// <summary>Returns <see cref="StoredObject.RestoredFrom"/>.</summary>
    public static long? Read(KeyValue? restoredKey, KeyValue present)
    {
        bool applies = restoredKey?.ModRevision == present.CreateRevision;
        return applies && long.TryParse(restoredKey!.Value.Span, CultureInfo.InvariantCulture, out long revision) ? revision : null;
    }
}
