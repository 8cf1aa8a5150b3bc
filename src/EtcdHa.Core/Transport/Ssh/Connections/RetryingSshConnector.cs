using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// Retries a connection that the host closed before its SSH banner, as sshd does while too many logins are pending (sshd_config(5),
/// MaxStartups). That is safe, because no command has run yet. The delays double, with jitter so that parallel connections do not retry
/// together. They are longer if sshd has blocked the workstation's address (PerSourcePenalties).
/// </summary>
internal sealed class RetryingSshConnector(
    ISshConnector connector, Func<TimeSpan, CancellationToken, Task>? wait = null, SshConnectionLog? log = null) : ISshConnector
{
    /// <summary>Together with their delays, the attempts take about 15 seconds.</summary>
    public const int MaximumAttempts = 10;

    public static readonly TimeSpan MaximumPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    // A block by PerSourcePenalties usually lasts a little over 15 seconds. The delays add up to more even if jitter halves them.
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
                // The subject must be the target, because the connection to a jump host has already been retried separately.
                await (wait ?? Task.Delay)(Pause(attempt), cancellationToken);
            }
            catch (EtcdSshException e)
                when (e.Id == EtcdError.SshRateLimited && subject.Equals(e.Subject) && shutOut < RateLimitDelays.Length)
            {
                TimeSpan pause = WithJitter(RateLimitDelays[shutOut]);
                shutOut++;
                log?.Warning($"{e.Message} Trying again in {pause.TotalSeconds:0} seconds.");
                await (wait ?? Task.Delay)(pause, cancellationToken);
            }
        }
    }

    public TimeSpan SilenceOf(ResolvedSshTarget target) => connector.SilenceOf(target);

    private static TimeSpan Pause(int attempt)
    {
        TimeSpan most = FirstPause * Math.Pow(2, attempt - 1);
        return WithJitter(most < MaximumPause ? most : MaximumPause);
    }

    private static TimeSpan WithJitter(TimeSpan most) => most * (0.5 + (Random.Shared.NextDouble() / 2));
}
