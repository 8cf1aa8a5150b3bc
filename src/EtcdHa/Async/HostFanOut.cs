using EtcdHa.Errors;

namespace EtcdHa.Async;

/// <summary>
/// Runs the same work on many hosts in parallel and writes the rows in input order. A failed host causes a non-terminating error that names
/// the host, and the other hosts continue.
/// </summary>
internal static class HostFanOut
{
    /// <summary>The default value of -ThrottleLimit.</summary>
    public const int DefaultThrottleLimit = 16;

    /// <summary>Runs the work for every item and waits until all items are done.</summary>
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
                    // An unrequested cancellation is an untranslated timeout. Report it as an error of this host.
                    bool isTimeout = e is OperationCanceledException && !token.IsCancellationRequested;
                    Exception error = isTimeout ? new TimeoutException(e.Message, e) : e;
                    if (error is not OperationCanceledException)
                    {
                        pipeline.WriteError(ErrorRecords.From(error, name(item), name(item)));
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
