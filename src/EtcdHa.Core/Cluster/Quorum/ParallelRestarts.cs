namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// The restarts of a cluster without quorum. They run in parallel, but a member that is late pauses if the quorum has returned, so that it
/// does not break the quorum again. The paused members then continue one at a time.
/// </summary>
internal sealed class ParallelRestarts(IReadOnlyList<EtcdMember> members)
{
    private readonly Dictionary<string, Restart> _restarts = members.ToDictionary(member => member.Name, _ => new Restart());

    /// <summary>Starts all restarts, and waits until each has finished or paused.</summary>
    /// <param name="restart">Restarts one member, and returns whether it succeeded.</param>
    /// <returns>The members that have paused.</returns>
    public async Task<List<EtcdMember>> RunAsync(Func<EtcdMember, Task<bool>> restart)
    {
        foreach (EtcdMember member in members)
        {
            _restarts[member.Name].Work = restart(member);
        }

        await Task.WhenAll(_restarts.Values.Select(async own => await await Task.WhenAny(own.Work, own.Paused.Task)));
        return [.. members.Where(member => _restarts[member.Name].Paused.Task.IsCompleted)];
    }

    /// <summary>Pauses a member's restart, before its disruption. The restart never continues if an earlier member fails.</summary>
    public Task WaitForTurnAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        _restarts[member.Name].Paused.SetResult(true);
        return _restarts[member.Name].Resumed.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Continues a paused restart, and returns whether it succeeded.</summary>
    public Task<bool> ResumeAsync(EtcdMember member)
    {
        _restarts[member.Name].Resumed.SetResult();
        return _restarts[member.Name].Work;
    }

    private sealed class Restart
    {
        public Task<bool> Work { get; set; } = Task.FromResult(false);

        public TaskCompletionSource<bool> Paused { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Resumed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
