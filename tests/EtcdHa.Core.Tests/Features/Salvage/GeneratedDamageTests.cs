using EtcdHa.Core.Tests.Documents.Snapshots;
using Mvccpb;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>
/// Salvages databases and logs that real etcd has written, after the damage of a power loss (etcd-io/etcd#10722) or a failing disk. The
/// output has the share of exact keys, and the numbers of keys that are wrong, wrong but not listed, corrupt but not listed, and listed.
/// </summary>
[Integration]
public sealed class GeneratedDamageTests(ITestOutputHelper output)
{
    private const int Tries = 4;

    // The share of exact keys without any log.
    private static readonly Dictionary<string, double> LeastShare = new()
    {
        ["5 s"] = 0.98,
        ["30 s"] = 0.92,
        ["30 s, in sectors"] = 0.8,
        ["last 30 s"] = 0.85,
        ["meta"] = 1,
        ["branches"] = 0.9,
        ["ten pages"] = 0.97,
        ["256 KiB"] = 0.85,
        ["tail"] = 0.75,
        ["bit flips"] = 0.98,
        ["empty"] = 0,
    };

    public static MatrixTheoryData<string, string> Damage => new(["3.4", "3.5"], WrittenDatabase.KindsOfDamage);

    [Theory]
    [MemberData(nameof(Damage))]
    public void A_complete_log_gives_the_exact_keys_and_no_log_adds_a_value_that_etcd_never_stored(string version, string damage)
    {
        Dictionary<string, Outcome[]> outcomes = Salvage(WrittenDatabase.Of(version), $"etcd {version}", damage);

        Assert.All(outcomes["none"], outcome => Assert.InRange(outcome.Share, LeastShare[damage] - 0.03, 1));
        Assert.All(outcomes.Values, tries => Assert.InRange(tries.Average(outcome => outcome.Share), LeastShare[damage], 1));
        if (damage is "5 s" or "last 30 s")
        {
            // Nothing shows whether the last few creations have succeeded.
            Assert.All(outcomes["recent"].Concat(outcomes["gap"]), outcome => Assert.InRange(outcome.Share, 0.995, 1));
            Assert.Empty(outcomes["recent"].Concat(outcomes["gap"]).SelectMany(outcome => outcome.Unlisted));
        }

        Verify(outcomes, damage);
    }

    [Theory]
    [MemberData(nameof(Damage))]
    public void That_also_holds_for_the_requests_that_Kubernetes_does_not_send(string version, string damage)
    {
        Dictionary<string, Outcome[]> outcomes = Salvage(WrittenDatabase.Of(version, isKubernetes: false), $"random {version}", damage);

        Verify(outcomes, damage);
    }

    private static void Verify(Dictionary<string, Outcome[]> outcomes, string damage)
    {
        Assert.Empty(outcomes["complete"].SelectMany(outcome => outcome.Wrong));
        if (damage == "meta")
        {
            Assert.Empty(outcomes.Values.SelectMany(tries => tries).SelectMany(outcome => outcome.Wrong));
        }

        // Changed bytes inside a page can only be found if the log has the value. A warning says so.
        foreach (Outcome outcome in outcomes.Values.SelectMany(tries => tries))
        {
            Assert.Empty(outcome.InventedFromLog);
            if (outcome.Corrupt.Length > 0)
            {
                Assert.True(damage is "bit flips" or "30 s, in sectors", string.Join(' ', outcome.Corrupt));
                Assert.Contains(outcome.Result.Salvage.Warnings(), warning => warning.Contains("damaged without being listed"));
            }
        }
    }

    private Dictionary<string, Outcome[]> Salvage(WrittenDatabase written, string name, string damage)
    {
        Dictionary<string, Outcome[]> outcomes = [];
        foreach (string kind in WrittenDatabase.KindsOfLog)
        {
            byte[]? log = WrittenDatabase.Cut(written.Log, kind);
            Outcome[] tries = [.. Enumerable.Range(0, Tries).Select(seed => new Outcome(written, new(written.Damaged(damage, seed), log)))];
            outcomes[kind] = tries;
            output.WriteLine($"| {name} | {damage} | {kind} | {tries.Average(t => t.Share):P1} | {tries.Sum(t => t.Wrong.Length)} "
                + $"| {tries.Sum(t => t.Unlisted.Length)} | {tries.Sum(t => t.Corrupt.Length)} | {tries.Sum(t => t.Listed)} |");
        }

        return outcomes;
    }

    private sealed record Outcome(WrittenDatabase Truth, SalvagedFile Result)
    {
        /// <summary>The keys that are lost, outdated, corrupt or extra.</summary>
        public string[] Wrong { get; } = [.. Truth.Keys.Keys.Union(Result.Keys.Keys).Where(key => !IsSame(Truth.Keys, Result.Keys, key))];

        public double Share => 1 - ((double)Wrong.Count(Truth.Keys.ContainsKey) / Truth.Keys.Count);

        public string[] Unlisted => [.. Wrong.Where(key => !Result.IsInDoubt(key))];

        public string[] Corrupt => [.. Unlisted.Where(IsInvented)];

        public string[] InventedFromLog => [.. Wrong.Where(key => Result.IsFromLog(key) && IsInvented(key))];

        public int Listed => Result.States.Count(key => !Result.IsFromLog(key.Key));

        private static bool IsSame(Dictionary<string, KeyValue> truth, Dictionary<string, KeyValue> result, string key)
            => truth.TryGetValue(key, out KeyValue? one) && result.TryGetValue(key, out KeyValue? other)
                && (one.Value, one.Lease) == (other.Value, other.Lease);

        private bool IsInvented(string key)
            => Result.Keys.TryGetValue(key, out KeyValue? entry) && !Truth.Stored.Contains((key, entry.Value));
    }
}
