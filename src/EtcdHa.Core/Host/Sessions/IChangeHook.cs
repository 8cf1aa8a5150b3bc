using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>Called before and after each batch of changes, which is what one round trip applies to a host.</summary>
internal interface IChangeHook
{
    /// <summary>The hook's own queries. They are sent with the caller's, which saves a round trip.</summary>
    IEnumerable<HostQuery> Queries => [];

    /// <summary>Receives the answer to <see cref="Queries"/>.</summary>
    void OnObserved(HostAnswer answer)
    {
    }

    /// <summary>If this method throws, the batch is not applied.</summary>
    /// <param name="changes">Never empty, and without unchanged items.</param>
    Task StartingAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken);

    /// <summary>Not called if the batch failed.</summary>
    Task EndedAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken);
}

/// <summary>The log, the optional hook and the settings for installing something on a host, such as its files or its kubelet.</summary>
internal sealed record ChangeTools(OperationLog Log, IChangeHook? Hook = null)
{
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the caller will wait for a healthy etcd. That shows that the kubelet works, so the check that it keeps running is skipped.
    /// </summary>
    public bool EtcdVerifiesKubelet { get; init; }

    /// <summary>The time at which certificates must be valid.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>An earlier answer that is still valid, because the host has stayed locked and unchanged; null if there is none.</summary>
    public HostAnswer? CachedAnswer { get; init; }

    /// <summary>Runs the queries and those of the <see cref="Hook"/> in one round trip, and passes the answer to the hook.</summary>
    public async Task<HostAnswer> ObserveAsync(HostSession session, IEnumerable<HostQuery> queries, CancellationToken cancellationToken)
    {
        HostAnswer answer = await session.QueryAsync([.. queries, .. Hook?.Queries ?? []], cancellationToken, known: CachedAnswer);
        Hook?.OnObserved(answer);
        return answer;
    }

    public async Task ApplyAsync(IReadOnlyList<ItemChange> changes, Func<Task> apply, CancellationToken cancellationToken)
    {
        if (Hook is not null)
        {
            await Hook.StartingAsync(changes, cancellationToken);
        }

        await apply();
        if (Hook is not null)
        {
            await Hook.EndedAsync(changes, cancellationToken);
        }
    }
}
