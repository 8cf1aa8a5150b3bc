using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// A hook that is called before and after each batch of changes. A batch is one round trip. Throwing an exception rejects the batch.
/// </summary>
internal interface IChangeHook
{
    /// <summary>The hook's own queries. They run in the same round trip as the queries from which the changes are computed.</summary>
    IEnumerable<HostQuery> Queries => [];

    /// <summary>Receives the response to <see cref="Queries"/>.</summary>
    void OnObserved(HostAnswer answer)
    {
    }

    /// <summary>Called before the changes are applied. An exception leaves the host unchanged.</summary>
    /// <param name="changes">The batch, which is never empty and has no unchanged steps.</param>
    Task StartingAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken);

    /// <summary>Called after all changes were applied. Not called for a batch that failed.</summary>
    Task EndedAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken);
}

/// <summary>The log, hook and options that a step uses.</summary>
internal sealed record StepTools(OperationLog Log, IChangeHook? Hook = null)
{
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the kubelet will start an etcd whose health is awaited later. That wait verifies that the kubelet stays up.
    /// </summary>
    public bool EtcdVerifiesKubelet { get; init; }

    /// <summary>
    /// Called when a step has made its last change and only waits for the effect; null if the caller has no other work to start.
    /// </summary>
    public Action? OnWaiting { get; init; }

    /// <summary>The time at which certificates must be valid.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>
    /// A response that was read under the host's lock and is still current, because nothing was changed since; null if there is none.
    /// </summary>
    public HostAnswer? CachedAnswer { get; init; }

    /// <summary>Runs a step's queries together with the hook's queries, and passes the response to the hook.</summary>
    public async Task<HostAnswer> ObserveAsync(HostSession session, IEnumerable<HostQuery> queries, CancellationToken cancellationToken)
    {
        HostAnswer answer = await session.QueryAsync([.. queries, .. Hook?.Queries ?? []], cancellationToken, known: CachedAnswer);
        Hook?.OnObserved(answer);
        return answer;
    }

    public async Task ApplyAsync(IReadOnlyList<StepChange> changes, Func<Task> apply, CancellationToken cancellationToken)
    {
        await (Hook?.StartingAsync(changes, cancellationToken) ?? Task.CompletedTask);
        await apply();
        await (Hook?.EndedAsync(changes, cancellationToken) ?? Task.CompletedTask);
    }
}
