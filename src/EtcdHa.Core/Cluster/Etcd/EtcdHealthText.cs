using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Formats text as etcdctl does, for users and scripts that compare or parse etcdctl's output.</summary>
internal static partial class EtcdHealthText
{
    /// <summary>The prefix of etcdctl's error for active alarms. The alarm names follow.</summary>
    public const string ActiveAlarms = "Active Alarm(s): ";

    private static readonly string[] SizeUnits = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];

    /// <summary>Formats a result like <c>etcdctl endpoint health -w simple</c>. The error may be more detailed than etcdctl's.</summary>
    public static string Simple(EtcdEndpointHealth row) => row.Healthy
        ? $"{row.Endpoint} is healthy: successfully committed proposal: took = {Duration(row.Took)}"
        : $"{row.Endpoint} is unhealthy: failed to commit proposal: {Error(row)}";

    /// <summary>As in etcdctl, a list of alarms ends with a space, and a timeout has Go's words.</summary>
    internal static string Error(EtcdEndpointHealth row) => row.Error.StartsWith(ActiveAlarms, StringComparison.Ordinal)
        ? row.Error.TrimEnd() + ' '
        : NoAnswer().Replace(row.Error, "context deadline exceeded");

    /// <summary>Formats a duration like Go's <c>time.Duration</c>, such as <c>12.1ms</c> or <c>1m0.5s</c>.</summary>
    public static string Duration(TimeSpan time) => Duration((Int128)time.Ticks * TimeSpan.NanosecondsPerTick);

    public static string Duration(Int128 nanoseconds)
    {
        Int128 size = Int128.Abs(nanoseconds);
        string sign = nanoseconds < 0 ? "-" : "";
        return sign + (long)Int128.Min(size, 1_000_000_000) switch
        {
            0 => "0s",
            < 1_000 => $"{size}ns",
            < 1_000_000 => Decimal(size, 1_000) + "\u00b5s",
            < 1_000_000_000 => Decimal(size, 1_000_000) + "ms",
            _ => FromSeconds(size),
        };
    }

    /// <summary>Formats a size like go-humanize's <c>Bytes</c>, which etcdctl uses: <c>20 kB</c>, <c>2.1 MB</c>.</summary>
    public static string Size(long bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        if (bytes < 10)
        {
            return $"{bytes} B";
        }

        int unit = 0;
        double scale = 1;
        for (long rest = bytes; rest >= 1000; rest /= 1000)
        {
            unit++;
            scale *= 1000;
        }

        double value = Math.Floor((bytes / scale * 10) + 0.5) / 10;
        string number = value < 10
            ? value.ToString("0.0", CultureInfo.InvariantCulture)
            : Math.Round(value, MidpointRounding.ToEven).ToString("0", CultureInfo.InvariantCulture);
        return $"{number} {SizeUnits[unit]}";
    }

    /// <summary>Returns etcdctl's name for an alarm type of etcd's protocol.</summary>
    internal static string Alarm(int type) => type switch
    {
        1 => "NOSPACE",
        2 => "CORRUPT",
        _ => "UNKNOWN",
    };

    private static string FromSeconds(Int128 nanoseconds)
    {
        const long minute = 60_000_000_000;
        Int128 minutes = nanoseconds / minute;
        string seconds = Decimal(nanoseconds % minute, 1_000_000_000) + "s";
        if (minutes == 0)
        {
            return seconds;
        }

        return minutes < 60 ? $"{minutes}m{seconds}" : $"{minutes / 60}h{minutes % 60}m{seconds}";
    }

    private static string Decimal(Int128 value, long unit)
    {
        string fraction = (value % unit).ToString(CultureInfo.InvariantCulture)
            .PadLeft((int)Math.Log10(unit), '0')
            .TrimEnd('0');
        return fraction.Length == 0 ? $"{value / unit}" : $"{value / unit}.{fraction}";
    }

    [GeneratedRegex("no answer within [0-9.]+ s", RegexOptions.CultureInvariant)]
    private static partial Regex NoAnswer();
}
