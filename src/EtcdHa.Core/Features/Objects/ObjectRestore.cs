using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Objects;

/// <summary>What a restore of objects has observed.</summary>
/// <param name="Selection">Objects with different keys, in the order of the results.</param>
/// <param name="Rewrites">The objects that an API server must write again.</param>
/// <param name="Gaps">See <see cref="ObjectText.Gaps"/>.</param>
internal sealed record ObjectRestoreState(
    IReadOnlyList<SelectedObject> Selection, ObjectPlan Plan, ControllerHosts Hosts, StorageFormats Formats,
    IReadOnlyList<StoredObject> Rewrites, IReadOnlyList<string> Gaps)
{
    public bool Writes => Plan.Creations.Count > 0;

    /// <summary>Whether this run ends a restore, which may be an interrupted one.</summary>
    public bool Finishes => Writes || Hosts.IsAnyStopped || Hosts.Record is not null;

    /// <summary>The objects of the interrupted restore for which the controller managers are stopped.</summary>
    public IReadOnlyList<SelectedObject> PlannedEarlier => Hosts is { IsAnyStopped: true, Record: { } record } ? record.Objects : [];
}

/// <summary>The actions of <see cref="RestoreObjectsProcedure"/>.</summary>
internal sealed class ObjectRestore(ClusterContext context, ClusterObjects cluster, ApiServerClient apiServers, ObjectRestoreState state)
{
    private readonly ObjectRewriter _rewriter = new(context, cluster, apiServers, state.Formats, state.Rewrites);
    private bool _awaitsVerification;
    private bool _hasFailedToVerify;

    public ControllerManagers Controllers { get; } = new(context, cluster, apiServers, state.Hosts);

    public ObjectWriter Writer => field ??= new(context, cluster, state.Plan, ReadBackAsync)
    {
        ToRewrite = state.Rewrites.Select(item => item.Key).ToHashSet(),
        PlannedEarlier = state.PlannedEarlier.Select(item => item.Key).ToHashSet(),
    };

    public Task StopAsync(string snapshotPath)
    {
        HashSet<string> keys =
            [.. state.Plan.Creations.Select(item => item.Key.Text), .. state.Hosts.Record?.Objects.Select(item => item.Key) ?? []];
        return Controllers.StopAsync(
            new(snapshotPath, context.Run.Identity.Owner) { Objects = [.. state.Selection.Where(item => keys.Contains(item.Key))] });
    }

    public async Task BeginWritesAsync(CancellationToken cancellationToken)
        => await Writer.BeginAsync(await Controllers.FenceAsync(cancellationToken), cancellationToken);

    /// <exception cref="EtcdClusterException"><c>ObjectNotRestored</c>.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (Writer.MissingDependents() is [_, ..] missing)
        {
            string problems = ObjectText.Problems(missing.Select(key => (Writer.OutcomeOf(key.Text).Reason, (ObjectKey?)key)));
            throw new EtcdClusterException(EtcdError.ObjectNotRestored, (Message)problems) { Subject = context.Topology };
        }

        _awaitsVerification = true;
        await Controllers.Pods.StartAsync(CancellationToken.None);
        await ContinueAfterErrorAsync(Controllers.Pods.RequireRunningAsync(cancellationToken));
    }

    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        if (Controllers.Pods.Hosts.Count > 0)
        {
            await ContinueAfterErrorAsync(Controllers.AwaitGarbageCollectorAsync(cancellationToken));
        }
        else
        {
            context.Events.Warning("The garbage collector has not examined the objects, because this command did not stop "
                + "kube-controller-manager and does not start it. Compare the snapshot again once it runs.");
        }

        await Writer.VerifyAsync(cancellationToken);
    }

    public Task RewriteAsync(CancellationToken cancellationToken) => _rewriter.RewriteAsync(Writer.MayExist, cancellationToken);

    public Task FinishAsync() => EndAsync(isUnfinished: _hasFailedToVerify);

    /// <summary>Starts the controller managers after a failure or Ctrl+C, unless they would then do harm.</summary>
    public async Task AbortAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (state.Finishes && Writer.MissingDependents().Count == 0)
            {
                await Controllers.Pods.StartAsync(CancellationToken.None);
                await EndAsync(isUnfinished: _awaitsVerification || state.Hosts.Record is not null);
            }
        }
        finally
        {
            await ReportAsync(cancellationToken);
        }
    }

    public Task ReportAsync(CancellationToken cancellationToken)
    {
        foreach (ObjectKey key in state.Selection.Select(item => ObjectKey.Parse(item.Key)!))
        {
            ObjectOutcome outcome = Writer.OutcomeOf(key.Text);
            context.Events.Detail(new EtcdObjectRestore
            {
                State = outcome.State,
                ResourceType = key.ResourceType,
                Namespace = key.Namespace,
                Name = key.Name,
                Key = key.Text,
                Reason = outcome.Reason,
            });
        }

        // A script does not see the plan, so the gaps are repeated.
        Message?[] warnings = [.. state.Gaps, _rewriter.Warning(Writer.MayExist), StoppedWarning()];
        foreach (Message warning in warnings.OfType<Message>())
        {
            context.Events.Warning(warning);
        }

        return Task.CompletedTask;
    }

    // The record makes the next run verify and rewrite the objects that this one has written.
    private Task EndAsync(bool isUnfinished) => isUnfinished ? Task.CompletedTask : Controllers.EndAsync();

    private Message? StoppedWarning()
    {
        string missing = ObjectText.List(Writer.MissingDependents());
        string reason = missing.Length > 0 ? $"It stays stopped until these objects are restored: {missing}." : "Its start has failed.";
        return !Controllers.Pods.MayBeStopped ? null
            : $"kube-controller-manager is stopped, so Kubernetes creates no Pods. {reason} "
                + "To resume or abandon the restore, run:" + CommandText.Status(context.Topology, context.StagingPath);
    }

    private Task<string?> ReadBackAsync(StoredObject item, long revision, CancellationToken cancellationToken)
        => apiServers.ReadBackAsync(state.Formats.TypeOf(item), item.Key, revision, cancellationToken);

    // A controller manager that does not work must not leave the objects with a retired encryption key.
    private async Task ContinueAfterErrorAsync(Task wait)
    {
        try
        {
            await wait;
        }
        catch (EtcdHaException e)
        {
            _hasFailedToVerify = true;
            context.Events.Incomplete(e);
        }
    }
}
