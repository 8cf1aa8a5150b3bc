using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// Connects again when a host hung up before it said who it is: sshd does so while too many others are logging in (sshd_config(5),
/// MaxStartups). Nothing has been done by then. The pauses double, and are drawn at random, so that hosts and workstations that were
/// refused together do not come back together. An sshd that shuts an address out for a while (PerSourcePenalties) is given longer.
/// </summary>
internal sealed class RetryingSshConnector(
    ISshConnector connector, Func<TimeSpan, CancellationToken, Task>? wait = null, SshConnectionLog? log = null) : ISshConnector
{
    /// <summary>How often a host is dialled: with the pauses between, about 15 seconds.</summary>
    public const int MaximumAttempts = 10;

    public static readonly TimeSpan MaximumPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    // sshd shuts out for 15 seconds at least (PerSourcePenalties, min), and mostly for a little more: half of these pauses outlasts that.
    private static readonly TimeSpan[] PausesShutOut = [TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(15), TimeSpan.FromSeconds(20)];

    public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        string subject = target.ToString();
        int shutOut = 0;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await connector.ConnectAsync(target, cancellationToken);
            }
            catch (EtcdSshException e) when (e.Id == EtcdError.SshHungUp && subject.Equals(e.Subject) && attempt < MaximumAttempts)
            {
                // A jump host that hung up has been dialled again already.
                await (wait ?? Task.Delay)(Pause(attempt), cancellationToken);
            }
            catch (EtcdSshException e) when (e.Id == EtcdError.SshShutOut && subject.Equals(e.Subject) && shutOut < PausesShutOut.Length)
            {
                TimeSpan pause = Some(PausesShutOut[shutOut++]);
                log?.Warning($"{e.Message} Trying again in {pause.TotalSeconds:0} seconds.");
                await (wait ?? Task.Delay)(pause, cancellationToken);
            }
        }
    }

    /// <summary>The pause after an attempt: at least half of what its number allows.</summary>
    private static TimeSpan Pause(int attempt)
    {
        TimeSpan most = FirstPause * Math.Pow(2, attempt - 1);
        return Some(most < MaximumPause ? most : MaximumPause);
    }

    private static TimeSpan Some(TimeSpan most) => most * (0.5 + (Random.Shared.NextDouble() / 2));
}
