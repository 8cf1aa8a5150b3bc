namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Retries an operation after its connection drops. Use it only for what is safe to repeat, such as an inspection, or a copy that uploads
/// all files before it moves any. It never retries after a rejected host key, login or password, a sudo failure, a timeout, or a script
/// whose outcome is unknown, because that would not help or could do harm.
/// </summary>
/// <param name="Delays">The delay before each retry; empty for a single attempt.</param>
internal sealed record ReconnectPolicy(IReadOnlyList<TimeSpan> Delays)
{
    public static ReconnectPolicy Default { get; } = new([TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(2)]);

    public static ReconnectPolicy Never { get; } = new([]);

    /// <param name="attempt">Receives the attempt's number, starting at 1, and must reconnect from attempt 2 on.</param>
    /// <param name="dropped">Called before each delay with the error, the number of the next attempt, and the delay.</param>
    /// <exception cref="EtcdSshException">The error of the last attempt, if the connection dropped in every attempt.</exception>
    public async Task<T> RunAsync<T>(
        Func<int, Task<T>> attempt, Action<EtcdSshException, int, TimeSpan> dropped, CancellationToken cancellationToken)
    {
        for (int number = 1; ; number++)
        {
            try
            {
                return await attempt(number);
            }
            catch (EtcdSshException e) when (number <= Delays.Count && IsDrop(e, number) && !cancellationToken.IsCancellationRequested)
            {
                dropped(e, number + 1, Delays[number - 1]);
                await Task.Delay(Delays[number - 1], cancellationToken);
            }
        }
    }

    // An unreachable host or a connect timeout is retried only after an earlier attempt has lost its connection.
    private static bool IsDrop(EtcdSshException error, int number) => error.Id is EtcdError.SshConnectionLost or EtcdError.SshConnectFailed
        || (number > 1 && error.Id is EtcdError.SshHostUnreachable or EtcdError.SshConnectTimeout or EtcdError.SshProxyCommandFailed);
}
