using System.Globalization;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// How long a write of an entry of etcd's log takes until it is on the disk of the data directory: the 99th percentile of at most 100
/// writes of 2300 bytes with fdatasync, the sizes of the fio test etcd's documentation advises. etcd: "the 99th percentile of fdatasync
/// durations should be less than 10ms". An error where one write in ten takes longer than a heartbeat: a single one may be chance.
/// </summary>
internal static class DiskLatencyCheck
{
    /// <summary>Time the writes may take; a script that takes longer hangs on its disk.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The script, for about 1.5 seconds. The file has its blocks before the first write is timed, as etcd's log has, and dd counts the
    /// time itself, so that the start of a program is not part of it. busybox has fsync in the place of fdatasync.
    /// </summary>
    /// <param name="isVerdictEnough">True: they are tried ten at a time first. Where each ten take under 10 ms, so does each one.</param>
    public static string Script(EtcdTopology topology, bool isVerdictEnough) => PreflightFunctions.Nearest + $$"""
        read -r id < /proc/sys/kernel/random/uuid
        probe=$(nearest {{PosixShell.Quote(topology.DataDirectory)}})/.etcdha.$id
        {{PosixShell.AtExit("rm -rf -- \"$probe\"")}}
        mkdir -- "$probe" || exit 1
        fill() { dd if=/dev/zero of="$probe/log" bs=2300 count=100 conv="$1" 2>/dev/null; }
        sync=fdatasync
        fill "$sync" || { sync=fsync; fill "$sync"; }
        is_fast() {
            for first in 0 10 20 30 40 50 60 70 80 90; do
                said=$(dd if=/dev/zero of="$probe/log" bs=2300 count=10 seek="$first" conv=notrunc oflag=dsync 2>&1) || return 1
                case $said in *'copied, 0.00'* | *'copied, '*e-0*) ;; *) return 1 ;; esac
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
            return answer.Value("latency-low") is not null ? Pass(Kind, "each of 100 small writes is on the disk within 10 ms")
                : Unknown(Kind, "how long its disk takes to sync a write");
        }

        double percentile = Within(0.99), ninety = Within(0.9);
        string told = FormattableString.Invariant(
            $"99 % of {times.Length} small writes are on the disk within {percentile:0.0} ms, 90 % within {ninety:0.0} ms");
        CheckResult result = ninety > Heartbeat.TotalMilliseconds ? Error(Kind, told, Remedy(percentile))
            : percentile > Slow.TotalMilliseconds ? Warn(Kind, told, Remedy(percentile))
            : Pass(Kind, told);
        return result with { Value = TimeSpan.FromMilliseconds(percentile) };

        double Within(double share) => times[(int)Math.Ceiling(share * times.Length) - 1];
    }

    // An election must outlast several heartbeats, and a heartbeat the sync of a write; etcd's tuning guide: ten to one.
    private static string Remedy(double milliseconds)
    {
        int heartbeat = Math.Clamp((int)Math.Ceiling(milliseconds * 3 / 100) * 100, 200, 5000);
        return "Give the data directory a disk of its own, an SSD. Where it must stay: New-EtcdTopology -ExtraArg "
            + string.Create(CultureInfo.InvariantCulture, $"heartbeat-interval={heartbeat}, election-timeout={10 * heartbeat}.");
    }

    private static double? Milliseconds(string text)
        => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds) && seconds is >= 0 and < 86400
            ? 1000 * seconds
            : null;
}
