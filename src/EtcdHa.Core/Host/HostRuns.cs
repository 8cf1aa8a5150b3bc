using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>The runs a host's journal tells of, and its lock.</summary>
internal static class HostRuns
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Every run in the host's journal and the holder of its lock, newest first. It changes nothing.</summary>
    public static async Task<IReadOnlyList<EtcdRunJournal>> ReadAsync(HostSession session, CancellationToken cancellationToken)
    {
        RemoteOutput answer = await session.RunAsync("read the journal", HostLockScript.Tell, Timeout, cancellationToken, repeatable: true);
        return RunJournalReader.ReadAll(answer.ThrowIfFailed().Answer);
    }

    /// <returns>Whose it was; null when it was nobody's.</returns>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: a step of that run goes on, or another run has the lock by now.</exception>
    public static async Task<EtcdRunJournal?> BreakLockAsync(HostSession session, CancellationToken cancellationToken)
    {
        RemoteOutput answer = await session.RunAsync("break the lock", HostLockScript.Break, Timeout, cancellationToken);
        EtcdRunJournal? holder = RunJournalReader.Holder(answer.Answer);
        if (answer.ExitCode == HostLockScript.Locked && holder is not null)
        {
            throw RunText.Locked(holder);
        }

        answer.ThrowIfFailed();
        return holder;
    }
}
