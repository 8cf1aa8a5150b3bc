using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// Reads the end of etcd's container log, to explain why etcd exited or does not start. The runtime wraps each line in the CRI format or in
/// Docker's JSON format. etcd's message inside is capnslog text or JSON, which is optional in etcd 3.4 and the default from 3.5 on.
/// </summary>
internal static partial class EtcdLog
{
    /// <summary>Older errors in the log of a running etcd are unlikely to explain its current state.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    private const int MaximumLines = 2;

    // Reads the two newest log files, because a container that has just restarted has logged little. A file that has not changed for 10
    // minutes does not explain a current failure.
    private const string Script = """
        date '+log-time|%s'
        find -L /var/log/pods -path '*/etcd/*.log' -mmin -10 2>/dev/null | xargs -r ls -1tr 2>/dev/null | tail -n 2 |
        while IFS= read -r log; do
            tail -c 32768 -- "$log" | sed 's/^/etcd-log|/'
            echo
        done

        """;

    // Fragments of the log messages with which etcd exits when its data is lost or unusable. A restart does not fix these failures.
    // Sources: log.go (commitTo) in raft, and cluster_util.go and corrupt.go in etcdserver.
    private static readonly string[] DataLossMessages =
        ["tocommit(", "has already been bootstrapped", "found data inconsistency with peers", "has been permanently removed"];

    // Fragments of the messages with which etcd panics on damaged data. A full disk, missing permissions and bugs also cause panics, so
    // a panic alone does not count. Sources: etcd's server/storage and wal, and bbolt's db.go, page.go and freelist.
    private static readonly string[] DamageMessages =
    [
        "snapshot file doesn't exist", "crc mismatch", "invalid database", "checksum error", "file size too small", "freepages:",
        "invalid freelist page", "already freed", "Page expected to be", "invalid page type", "unexpected type/flags",
        "fatal error: fault",
    ];

    private enum Level
    {
        Other,
        Error,
        Fatal,
    }

    /// <param name="maxAge">Older lines, by the host's clock, are ignored.</param>
    public static HostQuery<string> Query(EtcdTopology topology, EtcdMember member, TimeSpan? maxAge = null)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(topology);
        return new(Script, Read) { Needs = [processes] };

        string Read(HostAnswer answer)
        {
            IEnumerable<string> lines = Lines(answer);
            if (maxAge is { } age && long.TryParse(answer.Value("log-time"), CultureInfo.InvariantCulture, out long now))
            {
                lines = Since(lines, DateTimeOffset.FromUnixTimeSeconds(now) - age);
            }

            return LastErrors(lines, answer.Of(processes).Any(p => p.IsOf(topology, member)));
        }
    }

    /// <summary>Returns the lines that <see cref="Query"/> has read, oldest first.</summary>
    public static IEnumerable<string> Lines(HostAnswer answer) => answer.Values("etcd-log");

    /// <summary>Finds the last error with which etcd rejected its command line; null if there is none.</summary>
    /// <returns>The flag as a manifest has it, or an empty text if etcd names no flag; and the error.</returns>
    public static (string Flag, string Error)? RejectedFlag(IEnumerable<string> lines)
    {
        string? error = WholeLines(lines).Select(line => Parse(line).Text)
            .LastOrDefault(text => FlagError().IsMatch(text) || InvalidFlags().IsMatch(text));
        if (error is null)
        {
            return null;
        }

        Match named = NamedFlag().Match(error);
        return (named.Success ? $"--{named.Groups["flag"].Value}={named.Groups["value"].Value}" : "", RemoteText.Clean(error).TrimEnd('.'));
    }

    /// <summary>Returns the port that was in use, according to messages from <see cref="LastErrors"/>; null if there is none.</summary>
    public static int? BusyPort(string errors)
        => AddressInUse().Match(errors) is { Success: true } match ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) : null;

    public static HostQuery<bool> DamageQuery(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        HostQuery<string> all = Query(topology, member);
        HostQuery<string> recent = Query(topology, member, Recent);
        return new("", answer => answer.Of(etcd) is { MayRun: true } host && ReportsDamage(answer.Of(host.HasExited ? all : recent)))
        {
            Needs = [etcd, all],
        };
    }

    /// <summary>Returns the lines written at or after the given time, according to the container runtime's timestamps.</summary>
    public static IEnumerable<string> Since(IEnumerable<string> lines, DateTimeOffset time) => lines.Where(line => TimeOf(line) >= time);

    /// <summary>
    /// Returns at most two messages that explain why etcd exited or is failing, joined by <c>"; "</c>; empty if there is none.
    /// </summary>
    /// <param name="lines">Oldest first.</param>
    /// <param name="isRunning">If etcd is running, only errors are returned.</param>
    public static string LastErrors(IEnumerable<string> lines, bool isRunning)
    {
        (Level Level, string Text)[] messages = [.. WholeLines(lines).Select(Parse).Where(l => l.Text.Length > 0)];
        Level worst = messages.Length == 0 ? Level.Other : messages.Max(l => l.Level);
        if (worst != Level.Other)
        {
            return RemoteText.LastDistinct(messages.Where(l => l.Level == worst).Select(l => l.Text), MaximumLines);
        }

        if (isRunning)
        {
            return "";
        }

        string? flagError = messages.Select(l => l.Text).FirstOrDefault(text => FlagError().IsMatch(text));
        return flagError ?? RemoteText.LastDistinct(messages.Select(l => l.Text), 1);
    }

    /// <summary>Whether messages from <see cref="LastErrors"/> say that the member's data is lost or unusable.</summary>
    public static bool ReportsDataLoss(string errors)
        => DataLossMessages.Any(words => errors.Contains(words, StringComparison.Ordinal)) || ReportsDamage(errors);

    /// <summary>Whether messages from <see cref="LastErrors"/> say that etcd cannot open the member's data because it is damaged.</summary>
    public static bool ReportsDamage(string errors) => DamageMessages.Any(words => errors.Contains(words, StringComparison.Ordinal));

    // The Go runtime writes a crash message in several pieces, which the container runtime may log as partial lines.
    private static IEnumerable<string> WholeLines(IEnumerable<string> lines)
    {
        string text = "";
        foreach (string line in lines)
        {
            text += Unwrap(line);
            if (!Cri().Match(line).Groups["partial"].Success)
            {
                yield return text;
                text = "";
            }
        }

        yield return text;
    }

    private static DateTimeOffset? TimeOf(string line)
    {
        string? text = Cri().IsMatch(line) ? line.Split(' ', 2)[0] : Json(line)?.GetValueOrDefault("time");
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset written) ? written : null;
    }

    private static string Unwrap(string line)
        => Cri().Match(line) is { Success: true } cri ? line[cri.Length..]
            : Json(line) is { } docker && docker.TryGetValue("log", out string? text) ? text.TrimEnd('\n')
            : line;

    private static (Level Level, string Text) Parse(string line)
    {
        if (Json(line) is { } zap && zap.TryGetValue("level", out string? level) && zap.TryGetValue("msg", out string? message))
        {
            Level severity = level switch
            {
                "fatal" or "panic" or "dpanic" => Level.Fatal,
                "error" => Level.Error,
                _ => Level.Other,
            };
            return (severity, zap.TryGetValue("error", out string? error) ? $"{message}: {error}" : message);
        }

        Match capnslog = Capnslog().Match(line);
        return capnslog.Success
            ? (capnslog.Groups[1].Value switch { "C" => Level.Fatal, "E" => Level.Error, _ => Level.Other }, line[capnslog.Length..])
            : (GoCrash().IsMatch(line) ? Level.Fatal : Level.Other, line.Trim());
    }

    // Returns the string properties of a JSON object; null if the line is not a JSON object or is truncated.
    private static Dictionary<string, string>? Json(string line)
    {
        if (!line.StartsWith('{'))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(line);
            return document.RootElement.EnumerateObject().Where(p => p.Value.ValueKind == JsonValueKind.String)
                .DistinctBy(p => p.Name).ToDictionary(p => p.Name, p => p.Value.GetString()!, StringComparer.Ordinal);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    // The prefix of the CRI log format, such as "2026-11-26T15:14:42.123456789Z stderr F text". F is a full line, and P a partial line.
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\S+ (?:stdout|stderr) (?:F|(?<partial>P)) ")]
    private static partial Regex Cri();

    // The error of Go's flag package for an invalid flag. etcd's usage text follows it.
    [GeneratedRegex("^(flag provided but not defined|flag needs an argument|invalid (boolean )?value )")]
    private static partial Regex FlagError();

    // Matches the error for flags that can be parsed but are invalid together (etcdmain/etcd.go).
    [GeneratedRegex("^(failed to verify|error verifying) flags")]
    private static partial Regex InvalidFlags();

    [GeneratedRegex(@"^(flag [a-z ]+: |invalid (boolean )?value ""(?<value>[^""]*)"" for (flag )?)-+(?<flag>[\w.-]+)")]
    private static partial Regex NamedFlag();

    [GeneratedRegex(@":([0-9]{1,5}): bind: address already in use")]
    private static partial Regex AddressInUse();

    // Matches the line with which the Go runtime reports a crash. A stack trace follows it.
    [GeneratedRegex("^(panic|fatal error): ")]
    private static partial Regex GoCrash();

    // The prefix of etcd's older log format (github.com/coreos/pkg/capnslog), such as "2019-06-11 12:03:35.456789 C | package: text".
    [GeneratedRegex(@"^\d{4}-\d\d-\d\d [\d:.]+ ([A-Z]) \| (?:[\w/.-]+: )?")]
    private static partial Regex Capnslog();
}
