namespace EtcdHa.Core.Documents.Snapshots;

/// <param name="modRevision">The revision at which the key was last written.</param>
internal delegate void KeyVisitor(ReadOnlySpan<byte> key, long modRevision);

/// <summary>Visits all keys of a snapshot or a member, in any order. Each call must visit the same keys.</summary>
internal delegate Task KeyReader(KeyVisitor visit, CancellationToken cancellationToken);

/// <summary>Finds the keys that differ between two copies of the data, by their mod revisions. It reads no values.</summary>
internal static class KeyComparison
{
    /// <param name="before">The key's mod revision in the earlier copy; null if the key was created since.</param>
    /// <param name="after">The key's mod revision in the later copy; null if the key was deleted since.</param>
    public delegate void DifferenceVisitor(ReadOnlySpan<byte> key, long? before, long? after);

    /// <remarks>Only a hash of each key is kept, about 30 bytes for each. The earlier copy is read again for the deleted keys.</remarks>
    public static async Task CompareAsync(KeyReader earlier, KeyReader later, DifferenceVisitor visit, CancellationToken cancellationToken)
    {
        Dictionary<ulong, long> unseen = [];
        await earlier((key, revision) => unseen[Fnv1a.Hash(key)] = revision, cancellationToken);
        await later(VisitLater, cancellationToken);
        if (unseen.Count > 0)
        {
            await earlier(VisitEarlier, cancellationToken);
        }

        void VisitLater(ReadOnlySpan<byte> key, long revision)
        {
            long? before = unseen.Remove(Fnv1a.Hash(key), out long found) ? found : null;
            if (before != revision)
            {
                visit(key, before, revision);
            }
        }

        void VisitEarlier(ReadOnlySpan<byte> key, long revision)
        {
            if (unseen.ContainsKey(Fnv1a.Hash(key)))
            {
                visit(key, revision, null);
            }
        }
    }
}
