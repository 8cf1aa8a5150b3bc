using System.Threading.Channels;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Status.Collect;

/// <summary>Follows the logs of several hosts. Each host is polled separately, so a host that hangs does not delay the others.</summary>
/// <param name="drain">Waits until the written entries have been consumed. The hosts keep their logs meanwhile.</param>
/// <param name="failed">Called once when a host fails, and again only after that host has answered.</param>
internal sealed class LogFollower(
    ClusterHosts hosts, Action<EtcdLogEntry> write, Func<Task> drain, Action<EtcdMember, EtcdHaException> failed)
{
    private const int MaximumWaitingPolls = 16;

    // An entry waits for the next poll of the other hosts, which may return older entries.
    private static readonly TimeSpan MergeDelay = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan MergeInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);

    private readonly Channel<IReadOnlyList<EtcdLogEntry>> _arrived
        = Channel.CreateBounded<IReadOnlyList<EtcdLogEntry>>(MaximumWaitingPolls);

    /// <summary>Runs until it is cancelled, or until every host has failed in a way that another attempt would not fix.</summary>
    public async Task RunAsync(IEnumerable<MemberLogs> members, CancellationToken cancellationToken)
    {
        var following = Task.WhenAll(members.Select(logs => FollowAsync(logs, cancellationToken)));
        var poll = new Poll(TimeProvider.System, TimeSpan.MaxValue, MergeInterval);
        List<(EtcdLogEntry Entry, TimeSpan Due)> held = [];
        bool hasEnded;
        do
        {
            await poll.PauseAsync(CancellationToken.None);
            hasEnded = following.IsCompleted;
            TimeSpan now = poll.Elapsed;
            while (_arrived.Reader.TryRead(out IReadOnlyList<EtcdLogEntry>? entries))
            {
                held.AddRange(entries.Select(entry => (entry, now + MergeDelay)));
            }

            held = [.. held.OrderBy(item => item.Entry.Time)];
            int ready = hasEnded ? held.Count : held.FindLastIndex(item => item.Due <= now) + 1;
            foreach ((EtcdLogEntry entry, _) in held.Take(ready))
            {
                write(entry);
            }

            held.RemoveRange(0, ready);

            // After a cancellation, the loop still waits for the hosts' scripts to end.
            await drain().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!hasEnded);

        await following;
    }

    // A rejected login or password is not repeated, because that could lock the account.
    private static bool IsTemporary(EtcdHaException error) => error.Id is EtcdError.SshConnectionLost or EtcdError.SshConnectFailed
        or EtcdError.SshHostUnreachable or EtcdError.SshConnectTimeout or EtcdError.SshConnectionClosed or EtcdError.SshProxyCommandFailed
        or EtcdError.SshUnreachableFromJumpHost or EtcdError.RemoteCommandTimeout or EtcdError.RemoteScriptKilled;

    private async Task FollowAsync(MemberLogs logs, CancellationToken cancellationToken)
    {
        var retry = new Poll(TimeProvider.System, TimeSpan.MaxValue, RetryInterval);
        bool hasFailed = false;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                HostSession session = await hosts.OpenAsync(logs.Member, cancellationToken);
                await _arrived.Writer.WriteAsync(await logs.NextAsync(session, cancellationToken), cancellationToken);
                hasFailed = false;
            }
            catch (EtcdHaException e)
            {
                if (!hasFailed || !IsTemporary(e))
                {
                    failed(logs.Member, e);
                }

                if (!IsTemporary(e))
                {
                    return;
                }

                hasFailed = true;
                await hosts.CloseAsync(logs.Member);
                await retry.PauseAsync(cancellationToken);
            }
        }
    }
}
