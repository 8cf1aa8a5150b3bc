using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Rule a: no acknowledged write is lost. Rule b: revisions never decrease, and all members serve the same data.</summary>
internal sealed class DataRules(Clients clients)
{
    // For each host, a revision up to which its data is known to contain all writes.
    private readonly Dictionary<LabHost, long> _held = [];
    private readonly HashSet<Write> _destroyed = [];
    private readonly HashSet<Write> _givenUpByRestore = [];

    public long RevisionHeldBy(LabHost host) => _held.GetValueOrDefault(host);

    /// <summary>A fault has destroyed copies of the data. etcd may now lose the writes that some remaining voter does not have.</summary>
    public void CopiesDestroyed(IReadOnlyList<LabHost> hosts, Observation before)
    {
        if (hosts.Intersect(before.Voters).Any())
        {
            long safe = before.Voters.Except(hosts).Select(RevisionHeldBy).Where(revision => revision > 0).DefaultIfEmpty().Min();
            _destroyed.UnionWith(clients.Acknowledged.Where(write => write.Revision > safe));
        }

        hosts.ToList().ForEach(host => _held.Remove(host));
    }

    /// <summary>A restore announces that it loses the old cluster's writes after the revision of its source.</summary>
    public void RestoreStarted(long revision, Observation before)
    {
        HashSet<ulong> oldClusters = [.. before.Acknowledged.Select(write => write.ClusterId)];
        _givenUpByRestore.UnionWith(clients.Acknowledged.Where(write => write.Revision > revision && oldClusters.Contains(write.ClusterId)));
    }

    public void Check(Observation now)
    {
        Write? newest = now.Acknowledged.MaxBy(write => write.Revision);
        foreach (HostFacts host in now.Serving)
        {
            ServedData data = host.Data!;
            Write[] lost = [.. now.Acknowledged.Where(write => data.Keys.GetValueOrDefault(write.Key) != write.Revision && IsRequired(write, data))];
            ViolationException.ThrowIf(lost.Length > 0, "a", $"{host.Host} lacks {lost.Length} acknowledged writes, first {lost.FirstOrDefault()}");
            ViolationException.ThrowIf(data.Revision < newest?.Revision, "b", $"{host.Host} serves revision {data.Revision} after {newest}");
            HostFacts first = now.Serving.First();
            ViolationException.ThrowIf(!AreEqual(first.Data!, data), "b", $"{first.Host} and {host.Host} serve different data");
            _held[host.Host] = newest?.Revision ?? 0;
        }

        ViolationException.ThrowIf(clients.RevisionDecrease is not null, "b", $"the revision decreased: {clients.RevisionDecrease}");
        now.Hosts.Values.Where(host => !host.HasData).ToList().ForEach(host => _held.Remove(host.Host));
    }

    // The clients keep writing, so two members are compared up to the lower of their revisions.
    private static bool AreEqual(ServedData a, ServedData b)
    {
        long common = Math.Min(a.Revision, b.Revision);
        return a.ClusterId == b.ClusterId && a.Keys.Where(k => k.Value <= common).ToHashSet().SetEquals(b.Keys.Where(k => k.Value <= common));
    }

    private bool IsRequired(Write write, ServedData data)
        => !_destroyed.Contains(write) && !(_givenUpByRestore.Contains(write) && write.ClusterId != data.ClusterId);
}
