using System.Diagnostics;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>A clock for timeouts and log lines. No test asserts on it.</summary>
internal sealed class LabClock
{
    private readonly long _start = Stopwatch.GetTimestamp();

    public double Seconds => Stopwatch.GetElapsedTime(_start).TotalSeconds;

    /// <summary>Repeats a query until its result is accepted or the time is over.</summary>
    /// <returns>The last result.</returns>
    public static T Poll<T>(double seconds, Func<T> query, Func<T, bool> accept)
    {
        var clock = new LabClock();
        T result = query();
        while (!accept(result) && clock.Seconds < seconds)
        {
            Thread.Sleep(500);
            result = query();
        }

        return result;
    }
}
