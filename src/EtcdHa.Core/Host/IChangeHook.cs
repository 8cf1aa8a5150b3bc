using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>Told just before and after each batch of changes, which is one round trip's; an exception refuses the batch.</summary>
internal interface IChangeHook
{
    /// <summary>What it wants to know of the host: asked with the look that the changes are decided on.</summary>
    IEnumerable<HostQuery> Queries => [];

    /// <summary>The answer to <see cref="Queries"/>.</summary>
    void Saw(HostAnswer answer)
    {
    }

    /// <summary>The changes are about to be applied; an exception leaves the host as it is.</summary>
    /// <param name="changes">The batch, never empty, unchanged steps left out.</param>
    Task StartingAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken);

    /// <summary>All of them were applied. Not called for a batch that failed.</summary>
    Task EndedAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken);
}

/// <summary>What a step works with.</summary>
internal sealed record StepTools(OperationLog Log, IChangeHook? Hook = null)
{
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>True when the kubelet has an etcd to start, whose health is waited for: that proves that it stays up.</summary>
    public bool EtcdVerifiesKubelet { get; init; }

    /// <summary>Told when a step has made its last change and only waits for its effect; null: nothing else is to be done then.</summary>
    public Action? OnlyWaits { get; init; }

    /// <summary>The time certificates must be valid at.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>A look behind the host's lock, after which nothing was changed; null: there is none.</summary>
    public HostAnswer? Known { get; init; }

    /// <summary>The look that a step decides on, and its watch with it.</summary>
    public async Task<HostAnswer> ObserveAsync(HostSession session, IEnumerable<HostQuery> queries, CancellationToken cancellationToken)
    {
        HostAnswer answer = await session.QueryAsync([.. queries, .. Hook?.Queries ?? []], cancellationToken, known: Known);
        Hook?.Saw(answer);
        return answer;
    }

    public async Task ApplyAsync(IReadOnlyList<StepChange> changes, Func<Task> apply, CancellationToken cancellationToken)
    {
        await (Hook?.StartingAsync(changes, cancellationToken) ?? Task.CompletedTask);
        await apply();
        await (Hook?.EndedAsync(changes, cancellationToken) ?? Task.CompletedTask);
    }
}
