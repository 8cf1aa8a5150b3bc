namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Runs blocking calls on dedicated threads, so that they do not starve the thread pool that timers and continuations need.
/// </summary>
internal static class Blocking
{
    public static Task Run(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static Task<T> Run<T>(Func<T> function) =>
        Task.Factory.StartNew(function, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Runs a cleanup action in the background after a task ends, regardless of the task's outcome.</summary>
    public static void CleanUpAfter(Task task, Action cleanUp) => task.ContinueWith(
        ended =>
        {
            // Reading the exception keeps it from being reported as unobserved.
            _ = ended.Exception;
            cleanUp();
        },
        CancellationToken.None,
        TaskContinuationOptions.None,
        TaskScheduler.Default);
}
