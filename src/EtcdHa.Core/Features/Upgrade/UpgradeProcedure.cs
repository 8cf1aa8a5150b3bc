using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>
/// The operator's options for an upgrade. A request with neither an etcd version nor a Kubernetes version means that an unfinished upgrade
/// should be rolled back.
/// </summary>
internal sealed record UpgradeRequest(string? EtcdVersion, string? KubernetesVersion, EtcdPlanSettings Install)
{
    /// <summary>Whether to leave one member on its current etcd version, so that the upgrade can still be rolled back.</summary>
    public bool HoldLast { get; init; }

    /// <summary>Whether to allow a downgrade to the previous etcd minor version.</summary>
    public bool MayDowngrade { get; init; }
}

/// <summary>The observed state of the cluster, from which an upgrade is planned.</summary>
/// <param name="Held">The member that stays on its current etcd version because of -HoldLast; null if none does.</param>
/// <param name="FirstPlan">An upgrade can install several etcd versions in turn. This is the plan that installs the first of those
/// versions. Null if the plan cannot be computed yet, because etcd's downgrade mode must first be enabled or cancelled.</param>
internal sealed record UpgradeState(ClusterUpgrade Upgrade, ClusterView View, EtcdMember? Held, EtcdPlan? FirstPlan)
{
    /// <summary>Whether the cluster has the desired etcd version and no interrupted upgrade has left unfinished work.</summary>
    public bool IsUpToDate { get; init; }

    /// <summary>The members' current manifests. The upgrade changes only what the new versions need.</summary>
    public required IReadOnlyDictionary<string, KeptManifest> Manifests { get; init; }

    public bool IsHeldAt(EtcdTopology hop) => Held is not null && hop == Upgrade.Last;

    public EtcdMember[] MembersOf(EtcdTopology hop) => [.. hop.Members.Where(m => !IsHeldAt(hop) || m.Name != Held!.Name)];
}

/// <summary>
/// Upgrades or downgrades etcd, or rolls back an unfinished upgrade. The members are updated one at a time. If the change passes through
/// several etcd versions, all members get each version in turn.
/// </summary>
internal sealed class UpgradeProcedure(ClusterContext context, UpgradeRequest request) : Procedure<UpgradeState>(context)
{
    private EtcdMember? _held;

    protected override ProcedurePlan Plan(UpgradeState state)
    {
        if (state.IsUpToDate)
        {
            return new($"{Topology} is up to date", []);
        }

        ClusterUpgrade upgrade = state.Upgrade;
        string finish = $"Update-EtcdCluster -EtcdVersion {ClusterUpgrade.VersionOf(upgrade.Last)}"
            + (request.KubernetesVersion is null ? "" : $" -KubernetesVersion {upgrade.Hops[^1].KubernetesVersion}")
            + (request.MayDowngrade ? " -Downgrade" : "");
        Phase[] change =
        [
            new("record-upgrade", "Record on the hosts that an upgrade is in progress, so that other commands can detect it")
            {
                Pending = Change.On(Topology.Members, "record the unfinished upgrade"),
                Apply = token => RecordAsync(upgrade, finish, token),
            },
            new Phase("cancel-downgrade", "Cancel etcd's downgrade")
            {
                Pending = Change.OnCluster("cancel the downgrade"),
                Apply = token => SetDowngradeAsync(null, token),
            }.When(upgrade.CancelsDowngrade),
            .. upgrade.Hops.TakeWhile((_, i) => i == 0 || !state.IsHeldAt(upgrade.Hops[i - 1])).SelectMany(hop => PhasesOf(state, hop)),
        ];
        string held = state.Held is null ? "" : $"; {state.Held} keeps its version";
        return new($"Change the members of {Topology} {upgrade.Description}{held}",
        [
            new("pull-images", "Pull the images on every host, and verify that their digests match")
            {
                Preconditions = [token => CompareDataAsync(state.View, token), _ => RequireOnlyEtcdChanges(state.FirstPlan)],
                Pending = Change.On(Topology.Members, [.. upgrade.Hops.Select(hop => $"pull {EtcdImage.For(hop)}").Distinct()]),
                Apply = token => upgrade.PullAsync(Context, token),
            },
            InstallPhase.Preflight(Context, Install(state, upgrade.Hops[0]), anyData: false).When(state.FirstPlan is not { IsEmpty: true }),

            // When an upgrade step fails, check whether all members run the same etcd version. If they do, the upgrade was refused or
            // rolled back and there is nothing to resume, so delete the "upgrade in progress" record from the hosts.
            .. change.Select(phase => phase with { OnFailure = EndRecordIfOneVersionAsync }),
            new("finish", "Compare the members' data, if all members run the same etcd version")
            {
                Pending = Change.On(Topology.Members, "delete the unfinished-upgrade record, if all members run the same etcd version"),
                Apply = token => FinishAsync(state, token),
            },
        ]);
    }

    /// <summary>Inspects the cluster, and determines the steps of the upgrade.</summary>
    /// <exception cref="EtcdClusterException"><c>UpgradeRefused</c>, <c>UpgradeRollbackUnavailable</c>.</exception>
    protected override async Task<UpgradeState> ObserveAsync(CancellationToken cancellationToken)
    {
        (ClusterView view, EtcdTopology desired) = await ObserveDesiredAsync(cancellationToken);
        ClusterUpgrade upgrade = UpgradeOf(view);
        var poll = new Poll(Context.Clock, Context.Settings.HealthTimeout, TimeSpan.FromSeconds(1));
        while (upgrade.Starting is { } starting && !poll.IsExpired)
        {
            Context.Events.Progress(starting, "Waiting for the member to become healthy");
            await poll.PauseAsync(cancellationToken);
            upgrade = UpgradeOf(view = await ObserveClusterAsync(cancellationToken));
        }

        Require(await upgrade.CheckAsync(Context.Hosts, Context.Etcd, cancellationToken));

        // Choose the member that -HoldLast leaves on its old etcd version. Prefer the leader, because this avoids a leadership transfer.
        // Once a member has been chosen, keep that choice even if the leader changes, because the operator confirms a plan that names this
        // member.
        IReadOnlyList<EtcdMember> old = request.HoldLast ? ClusterUpgrade.MembersOnOtherVersion(view, upgrade.Last) : [];
        _held = old.Contains(_held) ? _held : old.MaxBy(m => view.Find(m)!.IsLeader);
        ManifestChange change = request.KubernetesVersion is null ? ManifestChange.EtcdVersion : ManifestChange.KubernetesVersion;
        var state = new UpgradeState(upgrade, view, _held, null)
        {
            Manifests = KeptManifests.ForUpgrade(Context, view.Hosts, upgrade.Hops, change),
        };
        EtcdTopology first = upgrade.Hops[0];
        if (upgrade.CancelsDowngrade || upgrade.DowngradesDataBefore(first))
        {
            return state;
        }

        EtcdPlan? plan = (await new ClusterPlanner(Context).PlanAsync(Install(state, first), cancellationToken)).Plan;
        return state with
        {
            FirstPlan = plan,
            IsUpToDate = plan is { IsEmpty: true } && upgrade.Hops.Count == 1 && _held is null && !Context.Staging.IsDowngrading
                && (first.ImageTag, first.KubernetesVersion) == (Topology.ImageTag, Topology.KubernetesVersion)
                && await OperationRecord.FindAsync(Context.Hosts, Topology.Members, OperationKind.Upgrade, cancellationToken) is [],
        };

        ClusterUpgrade UpgradeOf(ClusterView now) => new(now, desired, Context.StagingPath) { MayDowngrade = request.MayDowngrade };
    }

    private Phase[] PhasesOf(UpgradeState state, EtcdTopology hop)
    {
        ClusterUpgrade upgrade = state.Upgrade;
        Version version = ClusterUpgrade.VersionOf(hop)!;

        // Name this upgrade step after the etcd version that it installs. If an earlier step already installs the same etcd version, use
        // the Kubernetes version as the name instead, because this step then only adapts the manifest to that Kubernetes version.
        string name = upgrade.Hops.First(h => ClusterUpgrade.VersionOf(h) == version) == hop ? $"{version}" : hop.KubernetesVersion;
        EtcdPlan? known = hop == upgrade.Hops[0] ? state.FirstPlan : null;
        EtcdMember[] restarted =
            [.. state.MembersOf(hop).Where(m => known?.Steps.Any(s => s.Member?.Name == m.Name && s.RestartsEtcd) != false)];
        return
        [
            SafetySnapshot.Phase($"snapshot/{name}", Context, token => SafetySnapshot.SaveAsync(Context, null, token))
                .When(restarted.Length > 0),
            new Phase("enable-downgrade", $"Enable the downgrade, so that etcd converts its data for version {version.ToString(2)}")
            {
                Pending = Change.OnCluster($"enable the downgrade to {version.ToString(2)}"),
                Apply = token => SetDowngradeAsync(version, token),
            }.When(upgrade.DowngradesDataBefore(hop)),
            new($"restart-members/{name}", $"Restart one member at a time with etcd {version}, the leader last{RollbackNotice(state, hop)}")
            {
                Pending =
                [
                    .. Change.OnWorkstation("update the topology"),
                    .. Change.On(
                        state.MembersOf(hop), $"write {MemberSteps.KubeadmConfigPath} and the backup timer, unless they are up to date"),
                    .. Change.On(restarted, $"write {MemberSteps.ManifestPath} with {EtcdImage.For(hop)}, and restart etcd"),
                ],
                Apply = token => UpgradeToAsync(state, hop, token),
            },
        ];
    }

    // If an upgrade step moves all members to a newer etcd minor version, returns a warning that Update-EtcdCluster -Undo cannot roll the
    // step back. Otherwise, returns an empty string.
    private static string RollbackNotice(UpgradeState state, EtcdTopology hop)
        => !state.IsHeldAt(hop) && state.Upgrade.RaisesMinor(hop)
            ? ". After the last member, Update-EtcdCluster -Undo can NO LONGER ROLL BACK"
            : "";

    private PlanRequest Install(UpgradeState state, EtcdTopology hop)
        => new(hop, state.MembersOf(hop), Context.StagingPath, request.Install) { Kept = state.Manifests };

    private Task<ClusterView> ObserveClusterAsync(CancellationToken cancellationToken)
        => Context.ObserveAsync(Context.Topology.Members, cancellationToken);

    private async Task<(ClusterView View, EtcdTopology Desired)> ObserveDesiredAsync(CancellationToken cancellationToken)
    {
        if ((request.EtcdVersion ?? request.KubernetesVersion) is not null)
        {
            EtcdTopology desired = UpgradePath.Desired(Topology, request.EtcdVersion, request.KubernetesVersion);
            return (await ObserveClusterAsync(cancellationToken), desired);
        }

        // Connect to every host, because deciding whether the upgrade can be rolled back requires the state of every member.
        await Task.WhenAll(Topology.Members.Select(m => Context.Hosts.OpenAsync(m, cancellationToken)));
        ClusterView view = await ObserveClusterAsync(cancellationToken);
        return ClusterUpgrade.RollbackTarget(view, Context.Staging.IsDowngrading) is { } before ? (view, before)
            : throw new EtcdClusterException(EtcdError.UpgradeRollbackUnavailable, Topology, ClusterUpgrade.Versions(view))
            {
                Subject = view.Quorum,
            };
    }

    private void Require(IReadOnlyList<EtcdUpgradeCheck> checks)
    {
        foreach (EtcdUpgradeCheck check in checks.Where(c => c.Severity == EtcdCheckSeverity.Warning))
        {
            Context.Events.Warning($"{check.Finding.TrimEnd('.')}. {check.Remedy}");
        }

        if (checks.Where(c => c.Severity == EtcdCheckSeverity.Error).ToArray() is { Length: > 0 } errors)
        {
            string findings = string.Join("; ", errors.Select(e => e.Finding.TrimEnd('.')));
            string remedies = string.Join(" ", errors.Select(e => e.Remedy));
            throw new EtcdClusterException(EtcdError.UpgradeRefused, Topology, findings, remedies) { Subject = errors };
        }
    }

    // Throws if an upgrade's plan would change anything on the hosts other than the etcd manifest, kubeadmcfg.yaml and the backup timer.
    // The operator has confirmed only a version change.
    private Task RequireOnlyEtcdChanges(EtcdPlan? plan)
    {
        string others = string.Join("; ", (plan?.Steps ?? []).Where(s => s.HostName is not null
            && s.Component is not (EtcdComponent.StaticPod or EtcdComponent.BackupTimer)
            && !s.Target.EndsWith("/kubeadmcfg.yaml", StringComparison.Ordinal)));
        if (others.Length > 0)
        {
            const string Remedy = "If the topology lacks settings that the cluster was built with, such as caKeyHost or kubelet, add them. "
                + "If the hosts should be changed, run Install-EtcdCluster first. It shows the changes and asks for confirmation.";
            string finding = $"besides the etcd version, the topology requires other changes on the hosts: {others}";
            throw new EtcdClusterException(EtcdError.UpgradeRefused, plan!.Topology, finding, Remedy) { Subject = plan };
        }

        return plan is null ? Task.CompletedTask : InstallProcedure.RequireQuorum(plan, Context.Settings);
    }

    private Task CompareDataAsync(ClusterView view, CancellationToken cancellationToken)
        => DataComparison.CheckOfOneVersionAsync(Context.Etcd, view, Context.Events.Warning, cancellationToken);

    private Task RecordAsync(ClusterUpgrade upgrade, string finishCommand, CancellationToken cancellationToken)
    {
        // Record in the staging folder whether this version change is a downgrade. Update-EtcdCluster -Undo needs the direction to choose
        // the version to return to, and etcd does not store the direction.
        Context.Staging.IsDowngrading = upgrade.IsDowngradeDirection(Context.Staging.IsDowngrading);
        return OperationRecord.BeginAsync(Context.Hosts, OperationKind.Upgrade, finishCommand, cancellationToken);
    }

    private async Task EndRecordIfOneVersionAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdQuorumMember> members = (await ObserveClusterAsync(cancellationToken)).Quorum.Members;
        if (members.Select(m => m.Health?.Version).Distinct().ToArray() is [not null]
            && members.All(m => m.Health!.DowngradeTarget is null))
        {
            await OperationRecord.EndAsync(Context.Hosts, OperationKind.Upgrade, cancellationToken);
        }
    }

    private async Task SetDowngradeAsync(Version? target, CancellationToken cancellationToken)
    {
        await ClusterDowngrade.SetAsync(Context.Etcd, Context.Topology, target, Context.Clock, cancellationToken);
        if (target is not null)
        {
            Context.Events.Warning(
                $"The etcd cluster version is now {target.ToString(2)}. Until the last member is downgraded, you can cancel the downgrade "
                + "with Update-EtcdCluster -Undo.");
        }
    }

    private async Task UpgradeToAsync(UpgradeState state, EtcdTopology hop, CancellationToken cancellationToken)
    {
        (ClusterUpgrade upgrade, bool isHeld) = (state.Upgrade, state.IsHeldAt(hop));
        bool isDone;
        try
        {
            isDone = await InstallAsync(state, hop, cancellationToken);
        }
        catch (EtcdHaException e) when (upgrade.DowngradesDataBefore(hop)
            && e.Id is EtcdError.UpgradeRefused or EtcdError.PlanBreaksQuorum)
        {
            // The downgrade was refused before any member was changed. This command had already enabled etcd's downgrade mode, so disable
            // the downgrade mode again.
            await SetDowngradeAsync(null, cancellationToken);
            Context.Events.Warning("The etcd downgrade was cancelled.");
            throw;
        }

        if (isDone && !isHeld && !await ClusterUpgrade.WaitForClusterVersionAsync(Context.Etcd, hop, Context.Clock, cancellationToken))
        {
            Context.Events.Warning(
                $"All members run the etcd image {hop.ImageTag}, but the cluster version that etcd reports does not match that image yet. "
                + "Run Get-EtcdCluster for details.");
            isDone = hop == upgrade.Hops[^1];
        }

        if (!isDone)
        {
            string versions = ClusterUpgrade.Versions(await ObserveClusterAsync(cancellationToken));
            throw new EtcdClusterException(EtcdError.UpgradePaused, Context.Topology, versions) { Subject = hop };
        }

        // The etcd version change has finished, so clear the "downgrade in progress" marker in the staging folder. However, keep the marker
        // if this command has downgraded etcd's data format, or if -HoldLast has left one member on a different etcd version.
        Context.Staging.IsDowngrading &= upgrade.DowngradesData || isHeld;
    }

    // Installs one etcd version on the hosts; an upgrade can pass through several versions. Returns false if the installation failed on a
    // host. The caller does not need to report that failure, because it has already been reported.
    private async Task<bool> InstallAsync(UpgradeState state, EtcdTopology hop, CancellationToken cancellationToken)
    {
        EtcdRun? run = await InstallPhase.RunAsync(
            Context with { Topology = hop, Settings = Context.Settings with { ChecksV2Store = state.Upgrade.ChecksV2Store } },
            Install(state, hop), new() { ChecksHosts = hop != state.Upgrade.Hops[0], Check = RequireOnlyEtcdChanges }, cancellationToken);
        if (run is null)
        {
            return false;
        }

        // Record the newly installed version in the operator's topology file. Skip this if the installation's outcome is Failed, which
        // means that no host was changed.
        if (run.Outcome != EtcdRunOutcome.Failed)
        {
            CaKeyPlacement.Record(run.Topology, run.StagingPath, Context.Events.Warning);
            TopologyRecorder.RecordInFile(Context.Topology, Context.StagingPath, file => file.WithVersionOf(hop), Context.Events.Warning);
            Topology = run.Topology;
        }

        Context.Events.Detail(run);
        return run.Outcome is EtcdRunOutcome.Completed or EtcdRunOutcome.Unchanged;
    }

    private async Task FinishAsync(UpgradeState state, CancellationToken cancellationToken)
    {
        await EndRecordIfOneVersionAsync(cancellationToken);
        if (state.Held is { } held)
        {
            Context.Events.Warning(
                $"{held} keeps its version. To finish the upgrade, run the same command without -HoldLast. "
                + $"To roll back the other members, run: {CommandText.For(Context.Topology, "Update-EtcdCluster", "-Undo")}");
            return;
        }

        Context.Staging.IsDowngrading = false;
        await CompareDataAsync(await ObserveClusterAsync(cancellationToken), cancellationToken);
    }
}
