using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Records;

/// <summary>Reads a host's journal of EtcdHa commands, and breaks the host's lock.</summary>
internal static class HostRuns
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>The run that holds the host's lock; null if the host is not locked.</summary>
    public static HostQuery<EtcdRunJournal?> Holder { get; } = new(HostLockScript.ReadHolder, RunJournalReader.Holder);

    /// <summary>
    /// Whether the journal, which keeps the last 20 runs, shows that EtcdHa has installed the member. Install-EtcdCluster also runs on
    /// clusters that were built by hand, but records only a first installation as an operation.
    /// </summary>
    public static HostQuery<bool> HasInstallation { get; } = new(
        $$"""
        for file in /var/lib/etcdha/runs/*; do
            value_after "$file" 'command|' || continue
            case $value in
                Install-EtcdStaticPod) echo 'installed|' ;;
                Install-EtcdCluster) if mentions "$file" '|{{OperationRecord.BeginStep}}'; then echo 'installed|'; fi ;;
            esac
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Value("installed") is not null);

    /// <summary>Returns every run in the journal, newest first, including the one that holds the lock.</summary>
    public static async Task<IReadOnlyList<EtcdRunJournal>> ReadAsync(HostSession session, CancellationToken cancellationToken)
    {
        RemoteOutput output = await session.RunAsync(
            "read the journal", HostLockScript.ReadJournal, Timeout, cancellationToken, repeatable: true);
        return RunJournalReader.ReadAll(output.ThrowIfFailed().Answer);
    }

    /// <returns>The run that held the lock; null if the host was not locked.</returns>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: the holder is still running a script on the host, or a third command took the
    /// lock meanwhile.</exception>
    public static async Task<EtcdRunJournal?> BreakLockAsync(HostSession session, CancellationToken cancellationToken)
    {
        RemoteOutput output = await session.RunAsync("break the lock", HostLockScript.Break, Timeout, cancellationToken);
        EtcdRunJournal? holder = RunJournalReader.Holder(output.Answer);
        if (output.ExitCode == HostLockScript.Locked && holder is not null)
        {
            throw RunText.Locked(holder);
        }

        output.ThrowIfFailed();
        return holder;
    }
}
