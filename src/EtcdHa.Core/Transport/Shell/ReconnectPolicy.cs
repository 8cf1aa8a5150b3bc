namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// The policy for retrying an operation after its SSH connection drops. Use this policy only for operations that are safe to repeat.
/// Inspections are safe to repeat. A file copy is safe to repeat if it uploads all files before it moves any of them into place. Some
/// failures are never retried, because a retry would not help or could do harm. These are a rejected host key, a rejected login or
/// password, a sudo failure, a timeout, and a script whose outcome is unknown.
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

    // Checks whether an SSH error means that the connection dropped, in which case the operation is retried. "Host unreachable" and a
    // connect timeout count as a dropped connection only when they occur during a retry. On the first attempt, these two errors are final.
    private static bool IsDrop(EtcdSshException error, int number) => error.Id is EtcdError.SshConnectionLost or EtcdError.SshConnectFailed
        || (number > 1 && error.Id is EtcdError.SshHostUnreachable or EtcdError.SshConnectTimeout);
}
