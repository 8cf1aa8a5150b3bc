using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Sessions;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Features.Objects;

/// <summary>Reads an object that was written at a revision through the API servers. Returns why that has failed; otherwise null.</summary>
internal delegate Task<string?> ReadBack(StoredObject item, long revision, CancellationToken cancellationToken);

/// <summary>
/// Creates the keys of a plan, one in each transaction. An object whose format the API servers have not read yet is a trial: it is read
/// back before anything else is written, and removed if that fails.
/// </summary>
internal sealed class ObjectWriter(ClusterContext context, ClusterObjects cluster, ObjectPlan plan, ReadBack readBack)
{
    // Keeps a batch within its timeout, also over a slow link.
    private const int MaxBatchBytes = 4 << 20;

    // An unreadable value breaks the lists of its type, so it gets little time. A definition that was just restored needs more.
    private static readonly TimeSpan ReadTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CustomResourceReadTime = TimeSpan.FromSeconds(15);

    private static readonly ObjectOutcome Deleted = ObjectOutcome.Failed("Kubernetes has deleted the object again");
    private static readonly ObjectOutcome NotWritten = ObjectOutcome.Failed("the command has stopped");
    private static readonly ObjectOutcome Unconfirmed = ObjectOutcome.Failed("the write was not confirmed");

    private readonly Dictionary<string, ObjectOutcome> _outcomes = new(plan.Outcomes, StringComparer.Ordinal);
    private readonly Dictionary<ObjectKey, long> _createRevisions =
        plan.Present.Values.ToDictionary(item => item.Key, item => item.Entry.CreateRevision);

    private readonly HashSet<Format> _readable = [];
    private IReadOnlyDictionary<ObjectKey, long> _fence = new Dictionary<ObjectKey, long>();

    /// <summary>The objects that an API server will write again. Like encrypted objects, they get a <see cref="RestoredKey"/>.</summary>
    public IReadOnlySet<ObjectKey> ToRewrite { get; init; } = new HashSet<ObjectKey>();

    /// <summary>The keys that an interrupted run has planned, if no controller manager has run since.</summary>
    public IReadOnlySet<string> PlannedEarlier { get; init; } = new HashSet<string>();

    public ObjectOutcome OutcomeOf(string key) => _outcomes.GetValueOrDefault(key, NotWritten);

    /// <summary>Checks whether the cluster may have the snapshot's object.</summary>
    public bool MayExist(ObjectKey key) => OutcomeOf(key.Text).Exists || OutcomeOf(key.Text) == Unconfirmed;

    /// <summary>
    /// Returns the planned objects that are missing although their owner or claim has been written. A controller manager would create
    /// other objects in their place, such as an empty claim.
    /// </summary>
    public IReadOnlyList<ObjectKey> MissingDependents()
    {
        HashSet<ObjectKey?> written =
        [
            .. plan.Creations.Select(item => item.Key).Where(MayExist),
            .. plan.Present.Keys.Where(key => PlannedEarlier.Contains(key.Text)),
        ];
        bool hasWorkload = written.Any(key => key!.ResourceType is "deployments" or "statefulsets" or "daemonsets" or "cronjobs");
        return
        [
            .. from item in plan.Creations
               where OutcomeOf(item.Key.Text).State == EtcdObjectState.Failed && IsDependent(item)
               select item.Key,
        ];

        bool IsDependent(PlannedObject item) => item switch
        {
            { Key: { ResourceType: "serviceaccounts", Name: "default" } } => written.Contains(item.Key.NamespaceKey),

            // The owners of an encrypted object are unknown.
            { Saved.Content: null } => hasWorkload && item.Key.ResourceType is "replicasets" or "controllerrevisions" or "jobs",
            _ => written.Overlaps([.. item.Owners, item.Saved.Content.VolumeClaim?.Key]),
        };
    }

    /// <summary>Removes the trial of an interrupted command, and sets the condition of all writes.</summary>
    /// <param name="fence">The keys that a running controller manager would change, with their mod revisions; 0 for a missing key.</param>
    /// <exception cref="EtcdClusterException"><c>ObjectWriteFailed</c>.</exception>
    public Task BeginAsync(IReadOnlyDictionary<ObjectKey, long> fence, CancellationToken cancellationToken)
    {
        _fence = fence;
        return cluster.WriteAsync(TrialLease.RevokeAsync, cancellationToken);
    }

    /// <exception cref="EtcdClusterException">
    /// <c>ObjectUnreadable</c>, <c>ObjectWriteFailed</c>, <c>ControllerManagerRunning</c>.
    /// </exception>
    public async Task CreateAsync(IEnumerable<PlannedObject> objects, CancellationToken cancellationToken)
    {
        Queue<PlannedObject> queue = new(objects);
        while (queue.TryPeek(out PlannedObject? next))
        {
            context.Events.Progress(null, $"Creating {next.Key}");
            if (IsTrial(next))
            {
                await CreateTrialAsync(queue.Dequeue(), cancellationToken);
            }
            else
            {
                await cluster.WriteAsync((etcd, limit) => WriteBatchAsync(etcd, queue, limit), cancellationToken);
            }
        }
    }

    /// <summary>Corrects the result of each object that Kubernetes has deleted or replaced, also if an earlier run wrote it.</summary>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        StoredObject[] expected = [.. plan.Selected.Where(item => OutcomeOf(item.Key.Text).Exists)];
        Dictionary<ObjectKey, StoredObject> present = await cluster.ReadAsync(expected.Select(item => item.Key), cancellationToken);
        foreach (StoredObject item in expected)
        {
            Confirm(item, present.GetValueOrDefault(item.Key), OutcomeOf(item.Key.Text));
        }
    }

    private static ByteString BytesOf(ObjectKey key) => ByteString.CopyFromUtf8(key.Text);

    private static Compare HasCreateRevision(ObjectKey key, long revision)
        => new() { Key = BytesOf(key), Target = Compare.Types.CompareTarget.Create, CreateRevision = revision };

    private static Compare HasModRevision(ObjectKey key, long revision)
        => new() { Key = BytesOf(key), Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };

    private bool IsTrial(PlannedObject item) => !_readable.Contains(Format.Of(item.Saved));

    private void Confirm(StoredObject item, StoredObject? present, ObjectOutcome ifKept)
    {
        if (present is null or { Content.IsBeingDeleted: true })
        {
            Record(item.Key, Deleted, 0);
            return;
        }

        long revision = present.Entry.CreateRevision;
        Record(item.Key, revision == _createRevisions[item.Key] ? ifKept : ObjectOutcome.ForExisting(item, present), revision);
    }

    private void Record(ObjectKey key, ObjectOutcome outcome, long createRevision)
    {
        _outcomes[key.Text] = outcome;
        if (MayExist(key))
        {
            _createRevisions[key] = createRevision;
        }
        else
        {
            _createRevisions.Remove(key);
        }
    }

    private async Task WriteBatchAsync(EtcdConnection etcd, Queue<PlannedObject> queue, CancellationToken cancellationToken)
    {
        int end = Math.Max(0, queue.Count - ClusterObjects.BatchSize);
        long bytes = 0;
        while (queue.Count > end && bytes < MaxBatchBytes && !IsTrial(queue.Peek()))
        {
            PlannedObject item = queue.Dequeue();
            bytes += item.Saved.Entry.Value.Length;
            await WriteAsync(etcd, item, cancellationToken);
        }
    }

    private async Task WriteAsync(EtcdConnection etcd, PlannedObject item, CancellationToken cancellationToken)
    {
        if (item.Needs.FirstOrDefault(need => !_createRevisions.ContainsKey(need)) is { } missing)
        {
            _outcomes[item.Key.Text] = ObjectOutcome.Failed($"it needs {missing}, which was not restored");
            return;
        }

        _outcomes[item.Key.Text] = Unconfirmed;
        TxnResponse answer = await etcd.Kv.TxnAsync(RequestFor(item), cancellationToken: cancellationToken);
        if (answer.Succeeded)
        {
            Record(item.Key, IsTrial(item) ? Unconfirmed : ObjectOutcome.Restored, answer.Header.Revision);
            return;
        }

        KeyValue?[] found = [.. answer.Responses.Select(one => one.ResponseRange.Kvs.FirstOrDefault())];
        if (!found[1..].Select(entry => entry?.ModRevision ?? 0).SequenceEqual(_fence.Values))
        {
            _outcomes[item.Key.Text] = NotWritten;
            throw new EtcdClusterException(EtcdError.ControllerManagerRunning, context.Topology);
        }

        ObjectOutcome outcome = found[0] is { } present
            ? ObjectOutcome.ForExisting(item.Saved, new(item.Key, present))
            : ObjectOutcome.Failed("its namespace, definition, owner or claim has been deleted in the meantime");
        Record(item.Key, outcome, found[0]?.CreateRevision ?? 0);
    }

    // The transaction also fails if something that the object needs has been deleted or replaced since it was checked.
    private TxnRequest RequestFor(PlannedObject item)
    {
        var put = new PutRequest { Key = BytesOf(item.Key), Value = item.Saved.Entry.Value, Lease = IsTrial(item) ? TrialLease.Id : 0 };
        PutRequest[] puts = item.Saved.Content is null || ToRewrite.Contains(item.Key) ? [put, RestoredKey.Put(item.Saved)] : [put];
        return new()
        {
            Compare =
            {
                HasCreateRevision(item.Key, 0),
                item.Needs.Select(need => HasCreateRevision(need, _createRevisions[need])),
                _fence.Select(key => HasModRevision(key.Key, key.Value)),
            },
            Success = { puts.Select(one => new RequestOp { RequestPut = one }) },
            Failure = { _fence.Keys.Prepend(item.Key).Select(key => new RequestOp { RequestRange = new() { Key = BytesOf(key) } }) },
        };
    }

    private async Task CreateTrialAsync(PlannedObject trial, CancellationToken cancellationToken)
    {
        try
        {
            await cluster.WriteAsync(TrialLease.GrantAsync, cancellationToken);
            await cluster.WriteAsync((etcd, limit) => WriteAsync(etcd, trial, limit), cancellationToken);
            if (OutcomeOf(trial.Key.Text) == Unconfirmed)
            {
                await ReadBackAsync(trial.Saved, cancellationToken);
            }
        }
        finally
        {
            await EndTrialAsync(trial.Key);
        }
    }

    private async Task ReadBackAsync(StoredObject trial, CancellationToken cancellationToken)
    {
        Poll poll = context.StartPoll(trial.Key.IsCustomResource ? CustomResourceReadTime : ReadTime);
        long revision = _createRevisions[trial.Key];
        while (true)
        {
            string? problem = await readBack(trial, revision, cancellationToken);
            if (problem is null)
            {
                await cluster.WriteAsync((etcd, limit) => TrialLease.DetachAsync(etcd, BytesOf(trial.Key), limit), cancellationToken);
            }

            StoredObject? present = await cluster.ReadAsync(trial.Key, cancellationToken);
            if (present?.Entry.ModRevision != revision)
            {
                // An API server that has updated the object could read it. One that has replaced it shows nothing about the format.
                Confirm(trial, present, ObjectOutcome.Restored);
                if (problem is null && OutcomeOf(trial.Key.Text) == ObjectOutcome.Restored)
                {
                    _readable.Add(Format.Of(trial));
                }

                return;
            }

            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdClusterException(EtcdError.ObjectUnreadable, trial, problem);
            }

            await cluster.WriteAsync(TrialLease.GrantAsync, cancellationToken);
        }
    }

    // Removes the trial unless it was read back. A failure must not hide the error that stopped the trial.
    private async Task EndTrialAsync(ObjectKey key)
    {
        try
        {
            await cluster.WriteAsync(TrialLease.RevokeAsync, CancellationToken.None);
            if (OutcomeOf(key.Text) == Unconfirmed && await cluster.ReadAsync(key, CancellationToken.None) is null)
            {
                Record(key, ObjectOutcome.Failed("the object was not read back"), 0);
            }
        }
        catch (EtcdHaException e)
        {
            context.Events.Verbose($"The lease was not revoked, and expires by itself: {e.Message}");
        }
    }

    /// <summary>An API server that can read one object of a format can read the others too.</summary>
    /// <param name="Encoding">The encryption key, or else the API version. A value with neither is a format of its own.</param>
    private readonly record struct Format(string ResourceType, string Encoding)
    {
        public static Format Of(StoredObject item)
            => new(item.Key.ResourceType, item.Encryption?.ToString() ?? item.Content?.ApiVersion ?? item.Key.Text);
    }
}
