namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>
/// Finds an empty start in the write-ahead log. etcd has then lost its objects, and the API server has created some of them again.
/// </summary>
/// <param name="permanentKeys">An API server asks to create these only if it finds them missing.</param>
internal sealed class RepeatedCreations(PageScan scan, WriteLog log, IReadOnlyCollection<string> permanentKeys)
{
    // One creation could follow the failed update of an object that was deleted just before the log begins, or come from "helm install".
    private const int MinKeys = 3;

    /// <summary>Returns the index of the first such creation in the last Raft term that has several; null if no term has.</summary>
    public long? FindIndex()
    {
        IEnumerable<LoggedRequest> creations = log.Parts.Where(part => !part.MayBeForged).SelectMany(FindInPart);
        return creations.GroupBy(request => request.Term).LastOrDefault(HasSeveralKeys)?.First().Index;
    }

    private static bool HasSeveralKeys(IEnumerable<LoggedRequest> creations)
        => creations.SelectMany(request => request.Writes).DistinctBy(write => write.Keys).Count() >= MinKeys;

    private IEnumerable<LoggedRequest> FindInPart(LogPart part)
    {
        Dictionary<string, long> existsSinceTerm = new(StringComparer.Ordinal);
        HashSet<string> mayBeGone = new(StringComparer.Ordinal);
        HashSet<(string Key, uint Checksum)> values = [];
        int objectWrites = 0;
        foreach (LoggedRequest request in part.Requests)
        {
            foreach (LoggedWrite write in request.Writes)
            {
                // Any key may be gone after the deletion of a range. Kubernetes sends none.
                if (!write.Keys.IsSingleKey)
                {
                    yield break;
                }

                // The log does not name the keys that expire with a lease.
                string key = write.Keys.Key;
                if (write is not LoggedPut { Lease: 0 } put)
                {
                    existsSinceTerm.Remove(key);
                    mayBeGone.Add(key);
                    continue;
                }

                // etcd loses its objects only when it starts, which begins a term.
                bool existedBeforeStart = existsSinceTerm.TryGetValue(key, out long term) && term < request.Term;
                bool isCreation = request.IsOptimisticWrite && put.Expected == 0;
                bool isNewValue = values.Add((key, put.Checksum));
                bool isLateDefault = permanentKeys.Contains(key) && !mayBeGone.Contains(key) && objectWrites > EmptyStart.MaxEarlyWrites;
                if (isCreation && (isLateDefault || (existedBeforeStart && isNewValue && HasSucceeded(put))))
                {
                    yield return request;
                }

                // A creation fails only if its key exists, and an API server updates only what it has read.
                bool isUpdate = put.Expected > 0 && !mayBeGone.Contains(key);
                if (isUpdate || (isCreation && !log.MayHaveRefused(request)))
                {
                    existsSinceTerm.TryAdd(key, request.Term);
                }

                if (key.StartsWith(EmptyStart.Registry, StringComparison.Ordinal))
                {
                    objectWrites++;
                }
            }
        }
    }

    private bool HasSucceeded(LoggedPut creation) => (scan.Versions.GetValueOrDefault(creation.Keys.Key) ?? [])
        .Where(version => version.Revision == version.CreateRevision)
        .Any(version => LogAnchors.FingerprintOf(scan, version) == LogAnchors.FingerprintOf(creation));
}
