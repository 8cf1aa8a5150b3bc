namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// The retry policy for steps that fail because the SSH connection dropped. Use it only for idempotent steps: inspections, and file copies
/// that stage all files before renaming any. Errors that a retry cannot fix or could make worse are never retried: a rejected host key,
/// login or password, a sudo failure, a timeout, and scripts whose result is unknown.
/// </summary>
/// <param name="Delays">The delay before each retry; empty for a single attempt.</param>
internal sealed record ReconnectPolicy(IReadOnlyList<TimeSpan> Delays)
{
    /// <summary>Three attempts, with 0.5 s and 2 s between them.</summary>
    public static ReconnectPolicy Default { get; } = new([TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(2)]);

    public static ReconnectPolicy Never { get; } = new([]);

    /// <summary>Runs a step, and retries the step each time the connection drops.</summary>
    /// <param name="attempt">The step. It receives the attempt number, starting at 1, and must reconnect from attempt 2 on.</param>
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

    // A host that is unreachable on the first attempt fails immediately. A host that becomes unreachable after a drop is retried.
    private static bool IsDrop(EtcdSshException error, int number) => error.Id is EtcdError.SshConnectionLost or EtcdError.SshConnectFailed
        || (number > 1 && error.Id is EtcdError.SshHostUnreachable or EtcdError.SshConnectTimeout);
}
