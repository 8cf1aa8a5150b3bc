using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>Reads the runs in a host's journal, and breaks the host's lock.</summary>
internal static class HostRuns
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Returns every run in the host's journal and the run that holds the lock, newest first. Changes nothing.</summary>
    public static async Task<IReadOnlyList<EtcdRunJournal>> ReadAsync(HostSession session, CancellationToken cancellationToken)
    {
        RemoteOutput answer = await session.RunAsync("read the journal", HostLockScript.ReadJournal, Timeout, cancellationToken, repeatable: true);
        return RunJournalReader.ReadAll(answer.ThrowIfFailed().Answer);
    }

    /// <returns>The run that held the lock; null if the host was not locked.</returns>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: a step of that run is still running, or another run has since acquired the
    /// lock.</exception>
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
