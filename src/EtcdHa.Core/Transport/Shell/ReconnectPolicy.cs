namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// The policy for retrying an operation after its SSH connection drops. Use this policy only for operations that are safe to repeat, such
/// as inspecting a host. A file copy is also safe to repeat, if it uploads all files before it moves any of them into place. The policy
/// never retries after a rejected host key, a rejected login or password, a sudo failure or a timeout. It also never retries a script whose
/// outcome is unknown. In those cases, a retry would not help or could do harm.
/// </summary>
/// <param name="Delays">The delay before each retry; empty for a single attempt.</param>
internal sealed record ReconnectPolicy(IReadOnlyList<TimeSpan> Delays)
{
    /// <summary>The default policy for a dropped SSH connection: retry after 0.5 s, and once more after 2 s.</summary>
    public static ReconnectPolicy Default { get; } = new([TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(2)]);

    public static ReconnectPolicy Never { get; } = new([]);

    /// <summary>Runs an operation, and retries the operation each time the SSH connection drops.</summary>
    /// <param name="attempt">The operation. It receives the attempt number, starting at 1, and must reconnect from attempt 2 on.</param>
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

    // Checks whether an SSH error counts as a dropped connection, which makes EtcdHa retry the operation. An unreachable host or a connect
    // timeout on the first attempt is not retried. If an earlier attempt has already lost its connection, these two errors are retried too.
    private static bool IsDrop(EtcdSshException error, int number) => error.Id is EtcdError.SshConnectionLost or EtcdError.SshConnectFailed
        || (number > 1 && error.Id is EtcdError.SshHostUnreachable or EtcdError.SshConnectTimeout);
}
