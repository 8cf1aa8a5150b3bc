using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// Creates the keys of a plan, one in each transaction. An object whose format the API servers have not read yet is a trial: it is read
/// back before anything else is written, and removed if that fails.
/// </summary>
internal sealed class ObjectWriter(ClusterContext context, ClusterObjects cluster, ApiServerClient apiServers, ObjectPlan plan)
{
    // Keeps a batch within its timeout, also over a slow link.
    private const int MaxBatchBytes = 4 << 20;

    // An object that is sent together with a much larger owner arrives so much earlier that the garbage collector deletes it. HTTP/2
    // sends the first 64 KiB of a request without waiting.
    private const int MaxOwnerExcessBytes = 32 << 10;

    // The garbage collector and the controllers react within this time.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    // An unreadable value breaks the lists of its type, so it gets little time. A definition that was just restored needs more.
    private static readonly TimeSpan ReadTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CustomResourceReadTime = TimeSpan.FromSeconds(15);

    private static readonly ObjectOutcome Deleted = ObjectOutcome.Failed("Kubernetes has deleted the object again");

    private readonly Dictionary<string, ObjectOutcome> _outcomes = new(plan.Outcomes, StringComparer.Ordinal);
    private readonly Dictionary<ObjectKey, long> _createRevisions =
        plan.Present.Values.ToDictionary(item => item.Key, item => item.Entry.CreateRevision);

    private readonly HashSet<Format> _readable = [];
    private Poll _sinceWrite = context.StartPoll(SettleTime);

    public ObjectOutcome OutcomeOf(string key) => _outcomes.GetValueOrDefault(key) ?? ObjectOutcome.Failed("the command has stopped");

    /// <exception cref="EtcdClusterException"><c>ObjectUnreadable</c>, <c>ObjectWriteFailed</c>.</exception>
    public async Task CreateAsync(IEnumerable<PlannedObject> objects, CancellationToken cancellationToken)
    {
        Queue<PlannedObject> queue = new(objects);
        while (queue.TryPeek(out PlannedObject? next))
        {
            context.Events.Progress(null, $"Creating {next.Key}");
            List<StoredObject> trials = [];
            try
            {
                await cluster.WriteAsync((etcd, limit) => WriteBatchAsync(etcd, queue, trials, limit), cancellationToken);
                foreach (StoredObject trial in trials)
                {
                    await ReadBackAsync(trial, cancellationToken);
                }
            }
            catch (EtcdClusterException e) when (e.Id == EtcdError.ObjectUnreadable)
            {
                await cluster.WriteAsync((etcd, limit) => RemoveUnreadAsync(etcd, trials, limit), CancellationToken.None);
                throw;
            }
            finally
            {
                await RevokeLeaseAsync();
            }
        }
    }

    /// <summary>
    /// Creates the encrypted objects again that Kubernetes has deleted. Their owners are unknown, so they may have been written too early.
    /// </summary>
    public async Task CreateEncryptedAgainAsync(CancellationToken cancellationToken)
    {
        await VerifyAsync(cancellationToken);
        await CreateAsync(CreationsWith(Deleted).Where(item => item.Saved.Content is null), cancellationToken);
    }

    /// <summary>Creates volumes whose storage Kubernetes would delete with their claims, but only if it has kept the claims.</summary>
    public async Task CreateVolumesAsync(IEnumerable<PlannedObject> volumes, CancellationToken cancellationToken)
    {
        await VerifyAsync(cancellationToken);
        await CreateAsync(volumes, cancellationToken);
    }

    /// <summary>Corrects the result of each restored object that Kubernetes has deleted or replaced.</summary>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        StoredObject[] restored = [.. CreationsWith(ObjectOutcome.Restored).Select(item => item.Saved)];
        if (restored.Length == 0)
        {
            return;
        }

        TimeSpan left = SettleTime - _sinceWrite.Elapsed;
        if (left > TimeSpan.Zero)
        {
            await _sinceWrite.PauseAsync(left, cancellationToken);
        }

        Dictionary<ObjectKey, StoredObject> present = await cluster.ReadAsync(restored.Select(item => item.Key), cancellationToken);
        foreach (StoredObject item in restored)
        {
            RecordWritten(item, present.GetValueOrDefault(item.Key));
        }
    }

    private static ObjectOutcome Lacks(ObjectKey need) => ObjectOutcome.Failed($"it needs {need}, which was not restored");

    private static Compare HasCreateRevision(ObjectKey key, long revision)
        => new() { Key = ByteString.CopyFromUtf8(key.Text), Target = Compare.Types.CompareTarget.Create, CreateRevision = revision };

    private static int SizeOf(PlannedObject item) => item.Saved.Entry.Value.Length;

    private PlannedObject[] CreationsWith(ObjectOutcome outcome) => [.. plan.Creations.Where(item => OutcomeOf(item.Key.Text) == outcome)];

    private void RecordWritten(StoredObject item, StoredObject? present)
    {
        ObjectOutcome outcome = OutcomeOfWritten(item, present);
        _outcomes[item.Key.Text] = outcome;
        if (outcome.State is EtcdObjectState.Failed or EtcdObjectState.Conflict)
        {
            _createRevisions.Remove(item.Key);
        }
    }

    private ObjectOutcome OutcomeOfWritten(StoredObject item, StoredObject? present)
    {
        if (present is null or { Content.IsBeingDeleted: true })
        {
            return Deleted;
        }

        bool isWritten = present.Entry.CreateRevision == _createRevisions[item.Key];
        return isWritten ? ObjectOutcome.Restored : ObjectOutcome.OfExisting(item, present);
    }

    // Stops after a trial and the objects that it owns, because nothing else may depend on it or have its format yet.
    private async Task WriteBatchAsync(
        EtcdConnection etcd, Queue<PlannedObject> queue, List<StoredObject> trials, CancellationToken cancellationToken)
    {
        await TrialLease.HoldAsync(etcd, cancellationToken);
        int end = Math.Max(0, queue.Count - ClusterObjects.BatchSize);
        long bytes = 0;
        while (queue.TryPeek(out PlannedObject? next) && (next.FollowsOwner || (trials.Count == 0 && HasRoom())))
        {
            // A controller reacts to an owner within one round trip, so the owned objects cannot wait for the owner's answer.
            PlannedObject[] family = TakeFamily(queue);
            bytes += family.Sum(SizeOf);
            TxnResponse[] answers = await Task.WhenAll(family.Select(
                item => etcd.Kv.TxnAsync(RequestFor(item, family), cancellationToken: cancellationToken).ResponseAsync));
            foreach ((PlannedObject item, TxnResponse answer) in family.Zip(answers))
            {
                if (Record(item, answer))
                {
                    trials.Add(item.Saved);
                }
            }
        }

        bool HasRoom() => queue.Count > end && bytes < MaxBatchBytes;
    }

    // Takes the next object and those that follow it at once.
    private PlannedObject[] TakeFamily(Queue<PlannedObject> queue)
    {
        List<PlannedObject> family = [];
        do
        {
            PlannedObject item = queue.Dequeue();
            ObjectKey? missing = MissingNeed(item, family);
            _outcomes[item.Key.Text] = missing is null ? ObjectOutcome.Failed("the write was not confirmed") : Lacks(missing);
            if (missing is null)
            {
                family.Add(item);
            }
        }
        while (family.Count < ClusterObjects.BatchSize && queue.TryPeek(out PlannedObject? next) && next.FollowsOwner && !Overtakes(next));
        return [.. family];

        bool Overtakes(PlannedObject next)
            => family.Exists(owner => next.Owners.Contains(owner.Key) && SizeOf(owner) - SizeOf(next) > MaxOwnerExcessBytes);
    }

    private bool IsTrial(PlannedObject item) => !_readable.Contains(Format.Of(item.Saved));

    // If the lease took a claim away after an interruption, its StatefulSet would create an empty one. The risk of an unreadable value is
    // smaller here, because an object with a known owner is not encrypted, and a built-in type needs no conversion webhook.
    private bool GetsLease(PlannedObject item) => IsTrial(item) && (!item.FollowsOwner || item.Key.IsCustomResource);

    private ObjectKey? MissingNeed(PlannedObject item, IEnumerable<PlannedObject> sent)
        => item.Needs.Except(sent.Select(other => other.Key)).FirstOrDefault(need => !_createRevisions.ContainsKey(need));

    // The transaction also fails if something that the object needs has been deleted or replaced since it was checked.
    private TxnRequest RequestFor(PlannedObject item, PlannedObject[] family)
    {
        KeyValue entry = item.Saved.Entry;
        var put = new PutRequest { Key = entry.Key, Value = entry.Value, Lease = GetsLease(item) ? TrialLease.Id : 0 };
        IEnumerable<ObjectKey> needs = item.Needs.Except(family.Select(other => other.Key));
        return new()
        {
            Compare = { HasCreateRevision(item.Key, 0), needs.Select(need => HasCreateRevision(need, _createRevisions[need])) },
            Success = { new RequestOp { RequestPut = put } },
            Failure = { new RequestOp { RequestRange = new() { Key = entry.Key } } },
        };
    }

    // Returns whether the object must be read back.
    private bool Record(PlannedObject item, TxnResponse answer)
    {
        _createRevisions.Remove(item.Key);
        if (MissingNeed(item, []) is { } owner)
        {
            // Somebody has taken the owner's name at the last moment. The garbage collector deletes this object again.
            _outcomes[item.Key.Text] = Lacks(owner);
            return false;
        }

        if (!answer.Succeeded)
        {
            return RecordExisting(item.Saved, answer.Responses[0].ResponseRange.Kvs.FirstOrDefault());
        }

        _createRevisions[item.Key] = answer.Header.Revision;
        _sinceWrite = context.StartPoll(SettleTime);
        _outcomes[item.Key.Text] = IsTrial(item) ? ObjectOutcome.Failed("the object was not read back") : ObjectOutcome.Restored;
        return IsTrial(item);
    }

    // Returns whether the key is the trial of an interrupted command, which this command can continue.
    private bool RecordExisting(StoredObject item, KeyValue? present)
    {
        bool isOwnTrial = present is { Lease: TrialLease.Id } && present.Value == item.Entry.Value;
        ObjectOutcome outcome = present switch
        {
            null => ObjectOutcome.Failed("its namespace, definition, owner or claim has been deleted in the meantime"),
            { Lease: TrialLease.Id } => ObjectOutcome.Failed("an interrupted command has written the object, and it was not read back"),
            _ => ObjectOutcome.OfExisting(item, new(item.Key, present)),
        };
        _outcomes[item.Key.Text] = outcome;
        if (isOwnTrial || outcome.State == EtcdObjectState.AlreadyPresent)
        {
            _createRevisions[item.Key] = present!.CreateRevision;
        }

        return isOwnTrial;
    }

    private async Task ReadBackAsync(StoredObject trial, CancellationToken cancellationToken)
    {
        Poll poll = context.StartPoll(trial.Key.IsCustomResource ? CustomResourceReadTime : ReadTime);
        while (true)
        {
            await cluster.WriteAsync(TrialLease.HoldAsync, cancellationToken);
            long revision = _createRevisions[trial.Key];
            bool isReadable = _readable.Contains(Format.Of(trial));
            string? problem = isReadable ? null : await apiServers.ProblemAsync(trial, revision, cancellationToken);
            StoredObject? present = (await cluster.ReadAsync([trial.Key], cancellationToken)).GetValueOrDefault(trial.Key);
            if (problem is null && present is { Entry.Lease: TrialLease.Id })
            {
                await cluster.WriteAsync((etcd, limit) => TrialLease.DetachAsync(etcd, trial.Entry.Key, limit), cancellationToken);
            }

            if (problem is null || present?.Entry.ModRevision != revision)
            {
                // An API server that has updated the object could read it. One that has replaced it shows nothing about the format.
                RecordWritten(trial, present);
                if (problem is null && _outcomes[trial.Key.Text] == ObjectOutcome.Restored)
                {
                    _readable.Add(Format.Of(trial));
                }

                return;
            }

            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdClusterException(EtcdError.ObjectUnreadable, trial, problem);
            }
        }
    }

    // An object that has changed since it was written has been read by an API server.
    private async Task RemoveUnreadAsync(EtcdConnection etcd, List<StoredObject> trials, CancellationToken cancellationToken)
    {
        foreach (StoredObject trial in trials.Where(item => !_readable.Contains(Format.Of(item))))
        {
            ByteString key = trial.Entry.Key;
            long written = _createRevisions.GetValueOrDefault(trial.Key);
            var request = new TxnRequest
            {
                Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = written } },
                Success = { new RequestOp { RequestDeleteRange = new() { Key = key } } },
            };
            await etcd.Kv.TxnAsync(request, cancellationToken: cancellationToken);
        }
    }

    // A failure must not hide the error that stopped the batch. The lease also expires by itself.
    private async Task RevokeLeaseAsync()
    {
        try
        {
            await cluster.WriteAsync(TrialLease.RevokeAsync, CancellationToken.None);
        }
        catch (EtcdHaException e)
        {
            context.Events.Verbose($"The lease was not revoked: {e.Message}");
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
