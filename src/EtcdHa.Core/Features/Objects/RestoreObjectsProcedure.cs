using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;

namespace EtcdHa.Core.Features.Objects;

/// <summary>Creates deleted Kubernetes objects again from a snapshot. Reports an <see cref="EtcdObjectRestore"/> for each.</summary>
/// <param name="source">The snapshot, and the operator's options for its checks.</param>
/// <param name="selected">Objects with different keys, from that snapshot.</param>
internal sealed class RestoreObjectsProcedure(ClusterContext context, RestoreRequest source, IReadOnlyList<EtcdObjectDifference> selected)
    : Procedure<ObjectPlan>(context)
{
    private readonly ApiServerClient _apiServers = new(context);
    private SavedObjects? _saved;

    public override bool WritesStagingFolder => false;

    private ClusterObjects Cluster => new(Context, Context.Facts.View.Endpoint!);

    protected override ProcedurePlan Plan(ObjectPlan state)
    {
        var writer = new ObjectWriter(Context, Cluster, _apiServers, state);
        Phase[] phases =
        [
            Create(ObjectStage.Namespaces, "create-namespaces", "Create the namespaces and the custom resource definitions"),
            Create(ObjectStage.Configuration, "create-configuration", "Create the accounts, Secrets, ConfigMaps and policies"),
            Create(ObjectStage.Storage, "create-storage", "Create the claims, and then the volumes"),
            Create(ObjectStage.Services, "create-services", "Create the Services"),
            Create(ObjectStage.Workloads, "create-workloads", "Create the workloads and the custom resources"),
            new Phase("create-again", "Check the encrypted objects, whose owners are unknown")
            {
                Pending = Change.OnCluster("if Kubernetes has deleted one of them again, create it once more"),
                Apply = writer.CreateEncryptedAgainAsync,
            }.When(state.Creations.Any(item => item.Saved.Content is null)),
            Create(ObjectStage.VolumesOfOwnedClaims, "create-volumes", "Verify the owned claims, and create their volumes"),
            Create(ObjectStage.Webhooks, "create-webhooks", "Create the webhooks and the APIServices"),
            new("verify-objects", "Verify that Kubernetes has kept the objects")
            {
                Verify = async token =>
                {
                    await writer.VerifyAsync(token);
                    await ReportAsync(token);
                },
                IsAlwaysVerified = true,
            },
        ];
        string objects = $"Objects: {ObjectText.CountByType(state.Creations.Select(item => item.Key))}.";
        return new(
            $"Restore {Plural.Of(state.Creations.Count, "object")} from {source.SnapshotPath} to {Topology}",
            [.. phases.Select(phase => phase with { OnFailure = ReportAsync })])
        {
            Notes = [objects, .. ObjectText.Notes(state)],
            DataLoss = "none. No object is overwritten or deleted.",
        };

        Phase Create(ObjectStage stage, string id, string description)
        {
            PlannedObject[] items = [.. state.Creations.Where(item => item.Stage == stage)];
            return new(id, description)
            {
                Pending = [.. items.Select(item => new EtcdPhaseChange(item.Key.FullName, $"create {item.Key.ResourceType}"))],
                Apply = token => stage == ObjectStage.VolumesOfOwnedClaims
                    ? writer.CreateVolumesAsync(items, token)
                    : writer.CreateAsync(items, token),
            };
        }

        Task ReportAsync(CancellationToken cancellationToken)
        {
            foreach (EtcdObjectDifference item in selected)
            {
                Context.Events.Detail(ResultOf(item, writer.OutcomeOf(item.Key)));
            }

            return Task.CompletedTask;
        }
    }

    protected override async Task<ObjectPlan> ObserveAsync(CancellationToken cancellationToken)
    {
        _saved ??= await Task.Run(() => ReadSnapshot(cancellationToken), cancellationToken);
        ObjectPlan plan = ObjectPlanner.Plan(_saved, await Cluster.FindAsync(ObjectPlanner.Related(_saved), cancellationToken));
        foreach (EtcdHaException refusal in plan.Refusals)
        {
            Context.Events.Failed(refusal);
        }

        if (plan is { Creations.Count: > 0, Refusals.Count: 0 })
        {
            EncryptionKey[] keys = [.. plan.Creations.Select(item => item.Saved.Encryption).OfType<EncryptionKey>().Distinct()];
            await _apiServers.OpenAsync(keys, cancellationToken);
            foreach (string warning in ObjectText.Warnings(plan))
            {
                Context.Events.Warning(warning);
            }
        }

        return plan;
    }

    protected override ValueTask CloseAsync() => _apiServers.DisposeAsync();

    private static EtcdObjectRestore ResultOf(EtcdObjectDifference item, ObjectOutcome outcome) => new()
    {
        State = outcome.State,
        ResourceType = item.ResourceType,
        Namespace = item.Namespace,
        Name = item.Name,
        Key = item.Key,
        Reason = outcome.Reason,
    };

    private SavedObjects ReadSnapshot(CancellationToken cancellationToken)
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
            return SavedObjects.Read(KeyHistory.Of(file.Content, snapshot.Content!, cancellationToken), selected);
        }
        catch (SnapshotDamageException e)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotInvalid, source.SnapshotPath, e.Message);
        }
    }
}
