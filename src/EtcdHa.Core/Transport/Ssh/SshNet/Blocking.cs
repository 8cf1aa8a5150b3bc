namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>Runs what blocks on a thread of its own, away from the pool that timers and continuations need.</summary>
internal static class Blocking
{
    public static Task Run(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static Task<T> Run<T>(Func<T> function) =>
        Task.Factory.StartNew(function, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Clears up once something has ended, in whatever way; nobody waits for it.</summary>
    public static void Afterwards(Task task, Action clear) => task.ContinueWith(
        ended =>
        {
            _ = ended.Exception;
            clear();
        },
        CancellationToken.None,
        TaskContinuationOptions.None,
        TaskScheduler.Default);
}
