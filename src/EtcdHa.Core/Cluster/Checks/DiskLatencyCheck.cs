using System.Globalization;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Times up to 100 synced writes of 2300 bytes on the data directory's disk, like the fio test in the etcd documentation, which recommends
/// a 99th percentile below 10 ms. One slow write may be an outlier, so an error requires that at least 10% of the writes, and at least
/// five, exceed the heartbeat interval. On an overloaded host, the times include waits for a processor, and are at most a warning.
/// </summary>
internal static class DiskLatencyCheck
{
    /// <summary>If the script takes longer, the disk is not responding.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private const int FewestSlowWrites = 5;

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SlowProgramStart = TimeSpan.FromMilliseconds(30);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(100);

    /// <param name="isVerdictEnough">If true, a quicker test runs first: the disk passes without a measurement if every batch of ten writes
    /// takes less than the 10 ms allowed for one write.</param>
    public static string Script(EtcdTopology topology, bool isVerdictEnough) => DiskSpace.NearestFunction + $"""
        read -r id < /proc/sys/kernel/random/uuid
        probe=$(nearest {PosixShell.Quote(topology.DataDir)})/.etcdha.$id
        is_verdict_enough={(isVerdictEnough ? "yes" : "")}
        {PosixShell.AtExit("rm -rf -- \"$probe\"")}
        {ShellScript.Load("disk-latency.sh")}
        """;

    public static CheckResult Evaluate(RemoteAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.DiskLatency;
        double[] times = [.. answer.Values("latency").Select(Milliseconds).OfType<double>().Order()];
        if (times.Length == 0)
        {
            return answer.Value("latency-low") is not null ? Pass(Kind, "all 100 small writes were synced to disk within 10 ms")
                : Unknown(Kind, "its disk sync latency");
        }

        double percentile = Within(0.99);
        double ninety = Within(0.9);
        string finding = FormattableString.Invariant(
            $"99 % of {times.Length} small writes were synced to disk within {percentile:0.0} ms, and 90 % within {ninety:0.0} ms");
        int slowWrites = times.Count(time => time > Heartbeat.TotalMilliseconds);
        bool isTooSlow = ninety > Heartbeat.TotalMilliseconds && slowWrites >= FewestSlowWrites;

        // The time between the writes is spent on starting dd, which does not wait for this disk.
        double? programStart = (Milliseconds(answer.Value("latency-total") ?? "") - times.Sum()) / times.Length;
        CheckResult result = percentile switch
        {
            _ when percentile <= Slow.TotalMilliseconds => Pass(Kind, finding),
            _ when programStart > SlowProgramStart.TotalMilliseconds => Warn(
                Kind, $"{finding}, but the host was too busy for a reliable measurement",
                "Reduce the load on the host, and run Test-EtcdHost again."),
            _ when isTooSlow => Error(Kind, finding, Remedy(percentile)),
            _ => Warn(Kind, finding, Remedy(percentile)),
        };
        return result with { Value = TimeSpan.FromMilliseconds(percentile) };

        double Within(double share) => times[(int)Math.Ceiling(share * times.Length) - 1];
    }

    // The suggested heartbeat is longer than the measured sync. The election timeout is ten heartbeats, as etcd's tuning guide recommends.
    private static string Remedy(double milliseconds)
    {
        int heartbeat = Math.Clamp((int)Math.Ceiling(milliseconds * 3 / 100) * 100, 200, 5000);
        return "Put the data directory on a dedicated SSD. If that is not possible, add these to extraArgs in the topology file: "
            + string.Create(CultureInfo.InvariantCulture, $"heartbeat-interval: {heartbeat} and election-timeout: {10 * heartbeat}.");
    }

    private static double? Milliseconds(string text)
        => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds) && seconds is >= 0 and < 86400
            ? 1000 * seconds
            : null;
}
