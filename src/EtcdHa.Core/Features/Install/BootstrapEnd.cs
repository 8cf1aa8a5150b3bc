using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Ends a first installation, once every member is installed and healthy: records the cluster's UID, and sets
/// <c>initial-cluster-state=existing</c> in the hosts' manifests. Until then, the hosts have a record of the unfinished installation.
/// </summary>
internal sealed class BootstrapEnd(ClusterContext context, PlanRequest request)
{
    /// <summary>Receives the topology with the cluster's ID and UID.</summary>
    public Action<EtcdTopology> TopologyRecorded { get; init; } = _ => { };

    public bool HasFinished { get; private set; }

    public bool IsFirstInstallation
        => context.Topology.ClusterId is null || Hosts.Any(host => host.Recorded(OperationKind.Installation) is not null);

    private EtcdMember[] Restarting => IsDue && !KeepsFlag ? [.. context.Topology.Members.Where(MayBootstrap)] : [];

    private bool IsDue => IsFirstInstallation && context.Topology.Members.All(member => IsTarget(member) || IsInstalled(member));

    private bool KeepsFlag => context.Topology.KeepBootstrap && !request.Settings.DisableBootstrap;

    // Empty in the preview of a step of the guide, which contacts no host.
    private IEnumerable<HostFacts> Hosts => context.Guard?.Facts.OwnHosts ?? [];

    /// <param name="isConfirmed">Whether the operator confirms the plan. If not, a cluster that has clients is not restarted.</param>
    public Phase After(Installer installer, bool isConfirmed)
    {
        Phase phase = KeepsFlag
            ? new("record-uid", "Wait until etcd is healthy, and record the cluster's UID")
            : new("disable-bootstrap", "Keep the members from starting an empty cluster if they ever lose their data");
        phase = phase with
        {
            Pending =
            [
                .. Change.OnCluster("record the cluster's UID when all members are healthy"),
                .. Change.On(Restarting, "set initial-cluster-state=existing in the manifest, and restart etcd"),
            ],
            Apply = token => RunAsync(installer, isConfirmed, token),
        };
        return phase.When(IsDue && installer.Planned is not { CompletePlan: null });
    }

    /// <summary>Checks whether the cluster is known to have clients. The restarts check that again.</summary>
    public async Task<bool> HasClientsAsync(CancellationToken cancellationToken)
    {
        if (Restarting.Length == 0 || context.Guard?.Facts.RunningClusterId is null)
        {
            return false;
        }

        EtcdMember[] running = [.. Hosts.Where(host => host.Etcd.IsRunning).Select(host => host.Member)];
        IReadOnlyDictionary<EtcdMember, UidKey> keys =
            await UidKey.ReadAllAsync(context.Etcd, context.Topology, running, context.Events.Verbose, cancellationToken);
        return keys.Values.Any(ShowsClients);
    }

    // The UID key is the only write of EtcdHa.
    private static bool ShowsClients(UidKey key) => key.Revision > KnownRevision.Empty + (key.Uid is null ? 0 : 1);

    private bool IsTarget(EtcdMember member) => request.Members.Any(target => target.Name == member.Name);

    private bool IsInstalled(EtcdMember member) => EtcdOf(member)?.Manifest is not null;

    private bool MayBootstrap(EtcdMember member) => EtcdOf(member)?.NextStart?[InitialClusterState.Flag] != InitialClusterState.Existing;

    private HostEtcd? EtcdOf(EtcdMember member) => Hosts.FirstOrDefault(host => host.Member.Name == member.Name)?.Etcd;

    private async Task RunAsync(Installer installer, bool isConfirmed, CancellationToken cancellationToken)
    {
        if (installer.HasFailedHost)
        {
            return;
        }

        // The record must exist before the topology has an ID, or the next run would not resume.
        PlanningResult planned = installer.Planned!;
        ClusterContext cluster = context.With(installer.Topology);
        if (!installer.HasRecordedInstallation && Hosts.All(host => host.Recorded(OperationKind.Installation) is null))
        {
            await new OperationRecord(OperationKind.Installation).BeginAsync(context.Hosts, cancellationToken);
        }

        if (await InstallCheck.AwaitNewClusterAsync(cluster, planned, cancellationToken) is not { } topology)
        {
            return;
        }

        TopologyRecorded(topology);
        cluster = cluster.With(topology);
        await cluster.NewQuorumGuard().LockAsync(topology.Members, cancellationToken);
        await ClusterRecorder.UpdateAsync(cluster, cancellationToken);
        UidKey key = await cluster.Etcd.CallAsync(topology, topology.Members[0], UidKey.Read(needsQuorum: true), cancellationToken);
        if (key.Uid is null && topology.ClusterUid is not null)
        {
            throw new EtcdClusterException(EtcdError.ClusterUidUnavailable, topology, "it was not written") { Subject = topology };
        }

        await DisableAsync(cluster, ShowsClients(key), isConfirmed, cancellationToken);
        await OperationRecord.EndAsync(context.Hosts, OperationKind.Installation, cancellationToken);
        HasFinished = true;
    }

    private async Task DisableAsync(ClusterContext cluster, bool hasClients, bool isConfirmed, CancellationToken cancellationToken)
    {
        EtcdMember[] candidates = Restarting;
        string[] manifests = await Task.WhenAll(candidates.Select(member => ReadManifestAsync(member, cancellationToken)));
        Dictionary<string, KeptManifest> kept = candidates.Zip(manifests).Where(found => IsPending(found.Second))
            .ToDictionary(found => found.First.Name, found => new KeptManifest(found.Second, ManifestChange.Bootstrap));
        EtcdMember[] members = [.. candidates.Where(member => kept.ContainsKey(member.Name))];
        if (members.Length == 0)
        {
            return;
        }

        if (hasClients && !isConfirmed)
        {
            const string Restarts = "restart the members to turn bootstrapping off, although clients have begun to use the cluster";
            throw new EtcdClusterException(EtcdError.PlanChanged, cluster.Topology, Restarts) { Subject = cluster.Topology };
        }

        // Without clients, the cluster need not be stable between the restarts, and a cluster of one or two may lose its quorum.
        ClusterContext restarting = hasClients ? cluster : cluster with
        {
            Settings = cluster.Settings with { StabilityPeriod = TimeSpan.Zero, MayLoseQuorum = cluster.Topology.Members.Count < 3 },
            Events = cluster.Events with { Warning = text => cluster.Events.Verbose($"{text}") },
        };
        var failures = new HostFailures(restarting.Events);
        QuorumGuard guard = restarting.NewQuorumGuard();

        // Members that restart together would wait for each other in InitialCorruptCheck, which takes longer than one after another.
        await restarting.With(failures.Events).RollAsync(guard, members, RestartAsync, cancellationToken);
        failures.ThrowIfAny();

        static bool IsPending(string manifest)
            => EtcdPod.Parse(manifest)!.Settings.GetValueOrDefault(InitialClusterState.Flag) != InitialClusterState.Existing;

        async Task RestartAsync(EtcdMember member, CancellationToken token)
        {
            cluster.Events.Progress(member, "Disabling bootstrapping");
            HostSession session = await cluster.Hosts.OpenAsync(member, token);
            MemberTarget target = (request with { Topology = cluster.Topology, Kept = kept }).Target(member, session);
            var tools = new ChangeTools(restarting.Log, new QuorumGuardHook(guard, session, target));
            await StaticPodInstaller.InstallAsync(session, target, expected: null, EtcdManifestGenerator.Native, tools, token);
        }
    }

    private async Task<string> ReadManifestAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        string? text = await session.QueryAsync(HostEtcd.ManifestQuery, cancellationToken);
        if (text is null || EtcdPod.Parse(text) is null)
        {
            throw MemberRestart.NotInstalled(session, member);
        }

        return text;
    }
}
