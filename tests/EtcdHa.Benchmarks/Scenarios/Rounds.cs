using System.Diagnostics;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Rivals take turns, so that a machine with other work slows all of them alike.</summary>
internal static class Rounds
{
    /// <returns>Of each rival the value of every round.</returns>
    public static async Task<List<double>[]> TakeAsync(int rounds, params Func<Task<double>>[] rivals)
    {
        List<double>[] values = [.. rivals.Select(_ => new List<double>())];
        for (int round = 0; round < rounds; round++)
        {
            for (int rival = 0; rival < rivals.Length; rival++)
            {
                values[rival].Add(Math.Round(await rivals[rival](), 1));
            }
        }

        return values;
    }

    /// <returns>Milliseconds.</returns>
    public static async Task<double> TimeAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }
}
