using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Rebuilds or rolls back a cluster from a snapshot or from one surviving member. The restored data is first built on every host, beside
/// the old data. Then the old members are stopped, and the data is swapped. The restored cluster has a new initial-cluster-token, so no old
/// member can join it. <see cref="ClusterRestore"/> has the actions. This folder also has the inspection and the checks before a restore,
/// and the recovery options.
/// </summary>
internal sealed class RestoreProcedure(ClusterContext context, RestoreRequest request) : Procedure<RestoreState>(context)
{
    private const string Stop = "stop etcd and move its manifest aside";

    private ControlPlaneHosts? _controlPlane;
    private SalvagedObjects? _salvaged;
    private bool _needsRollback;

    private ClusterRestore Restore => field ??= new(Context, request, QuorumGuard);

    private RestoreApiServers ApiServers
    {
        get => field ?? throw new InvalidOperationException("The API servers have not been inspected.");
        set;
    }

    private ControllerHold Hold
    {
        get => field ?? throw new InvalidOperationException("The control plane hosts have not been inspected.");
        set;
    }

    protected override async ValueTask CloseAsync()
    {
        Restore.Dispose();
        if (_controlPlane is not null)
        {
            await _controlPlane.DisposeAsync();
        }
    }

    protected override ProcedurePlan Plan(RestoreState state)
    {
        EtcdTopology desired = state.Desired;
        EtcdMember[] pending = state.Pending;
        string folder = RestoreRecord.Folder(desired);
        EtcdMember[] empty = [.. state.ToStop.Where(member => !state.IsLive && state.Hosts[member.Name].Data.Metadata is null)];
        EtcdPhaseChange[] stops = Change.On(state.ToStop.Except(empty), Stop);
        bool stopsSurvivor = pending.Contains(state.Source.Survivor);
        var stacked = new StackedControlPlane(Context, state, _controlPlane!, Hold);
        Phase saveSnapshot = stacked
            .StartingAgainOnFailure(SafetySnapshot.Phase("save-snapshot", Context, token => Restore.SaveUndoSnapshotAsync(state, token)))
            .When(state.IsLive);
        Phase[] stopKubernetes = [stacked.Stop, ApiServers.Controllers.Stop.When(!Hold.Applies)];
        EtcdTopology restored = desired;
        Installer installer = Restore.Installer(state, () => restored);
        bool hadAlarms = false;
        PhaseAction requireOldHostsGone =
            token => Task.Run(() => state.OldHosts.RequireGone(request.Original ?? Topology, Context.StagingPath), token);
        return new(Summary(state),
        [
            new("find-restore-tool", "Check that the hosts can run the restore tool of the etcd image")
            {
                Preconditions =
                [
                    token => RequireStoppableAsync(state, token),
                    requireOldHostsGone,
                    token => Task.Run(() => Restore.Checks.RequireRestorable(state), token),
                    token => ApiServers.RequireOriginalGoneAsync(token),
                    async token => await ApiServers.RequireEncryptionKeysAsync(
                        await stacked.PlannedApiServersAsync(token), state.Source, request.MayLackEncryptionKeys, token),
                    async token => await ApiServers.RequireKeysOfSurvivorAsync(
                        await stacked.PlannedApiServersAsync(token), state.Source, request.MayLackEncryptionKeys, token),
                    async token => await ApiServers.WarnAboutOtherCaAsync(await stacked.PlannedApiServersAsync(token), state.Source, token),
                ],
                Pending = Change.On(pending, "pull the etcd image if it is missing"),
                Apply = token => Restore.FindToolsAsync(state, token),
            },
            state.Ca.Phase(Context.With(desired), request.NewFile),
            CertificateReissue.For(Context.With(desired), state.WithoutCertificates, state.Ca.IsStaged),
            new("prepare", "Record on the hosts that a restore is in progress")
            {
                Pending = Change.On(pending, $"create {folder}"),
                Apply = token => Restore.PrepareAsync(state, token),
            },

            // Members without data must stop first. If they were left running alone, they would bootstrap a new, empty cluster.
            new("disable-empty-members", "Prevent members that have no data from starting")
            {
                Pending = Change.On([.. empty, .. state.OldHosts.Empty], Stop),
                Apply = token => Restore.StopAsync(state, [.. empty, .. state.OldHosts.Empty], view: null, token),
            },
            .. stopsSurvivor ? stopKubernetes : [],
            saveSnapshot.When(stopsSurvivor),
            new Phase("stop-survivor", state.IsLive
                ? $"Stop all members, and keep the database of {state.Source.Survivor} for the restore"
                : $"Stop all members. Stop member {state.Source.Survivor} last, and keep its database for the restore")
            {
                Pending = stops,
                Apply = token => Restore.StopSurvivorAsync(state, token),
            }.When(stopsSurvivor),
            new("build-data", "Copy the snapshot to the hosts, verify its checksum, and restore it to a folder beside the old data")
            {
                Pending = Change.On(pending, $"write the snapshot and the restored data to the folder {folder}"),
                Apply = token => Restore.BuildDataAsync(state, token),
            },
            .. stopsSurvivor ? [] : stopKubernetes,

            // The snapshot is saved last, so that it misses as few writes as possible.
            saveSnapshot.When(!stopsSurvivor),
            new Phase("stop-cluster", "Stop all members. The cluster is unavailable until they have started again")
            {
                Pending = stops,
                Apply = token => Restore.StopClusterAsync(state, token),
            }.When(state.IsLive && !stopsSurvivor),
            Hold.Stop,
            new("swap-data", (request.RollsBack ? "Replace" : "Verify again that the old cluster has no quorum, and replace")
                + " the old data with the restored data")
            {
                Pending =
                [
                    .. stopsSurvivor || state.IsLive ? [] : stops,
                    .. Change.On(pending, $"rename {UnixPath.Join(desired.DataDir, "member")}, and put the new data in its place"),
                ],
                Apply = token => Restore.SwapDataAsync(state, token),
                IsPointOfNoReturn = true,
                IsStillReversible = () => !Restore.HasBegunSwap && !state.Members.Any(state.IsRestored),
            },
            new("update-topology", "Record the restored cluster's members, initial-cluster-token and ID in the topology")
            {
                // A resumed restore may begin here. The choice of the source comes last, because the commands in its refusal work only if
                // the other checks pass.
                Preconditions =
                    [requireOldHostsGone, token => Restore.RequireInstallableAsync(state, token), _ => RequireChosenSource(state)],
                Pending =
                [
                    .. Change.OnWorkstation("update the topology"),
                    .. Change.On(state.EndsUpgrade ? state.Members : [], "delete the record of the unfinished upgrade"),
                ],
                Apply = async token =>
                {
                    restored = await Restore.RecordAsync(state, token);
                    Topology = restored;
                },
            },
            .. Phase.Provisional(() => installer.Phases),
            new("disarm-alarms", "Disarm the alarms that were saved in the snapshot")
            {
                Pending = Change.OnCluster("disarm the alarms, if there are any"),
                Apply = async token => hadAlarms = await Restore.DisarmAsync(restored, token),
                WasIdle = () => !hadAlarms,
                IsExpectedIdle = state.Source is { Survivor: null, Content.Alarms.Count: 0 },
            },
            new("verify-cluster", "Verify that the member list is correct, and that all members have the same data and accept writes")
            {
                Verify = token => Restore.VerifyAsync(state, token),
            },
            stacked.Start,
            new Phase("restart-api-servers", $"Restart one API server at a time, to empty its cache{ApiServers.OutageNotice}")
            {
                Pending = ApiServers.Changes,
                Apply = ApiServers.RestartAsync,
                Verify = _ => ReportApiServers(),
            }.When(ApiServers.Changes.Count > 0 || ApiServers.HasFailed),
            ApiServers.Controllers.Start.When(!Hold.Applies),
            Hold.Verify,
            new("clean-up", "Delete the working files of the restore")
            {
                Pending = Change.On(state.Members, $"delete {folder}"),
                Apply = async token =>
                {
                    if (Hold.Applies)
                    {
                        Context.Events.Warning(Message.Join([.. Hold.Notes.Select(note => (Message)note), Hold.Advice]));
                    }
                    else if (!request.IsCopy)
                    {
                        Context.Events.Warning(state.IsStacked ? stacked.Advice : ApiServers.Advice);
                        await ApiServers.WarnAboutStoppedAsync(_controlPlane!, state.IsStacked ? state.Members : [], token);
                    }

                    await Restore.CleanUpAsync(state, Topology, token);
                },
            },
        ])
        {
            Preflight = Restore.Preflight(state),
            OnAbort = ApiServers.Controllers.Pods.StartAsync,
            Notes =
            [
                .. BackupReview.Notes(request, state.Ca), .. state.Ca.DroppedNotes(request, state), .. VersionNotes(state),
                .. EarlierUndoNotes(state), .. pending.Length == 0 ? [] : Notes(state), .. Hold.Notes,
            ],
            DataLoss = pending.Length == 0 ? null : DataLoss(state),
            Downtime = state.IsLive ? "the cluster is unavailable from the stop of the members until they have started again." : null,
            Lock = state.Dropped.Count == 0 ? null
                : token => Context.LockReachableAsync([.. Topology.Members.Where(m => state.Hosts.ContainsKey(m.Name))], token),
        };
    }

    protected override async Task<RestoreState> ObserveAsync(CancellationToken cancellationToken)
    {
        RestoreState state = await Restore.ObserveAsync(cancellationToken);
        _controlPlane ??= new(Context.With(state.Desired with { Members = state.Members }));
        RestoreScope scope = RestoreScope.Of(request, Context.Topology, state.Source.Content?.Members ?? []);
        ApiServers = new(Context.With(state.Desired), scope) { Ca = state.Ca.Certificate, Missing = state.Missing };
        InspectedHosts listed = await _controlPlane.InspectAsync(
            state.Desired.WithoutStackedNodes(), [StoppedControlPlane.ForExternalRestore.Query], cancellationToken);
        await ApiServers.InspectAsync(listed, cancellationToken);
        if (state.Source.IsSalvaged && !request.IsCopy)
        {
            _salvaged ??= SalvagedObjects.Read(state.Source.History(cancellationToken));
        }

        Hold = new(Context.With(Topology with { ControlPlane = state.Desired.ControlPlane }), request, state, _salvaged);
        await Hold.InspectAsync(_controlPlane, ApiServers, cancellationToken);
        return state;
    }

    private async Task RequireStoppableAsync(RestoreState state, CancellationToken cancellationToken)
    {
        if (request.RollsBack)
        {
            await QuorumGuard.RequireStoppableForRestoreAsync(state.ToStop, cancellationToken);
            return;
        }

        try
        {
            await Restore.Checks.RequireQuorumLostAsync(state, planned: null, cancellationToken);
        }
        catch (EtcdClusterException e) when (e.Id == EtcdError.ClusterHasQuorum)
        {
            _needsRollback = true;
            throw;
        }
    }

    // If the restore is refused for lack of -Rollback, the commands of this refusal would be refused too.
    private Task RequireChosenSource(RestoreState state)
        => state.SourceRefusal is { } refusal && !_needsRollback ? Task.FromException(refusal) : Task.CompletedTask;

    private string Summary(RestoreState state)
    {
        if (state.Pending.Length == 0)
        {
            return $"Finish the interrupted restore from {state.Source}: start the members and clean up. No data is replaced";
        }

        string hosts = string.Join(", ", state.Members.Select(m => request.Original is null ? m.Name : $"{m} ({m.Address})"));
        string what = state switch
        {
            _ when request.IsCopy => $"Create {state.Desired}, a copy of {request.Original}, on {hosts} from",
            { IsLive: true } => $"Roll back the running cluster {state.Desired} to",
            { Dropped.Count: > 0 } => $"Restore {hosts} as a cluster of one member from",
            _ => $"Restore the cluster on {hosts} from",
        };
        return $"{what} {state.Source}. The old data is renamed, not deleted"
            + (state.Missing.Length > 0 ? $". Repair {string.Join(", ", state.Missing.AsEnumerable())} afterwards" : "")
            + (state.IsResumed ? ". This resumes a restore that was interrupted" : "");
    }

    private string DataLoss(RestoreState state)
    {
        if (request.IsCopy)
        {
            return $"none. {request.Original} and its control plane are not contacted.";
        }

        long revision = state.SourceRevision;
        string newest = state.NewestKnownRevision > revision ? $", up to at least revision {state.NewestKnownRevision}" : "";
        if (state.Source.Survivor is not { } survivor || !state.Hosts.TryGetValue(survivor.Name, out HostFacts? host))
        {
            // The time of a salvage is not the age of its data, and a snapshot without its backup's description has no time.
            string revisions = $"after revision {revision}{newest}";
            return state.Source switch
            {
                { IsSalvaged: true } => $"what could not be salvaged, and all writes {revisions}.",
                { Backup.Time: var time } => $"all writes since {time:u} ({LogQuote.Ago(Context.Clock.GetUtcNow() - time)}): {revisions}.",
                _ => $"all writes {revisions}.",
            };
        }

        // A cluster that is rolled back to a member may have another history, so its revisions do not show what is lost.
        bool isRangeKnown = revision > 0 && newest.Length > 0 && !request.RollsBack;
        return $"all {RestoreRule.LossOf(host)}{(isRangeKnown ? $" (after revision {revision}{newest})" : "")}.";
    }

    private static IEnumerable<string> VersionNotes(RestoreState state)
    {
        IGrouping<(Version? Before, Version? After), EtcdMember>[] changes =
            [.. state.Members.GroupBy(state.VersionsOf).Where(same => same.Key.Before is not null && same.Key.Before != same.Key.After)];
        foreach (IGrouping<(Version? Before, Version? After), EtcdMember> same in changes)
        {
            yield return $"Version: etcd on {string.Join(", ", same)} changes from {same.Key.Before} to the topology's version, "
                + $"{same.Key.After?.ToString() ?? "which is unknown"}.";
        }

        // Hosts without a manifest do not show which version they had.
        int? written = EtcdImage.MinorOf(state.Source.Content?.StorageVersion ?? state.Source.Content?.ClusterVersion);
        if (changes.Length == 0 && state.Members.Min(member => state.VersionsOf(member).After) is { } after && after.Minor > written)
        {
            yield return $"Version: the snapshot was written by etcd 3.{written}, and the restored cluster runs etcd {after}.";
        }

        if (state.EndsUpgrade)
        {
            yield return "Upgrade: the restore ends the unfinished upgrade, which can then no longer be rolled back.";
        }
    }

    private static string[] EarlierUndoNotes(RestoreState state) => state is { IsLive: false, UndoSnapshot: { } path }
        ? [$"Undo: the interrupted run has saved the snapshot {path}. Writes after that snapshot cannot be recovered from it."]
        : [];

    private List<string> Notes(RestoreState state)
    {
        List<string> notes = [.. state.KeyCounts, .. state.OtherCopies];
        if (state.Source.Backup is { HasLeader: false })
        {
            notes.Add("Backup: its member had no leader, so the data may be much older than the backup.");
        }
        else if (state.SourceRelation == Relation.AfterBreak)
        {
            notes.Add("Backup: it was taken after the cluster had gone back in time or started empty.");
        }
        else if (state.SourceRelation == Relation.Elsewhere)
        {
            notes.Add("Backup: it is from a restored copy of the cluster, such as a rehearsal. This cluster has never had its data.");
        }

        if (state.IsLive)
        {
            notes.Add("Undo: a snapshot is saved just before the members stop, and the renamed data keeps the writes after it.");
        }
        else if (request.RollsBack && state.UndoSnapshot is null)
        {
            notes.Add("Undo: no snapshot can be saved, because no member answers a read.");
        }

        if (state.Dropped.Count > 0)
        {
            notes.Add($"Members: {string.Join(", ", state.Dropped)} will be removed from the topology. The cluster tolerates no failure "
                + $"until you add members with {(state.IsStacked ? "kubeadm join" : "Add-EtcdMember")}."
                + (state.IsStacked && Hold.Applies ? " Do that only after the hold, because it starts controllers." : ""));
        }

        if (state.Ca.IsNew && !request.IsCopy)
        {
            notes.Add($"Certificates: {Context.StagingPath} has no CA, so a new CA is created. Clients that are not in the topology's "
                + "controlPlane need new certificates. To keep the old CA, specify -CaKeyPath or -StagingPath.");
        }

        return notes;
    }

    // Reports a failed API server restart without throwing, so that a control plane problem cannot keep the etcd restore from finishing.
    private Task ReportApiServers()
    {
        if (ApiServers.HasFailed)
        {
            Hold.ReportNotReady(ApiServers.Failure(), mayHaveOldCache: true);
        }

        return Task.CompletedTask;
    }
}
