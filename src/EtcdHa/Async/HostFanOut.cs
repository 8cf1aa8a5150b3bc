using EtcdHa.Errors;

namespace EtcdHa.Async;

/// <summary>
/// Works on many hosts in parallel, and writes the results in host order. A host that fails gets a non-terminating error, and the other
/// hosts continue.
/// </summary>
internal static class HostFanOut
{
    public const int DefaultThrottleLimit = 16;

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
                    // The user did not cancel the command, so a cancellation comes from an internal timeout.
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
