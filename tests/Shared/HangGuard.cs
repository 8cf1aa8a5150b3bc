using System.Runtime.CompilerServices;

namespace EtcdHa.Testing;

/// <summary>Ends a test that would otherwise wait forever. It measures nothing: a test that passes never reaches the limit.</summary>
internal static class HangGuard
{
    /// <summary>The timeout for anything that is expected to finish.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>A timeout that the code under test must not wait for. If it does, <see cref="Limit"/> fails the test first.</summary>
    public static readonly TimeSpan Never = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    public static Task Guarded(this Task task) => task.WaitAsync(Limit, TestContext.Current.CancellationToken);

    public static Task<T> Guarded<T>(this Task<T> task) => task.WaitAsync(Limit, TestContext.Current.CancellationToken);

    /// <summary>Runs a blocking call on a thread of its own and waits for it.</summary>
    public static void Run(Action call)
        => Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Guarded().GetAwaiter().GetResult();

    public static async Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        using var limit = new CancellationTokenSource(Limit);
        while (!condition())
        {
            Assert.False(limit.IsCancellationRequested, "The condition never became true: " + text);
            await Task.Delay(Interval, TestContext.Current.CancellationToken);
        }
    }

    public static void Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "")
        => Assert.True(SpinWait.SpinUntil(condition, Limit), "The condition never became true: " + text);
}
