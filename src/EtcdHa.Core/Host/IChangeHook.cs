using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// A hook that is called before and after each batch of changes. A batch is one round trip. Throwing an exception rejects the batch.
/// </summary>
internal interface IChangeHook
{
    /// <summary>
    /// Additional host queries that this hook needs. They are sent in the same round trip as the installation step's own queries.
    /// </summary>
    IEnumerable<HostQuery> Queries => [];

    /// <summary>Receives the response to <see cref="Queries"/>.</summary>
    void OnObserved(HostAnswer answer)
    {
    }

    /// <summary>Called before a batch of changes is applied to the host. If this method throws, the batch is not applied.</summary>
    /// <param name="changes">The batch. It is never empty, and contains only steps that change something.</param>
    Task StartingAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken);

    /// <summary>Called after a batch of changes was applied to the host. Not called if the batch failed.</summary>
    Task EndedAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken);
}

/// <summary>
/// The settings for one installation step on a host, such as copying files or configuring the kubelet. They include the log, and an
/// optional hook that is called before and after the step's changes.
/// </summary>
internal sealed record StepTools(OperationLog Log, IChangeHook? Hook = null)
{
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the caller waits for etcd to become healthy after this step. A healthy etcd shows that the kubelet works, so the step then
    /// skips its own check that the kubelet keeps running.
    /// </summary>
    public bool EtcdVerifiesKubelet { get; init; }

    /// <summary>
    /// An optional callback that lets the caller start other work early. It is called when the installation step has made its last change
    /// and is only waiting for that change to take effect.
    /// </summary>
    public Action? OnWaiting { get; init; }

    /// <summary>The time at which certificates must be valid.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>
    /// The host's response to an earlier query, which can be reused because the host has stayed locked and unchanged since then; null if
    /// there is no such response.
    /// </summary>
    public HostAnswer? CachedAnswer { get; init; }

    /// <summary>
    /// Queries the host for an installation step. The queries of <see cref="Hook"/> run in the same round trip, and the hook also receives
    /// the host's response.
    /// </summary>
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
