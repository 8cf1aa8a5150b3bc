using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>The facts in the order in which they arrive, so that a caller can start its own queries before all are read.</summary>
/// <param name="Inspected">The staging folder and the hosts.</param>
/// <param name="Health">Ends when the members have answered their first health check, or have failed to.</param>
/// <param name="Queried">Also etcd's view of the cluster.</param>
/// <param name="Complete">All requested parts.</param>
internal sealed record FactStages(
    Task<Inspection[]> Inspections, Task<ClusterFacts> Inspected, Task Health, Task<ClusterFacts> Queried, Task<ClusterFacts> Complete);

/// <summary>
/// Collects the <see cref="ClusterFacts"/> for the guards, the restore and the status. Changes nothing. A member or a host that does not
/// answer is a fact, not an error.
/// </summary>
internal sealed class FactCollector(
    EtcdTopology topology, string stagingPath, ClusterHosts hosts, IEtcdClusterClient etcd, CollectorOptions options, TimeProvider clock)
{
    private readonly HostReader _hosts = new(topology, hosts, etcd, options.Limits, clock);
    private readonly EtcdReader _etcd = new(topology, hosts, etcd, options.Limits);

    /// <param name="resolved">Becomes <see cref="ClusterFacts.Topology"/>. It may know more than the topology of the queries.</param>
    /// <param name="members">The members whose hosts are inspected.</param>
    /// <param name="cancellationToken">Ends the waiting. What has not arrived by then has failed.</param>
    public FactStages Begin(EtcdTopology resolved, IReadOnlyList<EtcdMember> members, FactParts parts, CancellationToken cancellationToken)
    {
        bool inspects = parts.HasFlag(FactParts.Hosts);
        Task<Inspection[]> inspections = _hosts.InspectAsync(inspects ? members : [], parts, options, cancellationToken);
        Task<ClusterFacts> inspected = AddStagingFolderAsync();
        Task<IReadOnlyList<EtcdEndpointHealth>> health = _etcd.CheckHealthAsync(inspected, parts, cancellationToken);
        Task<ClusterFacts> queried = AddViewAsync(inspected, health, parts, cancellationToken);
        return new(inspections, inspected, health, queried, CompleteAsync());

        async Task<ClusterFacts> AddStagingFolderAsync()
        {
            Inspection[] found = await inspections;
            StagedFacts staged = StagingReader.Read(topology, stagingPath, options.Renamed);
            return WithHosts(new(resolved, staged, [], clock.GetUtcNow()) { AreHostsSkipped = !inspects }, found);
        }

        async Task<ClusterFacts> CompleteAsync()
        {
            ClusterFacts facts = await AddDetailsAsync(await queried, parts, cancellationToken);
            return await AddPastAsync(facts, cancellationToken);
        }
    }

    /// <summary>Like <see cref="Begin"/>, for a caller that needs all facts.</summary>
    public async Task<ClusterFacts> ReadAsync(
        EtcdTopology resolved, IReadOnlyList<EtcdMember> members, FactParts parts, CancellationToken cancellationToken)
    {
        ClusterFacts facts = await Begin(resolved, members, parts, cancellationToken).Complete;
        cancellationToken.ThrowIfCancellationRequested();
        return facts;
    }

    /// <summary>Queries etcd again, and keeps what is known about the hosts and the staging folder.</summary>
    public async Task<ClusterFacts> RequeryAsync(ClusterFacts known, FactParts parts, CancellationToken cancellationToken)
    {
        Task<ClusterFacts> kept = Task.FromResult(new ClusterFacts(known.Topology, known.Staged, known.Hosts, clock.GetUtcNow())
        {
            HostErrors = known.HostErrors,
            HasCommittedData = known.HasCommittedData,
            UnlistedMembers = known.UnlistedMembers,
        });
        ClusterFacts facts = await AddViewAsync(kept, _etcd.CheckHealthAsync(kept, parts, cancellationToken), parts, cancellationToken);
        facts = await AddDetailsAsync(facts, parts, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return facts;
    }

    /// <summary>Inspects all hosts again, and keeps what is known about etcd and the staging folder.</summary>
    public async Task<(ClusterFacts Facts, Inspection[] Inspections)> ReinspectAsync(
        ClusterFacts known, FactParts parts, CancellationToken cancellationToken)
    {
        Inspection[] found = await _hosts.InspectAsync(topology.Members, parts, options, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return (WithHosts(known, found), found);
    }

    /// <summary>Reads the database of every host that has one, also if its member is healthy.</summary>
    public async Task<ClusterFacts> AddDatabasesAsync(ClusterFacts facts, CancellationToken cancellationToken)
        => facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(host => ReadDatabaseAsync(host, cancellationToken))) };

    /// <inheritdoc cref="EtcdReader.CountKeysAsync"/>
    public Task<Fact<IReadOnlyDictionary<string, ServedData>>> CountKeysAsync(ClusterFacts facts, CancellationToken cancellationToken)
        => _etcd.CountKeysAsync(facts, cancellationToken);

    private async Task<HostFacts> ReadDatabaseAsync(HostFacts host, CancellationToken cancellationToken)
        => host.Data.HasMember ? await _hosts.WithDatabaseAsync(host, cancellationToken) : host;

    private ClusterFacts WithHosts(ClusterFacts facts, Inspection[] found) => facts with
    {
        Hosts = [.. found.Select(one => one.Host).OfType<HostFacts>()],
        HostErrors = found.Where(one => one.Error is not null)
            .ToDictionary(one => one.Member.Name, one => FactLimits.Describe(one.Error!, options.Limits.Host)),
    };

    private async Task<ClusterFacts> AddViewAsync(
        Task<ClusterFacts> inspecting, Task<IReadOnlyList<EtcdEndpointHealth>> checking, FactParts parts,
        CancellationToken cancellationToken)
    {
        await Task.WhenAll(inspecting, checking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ClusterFacts facts = await inspecting;
        try
        {
            return facts.With(await ViewOfAsync(facts, await checking, parts, cancellationToken));
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            var unknown = ClusterView.NotQueried(facts.Topology, FactLimits.Describe(e, options.Limits.Cutoff));
            return facts.With(unknown) with { EtcdFailure = e as EtcdHaException };
        }
    }

    // The second check begins after the inspections, because they compete with etcd for the host's processors.
    private async Task<ClusterView> ViewOfAsync(
        ClusterFacts facts, IReadOnlyList<EtcdEndpointHealth> rows, FactParts parts, CancellationToken cancellationToken)
    {
        if (options.CheckSlowAgain is { } checkAgain && rows.Any(row => row.IsSlow))
        {
            rows = await checkAgain(rows, cancellationToken);
        }

        var observer = new ClusterObserver(facts.Topology, etcd, hosts, clock);
        ClusterView view = await observer.ViewOfAsync(rows, facts.Hosts.ToDictionary(h => h.Member.Name, h => h.Etcd), cancellationToken);
        bool waitsLonger = view.IsTooSlow && options.CheckSlowAgain is null && parts.HasFlag(FactParts.Quorum);
        return waitsLonger ? await observer.ObservePatientlyAsync([], cancellationToken) : view;
    }

    private async Task<ClusterFacts> AddDetailsAsync(ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        facts = await AddPartsAsync(facts, parts, cancellationToken);
        facts = await AddRemovedMembersAsync(facts, cancellationToken);
        return await AddUidKeysAsync(facts, parts, cancellationToken);
    }

    // These parts do not depend on each other, so their waits overlap.
    private async Task<ClusterFacts> AddPartsAsync(ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        Task<Fact<IReadOnlyDictionary<string, UnreachableState>>> probing = _etcd.ProbeUnreachableAsync(facts, parts, cancellationToken);
        Task<Fact<IReadOnlyList<EtcdDataComparison>>> comparing =
            _etcd.CompareAsync(facts, parts, options.ComparesVersions, cancellationToken);
        Task<Fact<KubernetesUse>> kubernetes = _etcd.ReadKubernetesAsync(facts, parts, cancellationToken);

        // A quorum confirms a guessed member list only if it has data.
        Task<Fact<IReadOnlyDictionary<string, ServedData>>> counting = facts is { Topology.MemberListGuessed: true, HasQuorum: true }
            ? _etcd.CountKeysAsync(facts, cancellationToken)
            : Task.FromResult(facts.Served);
        IReadOnlyList<HostFacts> explained = parts.HasFlag(FactParts.Faults)
            ? await Task.WhenAll(facts.Hosts.Select(host => _hosts.ExplainAsync(facts, host, cancellationToken)))
            : facts.Hosts;
        return facts with
        {
            Hosts = explained,
            Comparison = await comparing,
            Kubernetes = await kubernetes,
            Served = await counting,
            UnreachableStates = await probing,
        };
    }

    // Only the database shows which members the cluster has removed.
    private async Task<ClusterFacts> AddRemovedMembersAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        bool isNeeded = facts.ListVerdict.InDoubt.Count > 0 || facts.Membership.Absent.Any(other => other.Content == HostContent.OwnData);
        if (!isNeeded || facts.View.Endpoint is not { } endpoint || facts.HostOf(endpoint) is not { } serving)
        {
            return facts;
        }

        HostFacts read = await _hosts.WithStoredMembersAsync(serving, cancellationToken);
        return facts with { Hosts = [.. facts.Hosts.Select(host => host.Member == serving.Member ? read : host)] };
    }

    // The keys also show whether the member list is outdated. Their revisions must be read after all other revisions.
    private async Task<ClusterFacts> AddUidKeysAsync(ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        bool isNeeded = parts.HasFlag(FactParts.UidKeys) || FreshnessRule.MemberDifferences(facts).Any();
        return isNeeded ? facts with { UidKeys = await _etcd.ReadUidKeysAsync(facts, cancellationToken) } : facts;
    }

    // Adds what the hosts' files show about the cluster's past: whether it ever had a quorum, and which members it had.
    private async Task<ClusterFacts> AddPastAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        if (!facts.IsBootstrapped)
        {
            Task<bool> reading = _hosts.HasCommittedDataAsync(facts, cancellationToken);
            facts = facts with { HasCommittedData = await FactLimits.OrAsync(reading, _ => true) };
        }

        if (facts.RunningClusterId is null || facts.ListVerdict.Is(MemberListDoubt.Outdated))
        {
            Task<IReadOnlyList<string>> searching = _etcd.FindUnlistedMembersAsync(facts, cancellationToken);
            facts = facts with { UnlistedMembers = await FactLimits.TryAsync(searching, options.Limits.Cutoff) };
        }

        return facts;
    }
}
