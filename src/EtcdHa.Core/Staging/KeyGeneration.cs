namespace EtcdHa.Core.Staging;

/// <summary>
/// Helper methods that wait for private keys to be generated on the thread pool. If the wait fails or is cancelled, the generated keys are
/// disposed of.
/// </summary>
internal static class KeyGeneration
{
    // Waits for all key generation tasks. If any task fails, disposes of the private keys that the other tasks generated.
    public static async Task<T[]> AllOrNone<T>(IEnumerable<Task<T>> making)
        where T : IDisposable
    {
        Task<T>[] tasks = [.. making];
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

    // Waits for a task that generates private keys. The task itself cannot be interrupted. If the wait is cancelled, the method stops
    // waiting at once, and the keys are disposed of when the task finishes.
    public static async Task<T[]> OrDispose<T>(this Task<T[]> making, CancellationToken cancellationToken)
        where T : IDisposable
    {
        try
        {
            return await making.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = making.ContinueWith(
                m => DisposeAll(m.Result), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
            throw;
        }
    }

    public static void DisposeAll<T>(T[] made)
        where T : IDisposable => Array.ForEach(made, m => m.Dispose());
}
