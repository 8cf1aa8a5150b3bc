using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// Retries an SSH connection that the host closed before sending its SSH banner. sshd closes connections in this way while too many other
/// logins are pending (sshd_config(5), MaxStartups). Retrying is safe, because no command has run yet. The delay between attempts doubles
/// each time and has random jitter, so that parallel connections do not retry at the same moment. Longer delays apply if sshd has
/// temporarily blocked the workstation's address (PerSourcePenalties).
/// </summary>
internal sealed class RetryingSshConnector(
    ISshConnector connector, Func<TimeSpan, CancellationToken, Task>? wait = null, SshConnectionLog? log = null) : ISshConnector
{
    /// <summary>
    /// The maximum number of attempts to open an SSH connection. All attempts together, including the delays between them, take about 15
    /// seconds.
    /// </summary>
    public const int MaximumAttempts = 10;

    public static readonly TimeSpan MaximumPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    // The delays between connection attempts while sshd blocks the workstation's IP address (see PerSourcePenalties in sshd_config). Such a
    // block usually lasts a little over 15 seconds. Random jitter can shorten each delay by up to half, and even then the delays add up to
    // more than 15 seconds.
    private static readonly TimeSpan[] RateLimitDelays = [TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(15), TimeSpan.FromSeconds(20)];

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
            catch (EtcdSshException e)
                when (e.Id == EtcdError.SshConnectionClosed && subject.Equals(e.Subject) && attempt < MaximumAttempts)
            {
                // Retry only if the target host closed the connection. Do not retry if a jump host closed it, because the connection to the
                // jump host has already been retried separately.
                await (wait ?? Task.Delay)(Pause(attempt), cancellationToken);
            }
            catch (EtcdSshException e)
                when (e.Id == EtcdError.SshRateLimited && subject.Equals(e.Subject) && shutOut < RateLimitDelays.Length)
            {
                TimeSpan pause = WithJitter(RateLimitDelays[shutOut++]);
                log?.Warning($"{e.Message} Trying again in {pause.TotalSeconds:0} seconds.");
                await (wait ?? Task.Delay)(pause, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Returns how long to wait after a failed SSH connection attempt. The base delay doubles with each attempt, up to a maximum. The
    /// result is a random value between 50% and 100% of the base delay.
    /// </summary>
    private static TimeSpan Pause(int attempt)
    {
        TimeSpan most = FirstPause * Math.Pow(2, attempt - 1);
        return WithJitter(most < MaximumPause ? most : MaximumPause);
    }

    private static TimeSpan WithJitter(TimeSpan most) => most * (0.5 + (Random.Shared.NextDouble() / 2));
}
