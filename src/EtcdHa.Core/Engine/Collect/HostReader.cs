using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>Runs the query for the facts of one host. A caller can add its own queries to the same round trip.</summary>
internal delegate Task<HostFacts> HostReading(
    HostSession session, EtcdMember member, HostQuery<HostFacts> query, CancellationToken cancellationToken);

/// <summary>The attempt to inspect one host. It has either the host's facts or an error.</summary>
internal sealed record Inspection(EtcdMember Member, TimeSpan Took, HostFacts? Host, Exception? Error);

/// <summary>The part of <see cref="FactCollector"/> that reads the hosts.</summary>
internal sealed class HostReader(EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient etcd, FactLimits limits, TimeProvider clock)
{
    private static readonly Failed UnreadLog = new("the host did not send etcd's log in time");

    private string DatabasePath => HostDatabase.PathOf(topology);

    public async Task<Inspection[]> InspectAsync(
        IReadOnlyList<EtcdMember> members, FactParts parts, CollectorOptions options, CancellationToken cancellationToken)
    {
        var found = new Inspection[members.Count];
        OutageWaits waits = new(topology, members, hosts, etcd, limits);
        await Parallel.ForAsync(0, members.Count, new ParallelOptions { MaxDegreeOfParallelism = options.ThrottleLimit }, async (i, _) =>
        {
            found[i] = await InspectAsync(members[i], parts, options, cancellationToken);
            if (found[i].Host is { } host && (host.ClusterId is null || host.ClusterId == topology.ClusterId))
            {
                waits.Begin(host.Member, parts, cancellationToken);
            }
        });
        await waits.EndAsync();
        return found;
    }

    /// <summary>Adds the log and the database of an unhealthy member. After a failure or a timeout, returns what it has read.</summary>
    public async Task<HostFacts> ExplainAsync(ClusterFacts facts, HostFacts host, CancellationToken cancellationToken)
    {
        if (facts.IsForeign(host.Member))
        {
            return host;
        }

        if (facts.IsUpToDate(host.Member))
        {
            // etcd refuses every read during a CORRUPT alarm, so only the database shows the UID key.
            return facts.View.IsCorrupt ? await WithUidKeyAsync(host, cancellationToken) : host;
        }

        if (host.Etcd.MayRun)
        {
            host = host with { LogErrors = await FactLimits.OrAsync(ReadLogAsync(host, cancellationToken), _ => UnreadLog) };
        }

        try
        {
            if (host.Data.DatabaseSize is not null)
            {
                host = await WithDatabaseAsync(host, cancellationToken);
            }
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return host with { Database = new Failed(FactLimits.Describe(e, limits.Cutoff)) };
        }

        // The search can read the whole database, so it comes last.
        return host.Position is null ? host : await WithUidKeyAsync(host, cancellationToken);
    }

    public async Task<HostFacts> WithDatabaseAsync(HostFacts host, CancellationToken cancellationToken)
    {
        DatabaseSummary? summary = await HostDatabase.SummaryAsync(hosts, host.Member, DatabasePath, cancellationToken);
        return host with { Database = summary is null ? new Failed($"{DatabasePath} could not be read") : summary };
    }

    /// <summary>Adds only the member list. The revision of a member that serves is read from etcd.</summary>
    public async Task<HostFacts> WithStoredMembersAsync(HostFacts host, CancellationToken cancellationToken)
    {
        Task<StoredMembers?> reading = HostDatabase.MembersAsync(hosts, host.Member, DatabasePath, cancellationToken);
        return host with { Database = host.Summary with { Members = await FactLimits.OrAsync(reading, _ => null) } };
    }

    // A data directory is no evidence of a past quorum, because etcd creates it before the first one. A revision above 1 is, and so is a
    // Raft index above the number of members. An unreadable database counts as committed data.
    public async Task<bool> HasCommittedDataAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        DataPosition?[] positions = await Task.WhenAll(facts.Members.Select(
            host => HostDatabase.PositionAsync(hosts, host.Member, DatabasePath, cancellationToken)));
        return positions.Any(p => p is null || p.Revision > 1 || p.Index > (ulong)topology.Members.Count);
    }

    private async Task<Inspection> InspectAsync(
        EtcdMember member, FactParts parts, CollectorOptions options, CancellationToken cancellationToken)
    {
        long start = clock.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(limits.Host);
        try
        {
            limit.Token.ThrowIfCancellationRequested();
            HostSession session = options.NeedsHost(member)
                ? await hosts.OpenAsync(member, limit.Token)
                : await hosts.OpenUnlessSilentAsync(member, limit.Token);
            HostFacts host = await options.ReadHost(session, member, HostFacts.Query(topology, member, parts), limit.Token);
            return new(member, clock.GetElapsedTime(start), host, Error: null);
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            if (e is EtcdHaException error && options.RemembersErrors)
            {
                hosts.Remember(member, error);
            }

            return new(member, clock.GetElapsedTime(start), Host: null, e);
        }
    }

    private async Task<Fact<string>> ReadLogAsync(HostFacts host, CancellationToken cancellationToken)
    {
        TimeSpan? maxAge = host.Etcd.HasExited ? null : EtcdLog.Recent;
        string? errors = await new UnhealthyReasons(hosts).LogAsync(topology, host.Member, cancellationToken, maxAge);
        return errors is null ? UnreadLog : errors;
    }

    private async Task<HostFacts> WithUidKeyAsync(HostFacts host, CancellationToken cancellationToken)
    {
        return host with { HasUidKey = await FactLimits.OrAsync(SearchAsync(), _ => null) };

        async Task<bool?> SearchAsync()
        {
            HostSession session = await hosts.OpenAsync(host.Member, cancellationToken);
            return await session.QueryAsync(HostDatabase.HasUidKeyQuery(topology), cancellationToken);
        }
    }
}
