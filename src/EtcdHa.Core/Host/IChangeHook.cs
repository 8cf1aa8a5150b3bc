using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// A hook that is called before and after each batch of changes to a host. A batch is the set of changes that are applied in one SSH round
/// trip. The hook can prevent a batch by throwing an exception.
/// </summary>
internal interface IChangeHook
{
    /// <summary>
    /// The queries that the implementing class needs to run on the host. To save an SSH round trip, EtcdHa sends these queries together
    /// with the queries of the current installation step.
    /// </summary>
    IEnumerable<HostQuery> Queries => [];

    /// <summary>Called with the host's response to the queries in the <see cref="Queries"/> property.</summary>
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
/// The settings for one installation step on a host, such as copying files or configuring the kubelet. They include the log that the step
/// writes to, and an optional hook that is called before and after the step changes the host.
/// </summary>
internal sealed record StepTools(OperationLog Log, IChangeHook? Hook = null)
{
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the caller will wait for etcd to become healthy after the kubelet is configured. If true, EtcdHa skips its separate check
    /// that the kubelet keeps running, because a healthy etcd proves that the kubelet works.
    /// </summary>
    public bool EtcdVerifiesKubelet { get; init; }

    /// <summary>The current time, against which the validity periods of certificates are checked.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>
    /// The host's response to an earlier query, which can be reused instead of querying again; null if there is none. The response is still
    /// valid, because the host has stayed locked and unchanged since that query.
    /// </summary>
    public HostAnswer? CachedAnswer { get; init; }

    /// <summary>
    /// Runs an installation step's read-only queries on a host. If the <see cref="Hook"/> property is set, the hook's own queries run in
    /// the same SSH round trip, and the hook also receives the host's response.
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
