using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>The operator's options for an upgrade. With neither version, an unfinished upgrade is rolled back.</summary>
internal sealed record UpgradeRequest(string? EtcdVersion, string? KubernetesVersion, EtcdPlanSettings Install)
{
    /// <summary>Whether to leave one member on its current etcd version, so that the upgrade can still be rolled back.</summary>
    public bool HoldLast { get; init; }

    /// <summary>Whether to allow a downgrade to the previous etcd minor version.</summary>
    public bool MayDowngrade { get; init; }
}

/// <summary>The observed state of the cluster, from which an upgrade is planned.</summary>
/// <param name="Skipped">The member that stays on its current etcd version because of -HoldLast; null if none does.</param>
/// <param name="FirstPlan">The plan for the first hop; null if etcd's downgrade mode must be enabled or canceled before it can be
/// made.</param>
internal sealed record UpgradeState(ClusterUpgrade Upgrade, ClusterView View, EtcdMember? Skipped, EtcdPlan? FirstPlan)
{
    /// <summary>Whether the cluster has the desired etcd version and no interrupted upgrade has left unfinished work.</summary>
    public bool IsUpToDate { get; init; }

    /// <summary>The members' current manifests. The upgrade changes only what the new versions need.</summary>
    public required IReadOnlyDictionary<string, KeptManifest> Manifests { get; init; }

    public bool SkipsMemberAt(EtcdTopology hop) => Skipped is not null && hop == Upgrade.FinalVersionHop;

    public EtcdMember[] MembersOf(EtcdTopology hop) => [.. hop.Members.Where(m => !SkipsMemberAt(hop) || m.Name != Skipped!.Name)];
}

/// <summary>
/// Upgrades or downgrades etcd one member at a time, or rolls back an unfinished upgrade. The change is split into hops: each hop is a
/// topology, such as one with an intermediate etcd version, that all members get before the next. This folder also has the upgrade path,
/// the checks before an upgrade, and etcd's downgrade mode.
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
        string? kubernetes = request.KubernetesVersion is null ? null : upgrade.Hops[^1].KubernetesVersion;
        UpgradeRecord record = new($"{ClusterUpgrade.VersionOf(upgrade.FinalVersionHop)}", kubernetes, request.MayDowngrade);
        Phase[] change =
        [
            new("record-upgrade", "Record on the hosts that an upgrade is in progress, so that other commands can detect it")
            {
                Pending = Change.On(Topology.Members, "record the unfinished upgrade"),
                Apply = token => RecordAsync(upgrade, record, token),
            },
            new Phase("cancel-downgrade", "Cancel etcd's downgrade")
            {
                Pending = Change.OnCluster("cancel the downgrade"),
                Apply = token => SetDowngradeAsync(null, token),
            }.When(upgrade.CancelsDowngrade),
            .. upgrade.Hops.TakeWhile((_, i) => i == 0 || !state.SkipsMemberAt(upgrade.Hops[i - 1]))
                .SelectMany(hop => PhasesOf(state, hop)),
        ];
        string skipped = state.Skipped is null ? "" : $"; {state.Skipped} keeps its version";
        return new($"Change the members of {Topology} {upgrade.Description}{skipped}",
        [
            new("pull-images", "Pull the images on every host, and verify that their digests match")
            {
                Preconditions =
                    [token => CompareDataAsync(state.View, token), token => Task.Run(() => RequireOnlyEtcdChanges(state.FirstPlan), token)],
                Pending = Change.On(Topology.Members, [.. upgrade.Hops.Select(hop => $"pull {EtcdImage.For(hop)}").Distinct()]),
                Apply = token => upgrade.PullAsync(Context, token),
            },

            // If all members run the same version after a failure, there is nothing to resume, so the hosts' record is deleted.
            .. change.Select(phase => phase with { OnFailure = phase.OnFailure ?? EndRecordIfOneVersionAsync }),
            new("finish", "Compare the members' data, if all members run the same etcd version")
            {
                Pending = Change.On(Topology.Members, "delete the unfinished-upgrade record, if all members run the same etcd version"),
                Apply = token => FinishAsync(state, token),
            },
        ])
        {
            Preflight = state.FirstPlan is { IsEmpty: true } && upgrade.Hops.Count == 1
                ? null
                : InstallPreflight.Of(Context, Install(state, upgrade.Hops[0]), anyData: false, pullsImage: true),
            Notes = upgrade.Hops.Any(hop => !state.SkipsMemberAt(hop) && upgrade.RaisesMinor(hop))
                ? ["Undo: after the last member runs the new minor version, Update-EtcdCluster -Undo can NO LONGER ROLL BACK."]
                : [],
            DataLoss = "none.",
            Downtime = state.FirstPlan is { } first ? PlanText.Downtime(first) : null,
        };
    }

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
            view = await ObserveClusterAsync(cancellationToken);
            upgrade = UpgradeOf(view);
        }

        IReadOnlyList<UpgradeCheck> checks = await upgrade.Checks.RunAsync(Context.Hosts, Context.Etcd, cancellationToken);
        Require([.. checks, await new UpgradeCertificates(Context).CheckAsync(upgrade.InstallsNewerEtcd, cancellationToken)]);

        // -HoldLast prefers the leader, which avoids a leadership transfer. The choice stays even if the leader changes, because the
        // operator confirms a plan that names this member.
        IReadOnlyList<EtcdMember> old = request.HoldLast ? ClusterUpgrade.MembersOnOtherVersion(view, upgrade.FinalVersionHop) : [];
        if (!old.Contains(_held))
        {
            _held = old.MaxBy(m => view.Find(m)!.IsLeader);
        }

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

        EtcdPlan? plan = (await new InstallPlanner(Context).PlanAsync(Install(state, first), cancellationToken)).CompletePlan;
        bool changesNoMember = plan is { IsEmpty: true } && upgrade.Hops.Count == 1 && _held is null;
        bool isTopologyCurrent = (first.ImageTag, first.KubernetesVersion) == (Topology.ImageTag, Topology.KubernetesVersion);
        bool mayBeUpToDate = changesNoMember && !Context.Staging.IsDowngrading && isTopologyCurrent;
        return state with
        {
            FirstPlan = plan,
            IsUpToDate = mayBeUpToDate
                && await OperationRecord.FindAsync(Context.Hosts, Topology.Members, OperationKind.Upgrade, cancellationToken) is [],
        };

        ClusterUpgrade UpgradeOf(ClusterView now) => new(now, desired, Context.StagingPath) { MayDowngrade = request.MayDowngrade };
    }

    private Phase[] PhasesOf(UpgradeState state, EtcdTopology hop)
    {
        ClusterUpgrade upgrade = state.Upgrade;
        Version version = ClusterUpgrade.VersionOf(hop)!;

        // A hop that only adapts the manifest to a Kubernetes version is named after that version.
        string name = upgrade.Hops.First(h => ClusterUpgrade.VersionOf(h) == version) == hop ? $"{version}" : hop.KubernetesVersion;
        EtcdPlan? known = hop == upgrade.Hops[0] ? state.FirstPlan : null;
        EtcdMember[] restarted =
            [.. state.MembersOf(hop).Where(m => known?.Steps.Any(s => s.Member?.Name == m.Name && s.RestartsEtcd) != false)];
        bool changesOthers = known?.Steps.Any(s => s.HostName is not null && restarted.All(m => m.Name != s.Member!.Name)) == true;
        InstallWork idle = InstallWork.Certificates | (changesOthers ? InstallWork.None : InstallWork.Starts);

        // A resumed upgrade, and a rollback, start with members on different versions.
        bool startsUpgrade = hop == upgrade.Hops[0] && ClusterUpgrade.RunsOneVersion(state.View);
        return
        [
            SafetySnapshot.Phase($"snapshot/{name}", Context, token => SafetySnapshot.SaveAsync(Context, null, token, null, startsUpgrade))
                .When(restarted.Length > 0),
            new Phase("enable-downgrade", $"Enable the downgrade, so that etcd converts its data for version {version.ToString(2)}")
            {
                Pending = Change.OnCluster($"enable the downgrade to {version.ToString(2)}"),
                Apply = token => SetDowngradeAsync(version, token),
            }.When(upgrade.DowngradesDataBefore(hop)),
            .. InstallPhases(state, hop, idle).Where(phase => phase.IsNeeded).Select(phase => phase with { Id = $"{phase.Id}/{name}" }),
        ];
    }

    private Phase[] InstallPhases(UpgradeState state, EtcdTopology hop, InstallWork idle)
    {
        bool isRefused = false;
        OperationSettings settings = Context.Settings with { ChecksV2Store = state.Upgrade.ChecksV2Store };
        var installer = new Installer(Context with { Topology = hop, Settings = settings }, () => Install(state, hop))
        {
            RequirePlan = RequireAsync,
            Idle = idle,
            Check = new() { ReportsHealth = hop == state.Upgrade.Hops[^1] || state.SkipsMemberAt(hop) },
        };
        return
        [
            .. Phase.Provisional(() => installer.Phases).Select(phase => phase with { OnFailure = token => PauseAsync(installer, token) }),
            new("update-topology", $"Record etcd {ClusterUpgrade.VersionOf(hop)} in the topology, and wait until the cluster reports it")
            {
                Pending = Change.OnWorkstation("update the topology"),
                Apply = token => CompleteAsync(state, hop, token),
            },
        ];

        async Task RequireAsync(EtcdPlan plan, CancellationToken token)
        {
            try
            {
                RequireOnlyEtcdChanges(plan);
            }
            catch (EtcdHaException)
            {
                isRefused = true;
                if (state.Upgrade.DowngradesDataBefore(hop))
                {
                    await SetDowngradeAsync(null, token);
                    Context.Events.Warning("The etcd downgrade was cancelled.");
                }

                throw;
            }
        }

        async Task PauseAsync(Installer failed, CancellationToken token)
        {
            if (failed.HasChangedHost)
            {
                Context.Events.Recommend(new FollowUp.RollBackUpgrade());
                Record(hop);
            }

            await EndRecordIfOneVersionAsync(token);
            if (!isRefused)
            {
                throw await PausedAsync(hop, token);
            }
        }
    }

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
        if (ClusterUpgrade.RollbackTarget(view, Context.Staging.IsDowngrading) is not { } before)
        {
            throw new EtcdClusterException(EtcdError.UpgradeRollbackUnavailable, Topology, ClusterUpgrade.Versions(view))
            {
                Subject = view.Quorum,
            };
        }

        return (view, before);
    }

    private void Require(IReadOnlyList<UpgradeCheck> checks)
    {
        // -WhatIf shows the other checks too, even if one of them refuses the upgrade before there is a plan.
        foreach (UpgradeCheck check in checks.Where(c => Context.Settings.IsDryRun && c.Severity < EtcdCheckSeverity.Warning))
        {
            Context.Events.Notice($"{check.Check}: {check.Finding}");
        }

        foreach (UpgradeCheck check in checks.Where(c => c.Severity == EtcdCheckSeverity.Warning))
        {
            Context.Events.Warning($"{check.Finding.TrimEnd('.')}. {check.Remedy}");
        }

        if (checks.Where(c => c.Severity == EtcdCheckSeverity.Error).ToArray() is { Length: > 0 } errors)
        {
            string findings = string.Join("; ", errors.Select(e => e.Finding.TrimEnd('.')));
            string remedies = string.Join(" ", errors.Select(e => e.Remedy));
            throw new EtcdClusterException(EtcdError.UpgradeRefused, Topology, findings, remedies) { Subject = Topology };
        }
    }

    // The operator has confirmed only a version change, so only the manifest, kubeadmcfg.yaml and the backup timer may change.
    private void RequireOnlyEtcdChanges(EtcdPlan? plan)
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

        if (plan is not null)
        {
            Installer.RequireQuorum(plan, Context.Settings);
        }
    }

    private Task CompareDataAsync(ClusterView view, CancellationToken cancellationToken)
        => DataComparison.CheckOfOneVersionAsync(Context.Etcd, view, Context.Events.Warning, cancellationToken);

    private Task RecordAsync(ClusterUpgrade upgrade, UpgradeRecord record, CancellationToken cancellationToken)
    {
        // Update-EtcdCluster -Undo needs the direction to choose the version to return to, and etcd does not store it.
        Context.Staging.IsDowngrading = upgrade.IsDowngradeDirection(Context.Staging.IsDowngrading);
        return record.BeginAsync(Context.Hosts, cancellationToken);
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

    private async Task CompleteAsync(UpgradeState state, EtcdTopology hop, CancellationToken cancellationToken)
    {
        Record(hop);
        bool isHeld = state.SkipsMemberAt(hop);
        if (!isHeld && !await ClusterUpgrade.WaitForClusterVersionAsync(Context.Etcd, hop, Context.Clock, cancellationToken))
        {
            Context.Events.Warning(
                $"All members run the etcd image {hop.ImageTag}, but the cluster version that etcd reports does not match that image yet. "
                + "Run Get-EtcdCluster for details.");
            if (hop != state.Upgrade.Hops[^1])
            {
                throw await PausedAsync(hop, cancellationToken);
            }
        }

        // The marker stays if this command has downgraded etcd's data format, or if -HoldLast has left a member on another version.
        Context.Staging.IsDowngrading &= state.Upgrade.DowngradesData || isHeld;
    }

    private void Record(EtcdTopology hop)
    {
        CaKeyPlacement.Record(hop, Context.StagingPath, Context.Events.Warning);
        TopologyRecorder.UpdateFile(Context.Topology, Context.StagingPath, file => file.WithVersionOf(hop), Context.Events.Warning);
        Topology = hop;
    }

    private async Task<EtcdClusterException> PausedAsync(EtcdTopology hop, CancellationToken cancellationToken)
        => new(EtcdError.UpgradePaused, Context.Topology, ClusterUpgrade.Versions(await ObserveClusterAsync(cancellationToken)))
        {
            Subject = hop,
        };

    private async Task FinishAsync(UpgradeState state, CancellationToken cancellationToken)
    {
        await EndRecordIfOneVersionAsync(cancellationToken);
        if (state.Skipped is { } skipped)
        {
            string change = Context.Staging.IsDowngrading ? "downgrade" : "upgrade";
            Context.Events.Warn(
                $"{skipped} keeps its version. To finish the {change}, run the same command without -HoldLast.",
                new FollowUp.RollBackUpgrade());
            return;
        }

        Context.Staging.IsDowngrading = false;
        await CompareDataAsync(await ObserveClusterAsync(cancellationToken), cancellationToken);
    }
}
