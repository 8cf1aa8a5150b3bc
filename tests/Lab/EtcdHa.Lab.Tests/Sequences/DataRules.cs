using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>
/// Rule a: no acknowledged write is lost. Rule b: revisions never decrease, and all members serve the same data. docs/safety.md lists
/// every exception in this class.
/// </summary>
internal sealed class DataRules(Clients clients)
{
    // For each host, a revision up to which its data is known to contain all writes.
    private readonly Dictionary<LabHost, long> _held = [];
    private readonly HashSet<Write> _destroyed = [];
    private readonly HashSet<Write> _givenUpByRestore = [];

    // The cluster that may have started empty, and the number of writes before that; null if there is none.
    private (ulong ClusterId, int Writes)? _emptied;

    /// <summary>Whether faults may have started an empty cluster that has not been restored yet.</summary>
    public bool MayBeEmptied => _emptied is not null;

    /// <summary>Whether faults may have made a running cluster lose writes.</summary>
    public bool MayHaveLostWrites => MayBeEmptied || _destroyed.Count > 0;

    public long RevisionHeldBy(LabHost host) => _held.GetValueOrDefault(host);

    public void EmptyBootstrapIsPossible(Observation before)
        => _emptied ??= (before.Acknowledged[^1].ClusterId, before.Acknowledged.Count);

    /// <summary>
    /// A fault has destroyed copies of the data. A member that keeps its manifest may rejoin, although it has forgotten its log.
    /// </summary>
    public void CopiesDestroyed(IReadOnlyList<LabHost> hosts, bool mayRejoin, Observation before)
    {
        LabHost[] remaining = [.. before.Voters.Except(hosts).Where(host => before[host].HasData)];
        bool hasLostMajority = remaining.Length <= before.Voters.Length / 2;
        bool mayElectStaleMember = mayRejoin && remaining.Any(host => before[host].Data is null);
        bool hasHitVoter = hosts.Intersect(before.Voters).Any();
        if (mayRejoin && hasHitVoter && (hasLostMajority || mayElectStaleMember))
        {
            // Without any remaining member, the next restore decides what is lost.
            long safe = remaining.Select(RevisionHeldBy).Where(revision => revision > 0).DefaultIfEmpty(long.MaxValue).Min();
            _destroyed.UnionWith(clients.Acknowledged.Where(write => write.Revision > safe));
        }

        foreach (LabHost host in hosts)
        {
            _held.Remove(host);
        }
    }

    /// <summary>A restore may lose the old cluster's writes after a revision.</summary>
    public void RestoreStarted(long revision, Observation before)
    {
        HashSet<ulong> oldClusters = [.. before.Acknowledged.Select(write => write.ClusterId)];
        _givenUpByRestore.UnionWith(
            clients.Acknowledged.Where(write => write.Revision > revision && oldClusters.Contains(write.ClusterId)));
    }

    public void Check(Observation now)
    {
        if (_emptied is var (clusterId, writes))
        {
            _destroyed.UnionWith(clients.Acknowledged.Skip(writes).Where(write => write.ClusterId == clusterId));
            clients.RevisionDecrease = null;
        }

        // While an empty cluster may run under the same ID, its members and the members with the old data can both answer.
        HostFacts[] serving = [.. now.Serving.Where(host => host.Data!.ClusterId != _emptied?.ClusterId || !now.IsEmptied)];
        Write? newest = now.Acknowledged.Where(write => !_destroyed.Contains(write)).MaxBy(write => write.Revision);
        foreach (HostFacts host in serving)
        {
            ServedData data = host.Data!;
            ViolationException.ThrowIf(data.Keys.ContainsKey(Rehearsal.Key), "g", $"{host.Host} serves the data of a rehearsal");
            Write[] lost =
                [.. now.Acknowledged.Where(write => data.Keys.GetValueOrDefault(write.Key) != write.Revision && IsRequired(write, data))];
            ViolationException.ThrowIf(
                lost.Length > 0, "a", $"{host.Host} lacks {lost.Length} acknowledged writes, first {lost.FirstOrDefault()}");
            ViolationException.ThrowIf(
                data.Revision < newest?.Revision, "b", $"{host.Host} serves revision {data.Revision} after {newest}");
            ViolationException.ThrowIf(!AreEqual(serving[0].Data!, data), "b", $"{serving[0].Host} and {host.Host} serve different data");
            _held[host.Host] = newest?.Revision ?? 0;
        }

        ViolationException.ThrowIf(clients.RevisionDecrease is not null, "b", $"the revision decreased: {clients.RevisionDecrease}");
        foreach (HostFacts host in now.Hosts.Values.Where(host => !host.HasData || now.IsEmpty(host)))
        {
            _held.Remove(host.Host);
        }

        if (!now.IsEmptied && now.Voters.All(host => now[host].Data is not null))
        {
            _emptied = null;
        }
    }

    // The clients keep writing, so two members are compared up to the lower of their revisions.
    private static bool AreEqual(ServedData a, ServedData b)
    {
        long common = Math.Min(a.Revision, b.Revision);
        return a.ClusterId == b.ClusterId
            && a.Keys.Where(k => k.Value <= common).ToHashSet().SetEquals(b.Keys.Where(k => k.Value <= common));
    }

    private bool IsRequired(Write write, ServedData data)
        => !_destroyed.Contains(write) && !(_givenUpByRestore.Contains(write) && write.ClusterId != data.ClusterId);
}
