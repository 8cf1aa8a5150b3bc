namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The rivals take turns, so that other load on the machine slows all of them equally.</summary>
internal static class Rounds
{
    /// <returns>For each rival, its value in every round.</returns>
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
}
