using System.Collections.Concurrent;
using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Uninstall;

/// <summary>What was found on the hosts before their members are uninstalled.</summary>
/// <param name="Hosts">The state of each member whose host could be inspected.</param>
/// <param name="LeftOut">The hosts that could not be inspected, or that failed a safety check.</param>
internal sealed record UninstallState(IReadOnlyList<RemovableHost> Hosts, IReadOnlyList<Failure> LeftOut)
{
    /// <summary>The quorum decision for stopping the members; null if none of them is running.</summary>
    public EtcdQuorumDecision? Effect { get; init; }

    /// <summary>True if running members will be stopped while the rest of the cluster stays in service.</summary>
    public bool MustKeepQuorum { get; init; }

    /// <summary>Whether the topology or the staging folder still has anything of the cluster.</summary>
    public bool IsRemembered { get; init; }

    /// <summary>The addresses of the API servers that lose their etcd.</summary>
    public IReadOnlyList<string> ApiServers { get; init; } = [];

    public EtcdMember[] Running => [.. Hosts.Where(host => host.Etcd.IsRunning).Select(host => host.Member)];

    /// <summary>Empty if none of the members is running.</summary>
    public string EffectText => Effect is null ? "" : UninstallRequest.Describe(Effect);
}

/// <summary>
/// Uninstalls etcd members from their hosts. The members' files are renamed, not deleted. The other class in this folder,
/// <see cref="MemberRemover"/>, does the work on one host.
/// </summary>
internal sealed class UninstallProcedure(ClusterContext context, UninstallRequest request) : Procedure<UninstallState>(context)
{
    /// <summary>Whether to prepare the topology and the staging folder for a new cluster. No host may have etcd or its data.</summary>
    public bool ForgetsIdentity { get; init; }

    /// <summary>The operator's confirmation that a cluster in use may end; null if there is none.</summary>
    public string? ClusterName { get; init; }

    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(UninstallState state)
    {
        RemovableHost[] present = [.. state.Hosts.Where(host => MemberRemover.IsPresent(Topology, host))];
        RemovableHost[] empty = [.. present.Where(host => Context.Guard?.MembersWithoutData.Contains(host.Member) == true)];
        string effect = state.Effect is null ? "" : $" ({state.EffectText})";
        string clients = state.ApiServers.Count == 0 ? "" : $", including the API servers at {string.Join(", ", state.ApiServers)}";
        bool leavesNothing = request.EndsCluster && state.LeftOut.Count == 0 && !state.MustKeepQuorum;
        Afterword = leavesNothing && !ForgetsIdentity ? NewClusterSteps : null;
        return new($"Uninstall members of {Topology}. Files are renamed, not deleted{effect}",
        [
            new Phase("check-quorum", "Transfer etcd leadership, and verify that the remaining members keep the quorum")
            {
                Verify = token => QuorumGuard.WaitUntilSafeToStopAsync(state.Running, token),
            }.When(state.MustKeepQuorum),

            // The uninstall removes the backup timers, and a later restore needs the schedule to install them again.
            new Phase("record-backup-schedule", "Save the hosts' backup schedule in the topology")
            {
                Pending = Change.OnWorkstation("update the topology"),
                Apply = async token
                    => Topology = await new BackupSchedule(Context).AdoptAsync(Topology, present.Select(h => h.Member), token),
            }.When(Topology.BackupSchedule is null && present.Any(MemberRemover.HasBackupTimer)),
            Remove(
                "remove-empty-members", "First remove the members that have no data, so that they cannot bootstrap an empty cluster",
                empty),
            Remove("remove-members", "Remove the members", [.. present.Except(empty)]),
            new Phase("forget-identity", "Prepare the topology and the staging folder for a new, empty cluster")
            {
                Pending = Change.OnWorkstation(
                    $"move the old CA, certificates and snapshots from {Context.StagingPath} to a folder next to it",
                    $"remove clusterId ({Topology.ClusterId ?? "none"}), clusterUid and initialClusterToken from the topology"),
                Apply = ForgetIdentityAsync,
            }.When(ForgetsIdentity && state.IsRemembered),
        ])
        {
            LeftOut = state.LeftOut,
            DataLoss = "none. The data directories are renamed.",
            Downtime = state.MustKeepQuorum ? null : $"the uninstalled members no longer serve clients{clients}.",
            Lock = state.MustKeepQuorum ? null : token => Context.LockReachableAsync([.. present.Select(host => host.Member)], token),
        };

        Phase Remove(string id, string description, RemovableHost[] hosts) => new(id, description)
        {
            Pending = [.. hosts.SelectMany(ChangesOf)],
            Apply = token => RemoveAsync(hosts, state.EffectText, token),
        };
    }

    protected override async Task<UninstallState> ObserveAsync(CancellationToken cancellationToken)
    {
        if (ClusterName is not null && ClusterName != Topology.ToString())
        {
            throw new EtcdClusterException(EtcdError.ClusterNameMismatch, ClusterName, Topology) { Subject = Topology };
        }

        ConcurrentDictionary<EtcdMember, RemovableHost> found = new();
        ConcurrentQueue<Failure> leftOut = [];
        await Context.With(Context.Events with { HostFailed = (member, error) => leftOut.Enqueue(new(error, member)) }).ForEachHostAsync(
            request.Targets, async (member, token) => found[member] = await InspectAsync(member, token), cancellationToken);
        var state = new UninstallState([.. request.Targets.Where(found.ContainsKey).Select(member => found[member])], [.. leftOut])
        {
            IsRemembered = Topology.ClusterId is not null || !PendingToken.IsIn(Topology)
                || new StagingFolder(Context.StagingPath).HasCertificates,
        };
        if (ForgetsIdentity)
        {
            RequireUninstalled(state);
        }

        // This changes nothing on hosts that have nothing to uninstall, and reports them as Unchanged.
        await RemoveAsync([.. state.Hosts.Where(host => !MemberRemover.IsPresent(Topology, host))], "", cancellationToken);
        if (state.Running.Length == 0)
        {
            return state;
        }

        ClusterView view = await QuorumGuard.ObserveAsync(state.Running, cancellationToken);
        IReadOnlyList<string> apiServers =
            request.MustKeepQuorum(view) ? [] : await LiveApiServers.ReadAsync(Context, view, cancellationToken);
        if (apiServers.Count > 0 && ClusterName is null)
        {
            throw new EtcdClusterException(EtcdError.ClusterInUse, Topology, string.Join(", ", apiServers)) { Subject = Topology };
        }

        return state with
        {
            ApiServers = apiServers,
            Effect = QuorumRule.Decide(new Disruption(EtcdQuorumAction.Stop, state.Running), view, TimeSpan.Zero),
            MustKeepQuorum = request.MustKeepQuorum(view),
        };
    }

    private Message NewClusterSteps()
        => "To build a new, empty cluster on these hosts, run these commands. The guide's pipeline can replace the second one."
            + CommandText.NewCluster(StagedTopology.WithPrintablePath(Topology, Context.StagingPath), Context.StagingPath);

    // The operator may paste the command long after it was printed, so it must not end a cluster that has been restored or built since.
    private void RequireUninstalled(UninstallState state)
    {
        if (state.LeftOut is [var failure, ..])
        {
            throw failure.Error;
        }

        string installed = string.Join(", ", state.Hosts.Where(MemberRemover.HasEtcd).Select(host => host.Member));
        if (installed.Length > 0)
        {
            throw new EtcdClusterException(EtcdError.ParameterHasNoEffect, "ForgetIdentity", $"while etcd or its data is on {installed}")
            {
                Subject = Topology,
                Advice = "Nothing was changed. If you no longer need the cluster, first run the command without -ForgetIdentity. "
                    + "To see the state of the cluster, run:" + CommandText.Status(Topology, Context.StagingPath),
            };
        }
    }

    private Task ForgetIdentityAsync(CancellationToken cancellationToken)
    {
        string stamp = Context.Clock.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        string kept = $"{new StagingFolder(Context.StagingPath).Path}.{stamp}";
        Topology = TopologyRecorder.ForgetIdentity(Topology, Context.StagingPath, kept);
        if (Directory.Exists(kept))
        {
            Context.Events.Notice($"The old cluster's topology, certificates and private keys are now in {kept}.");
        }

        return Task.CompletedTask;
    }

    private EtcdPhaseChange[] ChangesOf(RemovableHost host)
    {
        RemovalPaths paths = RemovalPaths.Of(Topology, host.Member);
        return
        [
            // A crash-looping etcd may have been between restarts when the host was inspected, so the manifest counts too.
            .. Change.On(host.Etcd.MayRun ? [host.Member] : [], "stop etcd"),
            .. Change.On(
                host.Member,
                $"move aside the manifest, kubeadmcfg.yaml, the certificates in {paths.Certificates} and the data in {paths.Data}",
                $"move aside {string.Join(" and ", paths.Kubelet)}, and restart the kubelet"),
            .. Change.On(MemberRemover.HasBackupTimer(host) ? [host.Member] : [], "remove the backup timer; existing backups are kept"),
        ];
    }

    private async Task<RemovableHost> InspectAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        Context.Events.Progress(member, "Inspecting");
        HostSession session = await Context.Hosts.OpenAsync(member, cancellationToken);
        RemovableHost host = await MemberRemover.InspectAsync(session, Topology, member, cancellationToken);
        if (NextStartRule.ForRemoval(session.HostName, Topology, member, host.Etcd) is { } refusal)
        {
            throw refusal;
        }

        return host;
    }

    private Task RemoveAsync(RemovableHost[] hosts, string effect, CancellationToken cancellationToken) => Context.OnHostsAsync(
        hosts.Select(host => host.Member),
        async (member, session, token) =>
        {
            EtcdMemberRemoval removal = await MemberRemover.RemoveAsync(
                session, Topology, hosts.First(host => host.Member == member), Context.Settings.StopTimeout, Context.Log, token);
            Context.Events.Detail(removal with { StagingPath = Context.StagingPath, QuorumEffect = removal.WasRunning ? effect : "" });
        },
        cancellationToken);
}
