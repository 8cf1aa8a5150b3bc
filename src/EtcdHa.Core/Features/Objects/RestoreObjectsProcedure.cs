using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Objects;

/// <summary>Creates deleted Kubernetes objects again from a snapshot. Reports an <see cref="EtcdObjectRestore"/> for each.</summary>
/// <param name="source">The snapshot, and the operator's options for its checks.</param>
/// <param name="selected">Objects with different keys, from that snapshot; null for those of the interrupted restore.</param>
/// <param name="lostHosts">The control plane hosts that the operator has declared lost.</param>
internal sealed class RestoreObjectsProcedure(
    ClusterContext context, RestoreRequest source, IReadOnlyList<SelectedObject>? selected, IReadOnlyList<string> lostHosts)
    : Procedure<ObjectRestoreState>(context)
{
    private readonly ControlPlaneHosts _connections = new(context);
    private readonly ApiServerClient _apiServers = new(context);
    private IReadOnlyList<SelectedObject>? _selection = selected;
    private (SavedObjects Saved, UnselectedObjects Unselected)? _snapshot;

    public override bool WritesStagingFolder => false;

    private ClusterObjects Cluster => new(Context, Context.Facts.View.Endpoint!);

    private CommandLine StatusCommand => CommandText.Status(Topology, Context.StagingPath);

    protected override ProcedurePlan Plan(ObjectRestoreState state)
    {
        var restore = new ObjectRestore(Context, Cluster, _apiServers, state);
        var search = new ControllerSearch(Context, Cluster, _apiServers);
        string[] hosts = [.. restore.Controllers.Pods.Hosts.Select(session => session.HostName)];
        return new($"Restore {Plural.Of(state.Plan.Creations.Count, "object")} from {source.SnapshotPath} to {Topology}",
        [
            new Phase("stop-controllers", "Stop kube-controller-manager, and verify that none runs")
            {
                Preconditions = [token => search.RequireStoppableAsync(state.Hosts, lostHosts, token)],
                Pending =
                [
                    .. Change.OnHosts(hosts, $"move its manifest to {StoppedControlPlane.ForObjectRestore.Folder}"),
                    .. Change.OnCluster("create an empty ValidatingWebhookConfiguration for the garbage collector to delete"),
                ],
                Apply = _ => restore.StopAsync(source.SnapshotPath!),
                Verify = restore.BeginWritesAsync,
            }.When(state.Writes),
            Create(ObjectStage.Namespaces, "create-namespaces", "Create the custom resource definitions and the namespaces"),
            Create(ObjectStage.Configuration, "create-configuration", "Create the accounts, Secrets, ConfigMaps and policies"),
            Create(ObjectStage.Storage, "create-storage", "Create the claims, and then the volumes"),
            Create(ObjectStage.Services, "create-services", "Create the Services"),
            Create(ObjectStage.Workloads, "create-workloads", "Create the workloads and the custom resources"),
            Create(ObjectStage.Webhooks, "create-webhooks", "Create the webhooks and the APIServices"),
            new Phase("start-controllers", "Start kube-controller-manager")
            {
                Pending = Change.OnHosts(hosts, "move its manifest back"),
                Apply = restore.StartAsync,
            }.When(state.Finishes),
            new Phase("verify-objects", "Wait for the garbage collector, and verify that it has kept the objects")
            {
                Verify = restore.VerifyAsync,
            }.When(state.Finishes),
            new("rewrite-objects", "Store the objects with the current encryption key and storage version")
            {
                Pending = [.. state.Rewrites.Select(item => ChangeOf(item, "rewrite", $" ({StorageFormats.Describe(item)})"))],
                Apply = restore.RewriteAsync,
            },
            new("finish", "Report the result for each object")
            {
                Pending = state.Finishes ? Change.OnCluster("delete the hosts' records of the restore") : [],
                Apply = _ => restore.FinishAsync(),
                Verify = restore.ReportAsync,
                IsAlwaysVerified = true,
            },
        ])
        {
            Notes = [.. state.Gaps, .. ObjectText.Notes(state.Plan)],
            DataLoss = "none. No object is overwritten or deleted.",
            Downtime = state.Writes ? "Kubernetes creates no Pods for about a minute. The API servers and the Pods keep running." : null,
            OnAbort = restore.AbortAsync,
            Lock = async token =>
            {
                await QuorumGuard.LockAsync(Topology.Members, token);
                await ControlPlaneHosts.LockAsync(state.Hosts.Usable, token);
            },
        };

        Phase Create(ObjectStage stage, string id, string description)
        {
            PlannedObject[] items = [.. state.Plan.Creations.Where(item => item.Stage == stage)];
            return new(id, description)
            {
                Pending = [.. items.Select(item => ChangeOf(item.Saved, "create"))],
                Apply = token => restore.Writer.CreateAsync(items, token),
            };
        }

        static EtcdPhaseChange ChangeOf(StoredObject item, string verb, string detail = "")
            => new(item.Key.FullName, $"{verb} {item.Key.ResourceType}{detail}");
    }

    protected override async Task<ObjectRestoreState> ObserveAsync(CancellationToken cancellationToken)
    {
        ControllerHosts hosts = await ControllerHosts.InspectAsync(Context, _connections, cancellationToken);
        await _apiServers.OpenAsync(hosts, cancellationToken);
        _selection ??= hosts.Record?.Objects ?? throw new EtcdClusterException(EtcdError.ObjectRestoreNotFound, Topology);
        if (Directory.Exists(source.SnapshotPath) && hosts.Record is { } record)
        {
            source = source with { SnapshotPath = Path.Join(source.SnapshotPath, FileNameOf(record.SnapshotPath)) };
        }

        IReadOnlySet<ObjectKey> existing = await Cluster.ListAsync(cancellationToken);
        _selection = WithUnfinished(_selection, hosts.Record, existing);
        _snapshot ??= await Task.Run(() => ReadSnapshot(_selection, existing, cancellationToken), cancellationToken);
        (SavedObjects saved, UnselectedObjects unselected) = _snapshot.Value;

        IEnumerable<ObjectKey> related = existing.Where(ObjectPlanner.Related(saved)).Union(unselected.WithData.Keys);
        ObjectPlan plan = ObjectPlanner.Plan(saved, await ReadWithHoldersAsync(related, existing, cancellationToken));
        foreach (EtcdHaException refusal in plan.Refusals)
        {
            Context.Events.Failed(refusal);
        }

        StoredObject[] values = [.. ObjectRewriter.WithSavedValue(plan)];
        var formats = new StorageFormats(plan, await ApiServerClient.RequireKeysAsync(hosts, values, cancellationToken));
        ObjectRestoreState state =
            new(_selection, plan, hosts, formats, [.. values.Where(formats.MayBeOutdated)], [.. ObjectText.Gaps(plan, unselected)]);
        Warn(state);
        return state;
    }

    protected override ValueTask CloseAsync() => _connections.DisposeAsync();

    // The record can come from a workstation with another operating system.
    private static string FileNameOf(string path) => path.Split('/', '\\')[^1];

    // This run ends an interrupted restore too, so it must cover all of that restore's objects. It adds those that are already back,
    // because they may still need their verification and their rewrite.
    private SelectedObject[] WithUnfinished(
        IReadOnlyList<SelectedObject> selection, ObjectRestoreRecord? record, IReadOnlySet<ObjectKey> existing)
    {
        SelectedObject[] others = [.. record?.Objects.ExceptBy(selection.Select(item => item.Key), item => item.Key) ?? []];
        bool canRead = _snapshot is null && FileNameOf(record?.SnapshotPath ?? "") == FileNameOf(source.SnapshotPath!);
        if (!others.All(item => canRead && ObjectKey.Parse(item.Key) is { } key && existing.Contains(key)))
        {
            throw new EtcdClusterException(EtcdError.ObjectRestoreUnfinished, Topology, record, StatusCommand);
        }

        return [.. selection, .. others];
    }

    private async Task<Dictionary<ObjectKey, StoredObject>> ReadWithHoldersAsync(
        IEnumerable<ObjectKey> keys, IReadOnlySet<ObjectKey> existing, CancellationToken cancellationToken)
    {
        Dictionary<ObjectKey, StoredObject> present = await Cluster.ReadAsync(keys, cancellationToken);
        ObjectKey[] beingDeleted = [.. present.Values.Where(item => item.Content is { IsBeingDeleted: true }).Select(item => item.Key)];
        IEnumerable<ObjectKey> delaying = existing.Where(key => beingDeleted.Any(deleted => ObjectPlanner.DelaysDeletion(key, deleted)));
        return present.Concat(await Cluster.ReadAsync(delaying.Except(present.Keys), cancellationToken)).ToDictionary();
    }

    private void Warn(ObjectRestoreState state)
    {
        foreach (string warning in state is { Writes: true, Plan.Refusals: [] } ? ObjectText.Warnings(state.Plan) : [])
        {
            Context.Events.Warning(warning);
        }

        if (state.Hosts.IsAnyStopped && state.Plan.Refusals.Count > 0)
        {
            Context.Events.Warning("An interrupted restore has stopped kube-controller-manager, so no deletion of a namespace can finish. "
                + "For the step that abandons that restore, run:" + StatusCommand);
        }
    }

    private (SavedObjects, UnselectedObjects) ReadSnapshot(
        IReadOnlyList<SelectedObject> selection, IReadOnlySet<ObjectKey> existing, CancellationToken cancellationToken)
    {
        Context.Events.Progress(null, "Reading the snapshot");
        using var file = OpenSnapshot.Of(source.SnapshotPath!, cancellationToken);
        var snapshot = RestoreSource.Of(file, source, cancellationToken);
        var origin = new RestoreOrigin(Context, source, snapshot);
        origin.RequireAllowed();
        if (origin.SourceRelation == Relation.Elsewhere)
        {
            Context.Events.Warning("The backup is from a restored copy of the cluster, such as a rehearsal.");
        }

        try
        {
            var saved = SavedObjects.Read(file.Keys, source.SnapshotPath!, selection);
            var unselected = new UnselectedObjects(saved, existing);
            file.Keys.ReadObjects(unselected.MayNeed, unselected.Add);
            return (saved, unselected);
        }
        catch (SnapshotDamageException e)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotInvalid, source.SnapshotPath, e.Message);
        }
    }
}
