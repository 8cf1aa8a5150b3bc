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

    /// <summary>Receives the host's response to the additional queries that this hook requested in <see cref="Queries"/>.</summary>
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
/// The settings that are passed to one installation step on a host. Examples of steps are copying files and configuring the kubelet. The
/// settings include the log, and an optional hook that is called before and after the step's changes.
/// </summary>
internal sealed record StepTools(OperationLog Log, IChangeHook? Hook = null)
{
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the caller waits for etcd to become healthy after the installation step. If true, the step does not check that the kubelet
    /// keeps running, because a healthy etcd already shows that the kubelet works.
    /// </summary>
    public bool EtcdVerifiesKubelet { get; init; }

    /// <summary>
    /// An optional callback that is called when an installation step has made its last change and is waiting for that change to take
    /// effect. The caller can use the waiting time to start other work.
    /// </summary>
    public Action? OnWaiting { get; init; }

    /// <summary>The current time, against which the validity periods of certificates are checked.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>
    /// A cached response from the host to an earlier query; null if there is none. The response is still valid, because the host has stayed
    /// locked and unchanged since that query.
    /// </summary>
    public HostAnswer? CachedAnswer { get; init; }

    /// <summary>
    /// Queries the host for an installation step. If a <see cref="Hook"/> is set, its additional queries run in the same SSH round trip,
    /// and it also receives the host's response.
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
