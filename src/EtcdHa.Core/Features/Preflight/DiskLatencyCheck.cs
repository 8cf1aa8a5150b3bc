using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Measures the write latency of the disk that holds etcd's data directory. The check times up to 100 writes of 2300 bytes, each with
/// fdatasync, and computes the 99th percentile. The write size comes from the fio test in the etcd documentation. That documentation
/// recommends a 99th percentile below 10 ms. Because a single slow write may be an outlier, the check reports an error only if at least 10%
/// of the writes take longer than etcd's heartbeat interval (100 ms).
/// </summary>
internal static class DiskLatencyCheck
{
    /// <summary>The timeout of the script that measures disk latency. If the script takes longer, the disk is not responding.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Returns the script that measures disk write latency. The script runs for about 1.5 seconds. It preallocates its test file, as etcd
    /// does for its write-ahead log. It reads the duration of each write from dd's output, so that the time to start dd is not counted. On
    /// BusyBox, the script syncs with fsync instead of fdatasync.
    /// </summary>
    /// <param name="isVerdictEnough">Whether the caller needs only a pass or fail result instead of the measured latency. If true, the
    /// script first runs a quicker test that times the writes in batches of ten. The latency limit is 10 ms per write, so the disk passes
    /// immediately if each whole batch takes less than 10 ms.</param>
    public static string Script(EtcdTopology topology, bool isVerdictEnough) => DiskSpace.NearestFunction + $$"""
        read -r id < /proc/sys/kernel/random/uuid
        probe=$(nearest {{PosixShell.Quote(topology.DataDirectory)}})/.etcdha.$id
        {{PosixShell.AtExit("rm -rf -- \"$probe\"")}}
        mkdir -- "$probe" || exit 1
        fill() { dd if=/dev/zero of="$probe/log" bs=2300 count=100 conv="$1" 2>/dev/null; }
        sync=fdatasync
        fill "$sync" || { sync=fsync; fill "$sync"; }
        is_fast() {
            for first in 0 10 20 30 40 50 60 70 80 90; do
                tool_output=$(dd if=/dev/zero of="$probe/log" bs=2300 count=10 seek="$first" conv=notrunc oflag=dsync 2>&1) || return 1
                case $tool_output in *'copied, 0.00'* | *'copied, '*e-0*) ;; *) return 1 ;; esac
            done
        }
        if {{(isVerdictEnough ? "is_fast" : "false")}}; then echo 'latency-low|'; exit 0; fi
        hundredths() { read -r up rest < /proc/uptime; up=1${up%.*}${up#*.}; }
        hundredths
        end=$((up + 150)) count=0
        while [ "$count" -lt 100 ] && [ "$up" -lt "$end" ]; do
            dd if=/dev/zero of="$probe/log" bs=2300 count=1 seek="$count" conv=notrunc,$sync 2>&1 || break
            count=$((count + 1))
            hundredths
        done | sed -n 's/.*copied, \([0-9.e-]*\) s.*/latency|\1/p'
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

        double percentile = Within(0.99), ninety = Within(0.9);
        string finding = FormattableString.Invariant(
            $"99 % of {times.Length} small writes were synced to disk within {percentile:0.0} ms, and 90 % within {ninety:0.0} ms");
        CheckResult result = ninety > Heartbeat.TotalMilliseconds ? Error(Kind, finding, Remedy(percentile))
            : percentile > Slow.TotalMilliseconds ? Warn(Kind, finding, Remedy(percentile))
            : Pass(Kind, finding);
        return result with { Value = TimeSpan.FromMilliseconds(percentile) };

        double Within(double share) => times[(int)Math.Ceiling(share * times.Length) - 1];
    }

    // Returns the advice for a slow disk. The suggested etcd heartbeat interval is longer than the measured disk sync time. The suggested
    // election timeout is ten heartbeats, as etcd's tuning guide recommends.
    private static string Remedy(double milliseconds)
    {
        int heartbeat = Math.Clamp((int)Math.Ceiling(milliseconds * 3 / 100) * 100, 200, 5000);
        return "Put the data directory on a dedicated SSD. If that is not possible, use New-EtcdTopology -ExtraArg "
            + string.Create(CultureInfo.InvariantCulture, $"heartbeat-interval={heartbeat}, election-timeout={10 * heartbeat}.");
    }

    private static double? Milliseconds(string text)
        => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds) && seconds is >= 0 and < 86400
            ? 1000 * seconds
            : null;
}
