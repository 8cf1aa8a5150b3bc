namespace EtcdHa.Core.Staging;

/// <summary>Waits for private keys that are generated on the thread pool, and disposes of them if the wait fails or is canceled.</summary>
internal static class KeyGeneration
{
    // If any task fails, the keys of the others are disposed of.
    public static async Task<T[]> AllOrNone<T>(IEnumerable<Task<T>> generating)
        where T : IDisposable
    {
        Task<T>[] tasks = [.. generating];
        try
        {
            return await Task.WhenAll(tasks).ConfigureAwait(false);
        }
        catch
        {
            foreach (Task<T> task in tasks.Where(t => t.IsCompletedSuccessfully))
            {
                (await task.ConfigureAwait(false)).Dispose();
            }

            throw;
        }
    }

    // Key generation cannot be interrupted. After a cancellation, the keys are disposed of when the task finishes.
    public static async Task<T[]> OrDispose<T>(this Task<T[]> generating, CancellationToken cancellationToken)
        where T : IDisposable
    {
        try
        {
            return await generating.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = generating.ContinueWith(
                m => DisposeAll(m.Result), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
            throw;
        }
    }

    public static void DisposeAll<T>(T[] made)
        where T : IDisposable
    {
        foreach (T key in made)
        {
            key.Dispose();
        }
    }
}
