using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>A Kubernetes API server that <see cref="ApiServerRollout"/> can change or restart.</summary>
internal interface IApiServer
{
    string HostName { get; }

    /// <summary>Returns null if the SSH login to the host fails.</summary>
    Task<bool?> IsReadyAsync(CancellationToken cancellationToken);
}

/// <summary>Changes the API servers of a control plane one at a time, so that at least one stays ready.</summary>
/// <param name="servers">All API servers, including those that are not changed.</param>
/// <param name="timeout">How long to wait for another API server to become ready.</param>
internal sealed class ApiServerRollout(IReadOnlyList<IApiServer> servers, TimeSpan timeout, TimeProvider clock)
{
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private bool IsSingle => servers.Count == 1;

    /// <summary>A warning to append to a sentence that has no final period. Empty unless there is only one API server.</summary>
    public string OutageNotice => IsSingle
        ? ". This is the only API server, so there will be an outage of the Kubernetes API while it restarts (about a minute)" : "";

    /// <summary>
    /// Restarts the API servers one at a time, starting with those that are not ready. Unlike <c>RunAsync</c>, it does not wait for
    /// another API server to be ready. A failure stops the remaining restarts only if that API server was ready before.
    /// </summary>
    /// <param name="restart">Restarts an API server. Throws unless the API server is ready afterwards.</param>
    /// <returns>The restarts that failed.</returns>
    public static async Task<IReadOnlyList<(string Host, EtcdHaException Error)>> RestartAllAsync<T>(
        IReadOnlyList<T> chosen, Func<T, Task> restart, CancellationToken cancellationToken)
        where T : IApiServer
    {
        List<(string, EtcdHaException)> failures = [];
        foreach (T server in await NotReadyFirstAsync(chosen, cancellationToken))
        {
            // It may have become ready while the previous API servers were restarting.
            bool wasReady = await server.IsReadyAsync(cancellationToken) != false;
            try
            {
                await restart(server);
            }
            catch (EtcdHaException e)
            {
                failures.Add((server.HostName, e));
                if (wasReady)
                {
                    break;
                }
            }
        }

        return failures;
    }

    /// <summary>
    /// Applies a change to the given API servers one at a time, starting with those that are not ready. Stops at the first failure.
    /// </summary>
    /// <param name="needsOther">Returns true for an API server that may be changed only while another API server is ready.</param>
    /// <param name="apply">Changes an API server. Throws unless the API server is ready afterwards.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerAvailabilityAtRisk</c>.</exception>
    public async Task RunAsync<T>(
        IReadOnlyList<T> chosen, Func<T, bool> needsOther, Func<T, Task> apply, CancellationToken cancellationToken)
        where T : IApiServer
    {
        foreach (T server in await NotReadyFirstAsync(chosen, cancellationToken))
        {
            if (needsOther(server) && !IsSingle)
            {
                await WaitUntilNotLastAsync(server, cancellationToken);
            }

            await apply(server);
        }
    }

    private static async Task<IEnumerable<T>> NotReadyFirstAsync<T>(IReadOnlyList<T> chosen, CancellationToken cancellationToken)
        where T : IApiServer
    {
        bool?[] ready = await Task.WhenAll(chosen.Select(server => server.IsReadyAsync(cancellationToken)));
        return chosen.Zip(ready).OrderBy(pair => pair.Second != false).Select(pair => pair.First);
    }

    private async Task WaitUntilNotLastAsync(IApiServer server, CancellationToken cancellationToken)
    {
        IApiServer[] others = [.. servers.Where(other => other.HostName != server.HostName)];
        var poll = new Poll(clock, timeout, Pause);
        while (await MayBeLastReadyAsync())
        {
            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdHostException(EtcdError.ApiServerAvailabilityAtRisk, server.HostName) { Subject = server.HostName };
            }
        }

        async Task<bool> MayBeLastReadyAsync()
        {
            bool?[] othersReady = await Task.WhenAll(others.Select(other => other.IsReadyAsync(cancellationToken)));
            if (othersReady.Any(isReady => isReady == true))
            {
                return false;
            }

            return await server.IsReadyAsync(cancellationToken) != false;
        }
    }
}
