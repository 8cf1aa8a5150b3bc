using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Checks all reachable hosts, not only the targets, against the <see cref="SafetyRules"/>, and checks again when they are locked. It also
/// keeps the command from connecting again to a host of another cluster.
/// </summary>
internal sealed class ClusterGuard(
    EtcdTopology topology, string stagingPath, ChangeRequest request, ClusterHosts hosts, IEtcdClusterClient etcd, int throttleLimit,
    TimeProvider clock) : IHostGuard
{
    // The hosts can change during a confirmation prompt, so an older inspection is repeated when they are locked.
    private static readonly TimeSpan InspectionMaxAge = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan RestartPause = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, EtcdHostException> _foreign = new(StringComparer.Ordinal);
    private readonly FactCollector _collector = new(topology, stagingPath, hosts, etcd, OptionsFor(request, throttleLimit), clock);

    private long _inspectedAt;
    private bool _hasLocked;

    public ChangeRequest Request => request;

    /// <inheritdoc cref="BackupProtectionRule.KeepsTimers"/>
    public bool KeepsBackupTimers => BackupProtectionRule.KeepsTimers(Facts, request);

    public ClusterFacts Facts { get => field ?? throw new InvalidOperationException("The cluster guard has not run."); private set; }

    /// <summary>The operator's topology. If the cluster exists, a missing cluster ID or UID is filled in from the hosts.</summary>
    public EtcdTopology Topology
    {
        get
        {
            if (topology.ClusterUid is not null || !Facts.IsBootstrapped)
            {
                return topology;
            }

            PlacedCertificate? ca = Facts.Members.Select(h => h.Ca).Append(Facts.Staged.Ca).FirstOrDefault(file => file is not null);
            string id = Facts.ClusterId!;
            return topology with { ClusterId = id, ClusterUid = Facts.Identity.Uid ?? ClusterUid.Derive(id, ca?.Document?.Sha256) };
        }
    }

    /// <summary>Whether the cluster is running and will keep running, and a member's host has no record of its UID and revision.</summary>
    public bool LacksRecords => Facts.MemberList is not null
        && request.Operation is not (ClusterOperation.Auxiliary or ClusterOperation.UninstallCluster or ClusterOperation.Restore)
        && !Facts.Members.All(HasRecord);

    /// <summary>The members whose hosts have no etcd data of this cluster.</summary>
    public IReadOnlyList<EtcdMember> MembersWithoutData => [.. Facts.Roles.WithoutData.Select(h => h.Member)];

    /// <summary>Inspects the cluster and throws if one of the <see cref="SafetyRules"/> forbids the command. Changes nothing.</summary>
    /// <exception cref="EtcdClusterException"><c>BootstrapRefused</c>, <c>LocalStateStale</c>, <c>MinorVersionChange</c>,
    /// <c>OperationUnfinished</c>, <c>RestoreUnfinished</c>.</exception>
    /// <exception cref="EtcdHostException"><c>HostBelongsToOtherCluster</c>, <c>HostIdentityMismatch</c>,
    /// <c>MemberDataMissing</c>.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        await CheckAsync(topology.Members, cancellationToken);
        hosts.Guard = this;
    }

    /// <summary>Reads what the operation's own preconditions need, and throws the operation's refusal. Changes nothing.</summary>
    public async Task RequireAllowedAsync(bool mayLoseQuorum, CancellationToken cancellationToken)
    {
        if (request.Needs != FactParts.None)
        {
            await RequeryAsync(request.Needs, cancellationToken);

            // A host whose first login failed must still be locked and inspected if it answers later.
            hosts.Forget();
        }

        if ((request with { MayLoseQuorum = mayLoseQuorum }).Refusal(Facts) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Checks that a member's new host does not belong to another cluster.</summary>
    /// <exception cref="EtcdHostException"><c>HostBelongsToOtherCluster</c>.</exception>
    public async Task CheckNewHostAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        EtcdHostException? refusal;
        try
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            HostFacts host = await session.QueryAsync(HostFacts.Query(topology, member), cancellationToken);
            refusal = HostIdentityRule.ForeignHostRefusal(Facts, host);
        }
        catch (EtcdHaException e)
        {
            hosts.Remember(member, e);
            refusal = RefusalOf(hosts.NameOf(member));
        }

        if (refusal is not null)
        {
            throw refusal;
        }
    }

    /// <summary>
    /// Finishes what an earlier command may have left undone: records a missing identity in the topology, and removes the working files
    /// of a finished restore. Must not be called with -WhatIf.
    /// </summary>
    public async Task FinishBookkeepingAsync(HostRun run, CancellationToken cancellationToken)
    {
        if (IsIdentityConfirmed() && TopologyRecorder.LacksIdentity(topology))
        {
            TopologyRecorder.RecordIdentity(topology, stagingPath, Topology.ClusterId!, Topology.ClusterUid!, run.Log.Warning);
        }

        // The topology has a colleague's settings, so a later edit of them is the operator's own.
        if (FreshnessRule.RecordedSettings(Facts) is { } settings && FreshnessRule.UnseenSettings(Facts).Count == 0)
        {
            ClusterRecorder.StageIfWritable(() => SeenSettings.Write(new(stagingPath), settings));
        }

        if (request.Operation is not (ClusterOperation.Restore or ClusterOperation.Auxiliary))
        {
            foreach (HostFacts host in UnfinishedRule.WithFinishedRestore(Facts))
            {
                HostSession session = await hosts.OpenAsync(host.Member, cancellationToken);
                session.Begin(run);
                await RestoreRecord.RemoveFolderAsync(session, topology, cancellationToken);
                await session.ReleaseLockAsync();
            }
        }
    }

    public EtcdHostException? RefusalOf(string hostName) => _foreign.GetValueOrDefault(hostName);

    public async Task LockedAsync(CancellationToken cancellationToken)
    {
        bool isFirstLock = !_hasLocked;
        _hasLocked = true;
        EtcdMember[] connected = [.. topology.Members.Where(hosts.IsConnected)];
        bool isCurrent = clock.GetElapsedTime(_inspectedAt) < InspectionMaxAge && connected.All(m => Facts.Hosts.Any(h => h.Member == m));

        // An operation with preconditions of its own is planned from these facts, so they must be from after the lock.
        if (isFirstLock && (!isCurrent || request.Needs != FactParts.None))
        {
            await CheckAsync(connected, cancellationToken);
        }
    }

    private static CollectorOptions OptionsFor(ChangeRequest request, int throttleLimit) => new(throttleLimit)
    {
        NeedsHost = request.NeedsHost,
        ComparesVersions = true,
        Renamed = (request as ChangeMemberRequest)?.Member,
    };

    // What a minority of the hosts says is a claim, and a member's name alone does not show that its host is ours.
    private bool IsIdentityConfirmed()
    {
        bool isRecognizable = Facts.Staged.Topology is not null || topology.ClusterId is not null || EtcdIds.AreUnique(topology);
        if (!Facts.IsBootstrapped || !isRecognizable)
        {
            return false;
        }

        // A recorded UID needs no witness: a host with another UID is no member.
        EtcdTopology found = Topology;
        return Facts.Members.Count(host => topology.ClusterUid is not null || UidOf(host) == found.ClusterUid) >= Facts.Majority;

        string UidOf(HostFacts host) => host.Identity.Uid ?? ClusterUid.Derive(found.ClusterId!, host.Ca?.Document?.Sha256);
    }

    private bool MayStartOnLostData() => request.StartsMembers && request.Targets.Any(member => LostDataRule.IsDownWithData(Facts, member));

    // The query itself can be the first to show a quorum beside a member that is down.
    private async Task RequeryAsync(FactParts parts, CancellationToken cancellationToken)
    {
        bool readsLostData = MayStartOnLostData();
        Facts = await _collector.RequeryAsync(Facts, readsLostData ? parts | LostDataRule.Parts : parts, cancellationToken);
        if (!readsLostData && MayStartOnLostData())
        {
            Facts = await _collector.RequeryAsync(Facts, parts | LostDataRule.Parts, cancellationToken);
        }
    }

    private bool HasRecord(HostFacts host)
        => host.Records.Any(r => r.ClusterId == host.ClusterId && r.Uid == Facts.Identity.Uid && r.Revision > 0 && !r.Timeline.IsOpen);

    private async Task<bool> IsAnyRestartingAsync(CancellationToken cancellationToken)
    {
        bool rollsMembers = request.Operation is ClusterOperation.Install or ClusterOperation.Upgrade or ClusterOperation.RotateCa;
        if (!rollsMembers || Facts.RunningClusterId is null)
        {
            return false;
        }

        foreach (HostFacts host in Facts.Members.Where(host => !Facts.IsHealthy(host.Member)))
        {
            if (host.Etcd is { IsKubeletRunning: true, Manifest: not null, NextStart: not null })
            {
                HostSession session = await hosts.OpenAsync(host.Member, cancellationToken);
                if (await session.QueryAsync(KubeletDelay.IsStartingQuery, cancellationToken))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private async Task CheckAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        EtcdTopology resolved = request.Operation == ClusterOperation.Restore
            ? TopologyResolver.ResolveForRestoreGuard(topology, stagingPath)
            : TopologyResolver.ResolveLeniently(topology, stagingPath);
        FactParts parts = request.PartsFor(topology);
        Facts = await _collector.ReadAsync(resolved, members, parts, cancellationToken);

        // An interrupted command can leave a member between its old and its new pod. The next run must not take it for a failed one.
        Poll poll = new(clock, RestartTimeout, RestartPause);
        while (await IsAnyRestartingAsync(cancellationToken) && await poll.NextAsync(cancellationToken))
        {
            Facts = await _collector.ReadAsync(resolved, members, parts, cancellationToken);
        }

        // A new cluster can reach its first quorum during the inspection. Its members would then appear to have lost their data.
        bool mayHaveJustFormed = Facts.Topology.ClusterId is null && Facts.IsBootstrapped && Facts.Roles.WithoutData.Any();
        if (mayHaveJustFormed && SafetyRules.Refusal(Facts, request) is not null)
        {
            Facts = await _collector.ReadAsync(resolved, members, parts, cancellationToken);
        }

        if (MayStartOnLostData())
        {
            await RequeryAsync(FactParts.None, cancellationToken);
        }

        _inspectedAt = clock.GetTimestamp();
        if (SafetyRules.Refusal(Facts, request) is { } refusal)
        {
            throw refusal;
        }

        foreach (HostFacts host in Facts.Hosts)
        {
            if (HostIdentityRule.ForeignHostRefusal(Facts, host) is { } foreign)
            {
                _foreign[host.HostName] = foreign;
                await hosts.CloseAsync(host.Member);
            }
        }
    }
}
