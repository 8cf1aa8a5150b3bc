using EtcdHa.Errors;

namespace EtcdHa.Async;

/// <summary>
/// Runs a callback for many hosts in parallel, and writes the results to the pipeline in the order in which the hosts were given. If the
/// callback fails for a host, a non-terminating error names that host, and the other hosts are still processed.
/// </summary>
internal static class HostFanOut
{
    /// <summary>The default value of -ThrottleLimit.</summary>
    public const int DefaultThrottleLimit = 16;

    /// <summary>Calls <paramref name="work"/> for all items in parallel, and waits until every call has finished.</summary>
    public static async Task RunAsync<T>(
        IPipeline pipeline,
        string activity,
        IReadOnlyCollection<T> items,
        Func<T, string> name,
        int throttleLimit,
        Func<T, HostOutput, CancellationToken, Task> work,
        CancellationToken cancellationToken,
        string unit = "hosts")
    {
        var progress = new HostProgress(pipeline, activity, items.Count, TimeProvider.System, unit);
        var rows = new OrderedRows(pipeline, items.Count);
        var errors = new HostErrors(pipeline);
        var options = new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken };
        try
        {
            await Parallel.ForEachAsync(items.Select((item, place) => (item, place)), options, async (host, token) =>
            {
                (T item, int place) = host;
                using HostProgress.Child child = progress.Start(name(item));
                try
                {
                    await work(item, new HostOutput(pipeline, child, row => rows.Write(place, row)), token);
                }
                catch (TerminatingErrorException)
                {
                    throw;
                }
                catch (Exception e) when (!cancellationToken.IsCancellationRequested)
                {
                    // If the user did not cancel the command, the cancellation came from an internal timeout. Report that timeout as an
                    // error for this host.
                    bool isTimeout = e is OperationCanceledException && !token.IsCancellationRequested;
                    Exception error = isTimeout ? new TimeoutException(e.Message, e) : e;
                    if (error is not OperationCanceledException)
                    {
                        errors.Write(error, name(item), name(item));
                    }
                }
                finally
                {
                    rows.End(place);
                }
            });
        }
        finally
        {
            progress.Complete();
        }
    }
}
