using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// Reads the end of etcd's container log from the kubelet's log directory, to explain why etcd exited or does not start. It parses the
/// container runtime's formats (CRI and Docker JSON) and etcd's formats (JSON, the default from 3.5 and optional in 3.4, and the older
/// capnslog text).
/// </summary>
internal static partial class EtcdLog
{
    private const int MaximumLines = 2;

    // Only logs from the last 10 minutes are read, because an old exit explains nothing. The previous container's log is included, because
    // a container that has just started has logged little.
    private const string Script = """
        date '+log-time|%s'
        find -L /var/log/pods -path '*/etcd/*.log' -mmin -10 2>/dev/null | xargs -r ls -1tr 2>/dev/null | tail -n 2 |
        while IFS= read -r log; do
            tail -c 32768 -- "$log" | sed 's/^/etcd-log|/'
            echo
        done

        """;

    private enum Level
    {
        Other,
        Error,
        Fatal,
    }

    /// <param name="maxAge">Lines that are older by the host's clock are ignored.</param>
    public static HostQuery<string> Query(EtcdTopology topology, EtcdMember member, TimeSpan? maxAge = null)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(topology);
        return new(Script, Read) { Needs = [processes] };

        string Read(HostAnswer answer)
        {
            IEnumerable<string> lines = answer.Values("etcd-log");
            if (maxAge is { } age && long.TryParse(answer.Value("log-time"), CultureInfo.InvariantCulture, out long now))
            {
                lines = Since(lines, DateTimeOffset.FromUnixTimeSeconds(now) - age);
            }

            return LastErrors(lines, answer.Of(processes).Any(p => p.IsOf(topology, member)));
        }
    }

    /// <summary>Returns the lines whose container runtime timestamp is at or after a time.</summary>
    public static IEnumerable<string> Since(IEnumerable<string> lines, DateTimeOffset time) => lines.Where(line
        => DateTimeOffset.TryParse(
            Cri().IsMatch(line) ? line.Split(' ', 2)[0] : Json(line)?.GetValueOrDefault("time"), CultureInfo.InvariantCulture,
            out DateTimeOffset written) && written >= time);

    /// <summary>Returns the log messages that explain why etcd exited. Has no side effects.</summary>
    /// <param name="lines">The log's lines, oldest first.</param>
    /// <param name="isRunning">Whether etcd is running. If it is, only error messages are returned.</param>
    /// <returns>At most two lines, joined by <c>"; "</c>; empty when there are none.</returns>
    public static string LastErrors(IEnumerable<string> lines, bool isRunning)
    {
        (Level Level, string Text)[] said = [.. lines.Select(l => Parse(Unwrap(l))).Where(l => l.Text.Length > 0)];
        Level worst = said.Length == 0 ? Level.Other : said.Max(l => l.Level);
        string? flagError = said.Select(l => l.Text).FirstOrDefault(text => FlagError().IsMatch(text));
        return worst == Level.Other && isRunning ? ""
            : worst == Level.Other && flagError is not null ? flagError
            : RemoteText.LastDistinct(said.Where(l => l.Level == worst).Select(l => l.Text), worst == Level.Other ? 1 : MaximumLines);
    }

    private static string Unwrap(string line)
        => Cri().Match(line) is { Success: true } cri ? line[cri.Length..]
            : Json(line) is { } docker && docker.TryGetValue("log", out string? text) ? text.TrimEnd('\n')
            : line;

    private static (Level Level, string Text) Parse(string line)
    {
        if (Json(line) is { } zap && zap.TryGetValue("level", out string? level) && zap.TryGetValue("msg", out string? message))
        {
            return (level is "fatal" or "panic" or "dpanic" ? Level.Fatal : level is "error" ? Level.Error : Level.Other,
                zap.TryGetValue("error", out string? error) ? $"{message}: {error}" : message);
        }

        Match capnslog = Capnslog().Match(line);
        return capnslog.Success
            ? (capnslog.Groups[1].Value switch { "C" => Level.Fatal, "E" => Level.Error, _ => Level.Other }, line[capnslog.Length..])
            : (Level.Other, line.Trim());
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

    // 2026-11-26T15:14:42.123456789Z stderr F text (Kubernetes' CRI logging format; P marks a partial line).
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\S+ (?:stdout|stderr) [FP] ")]
    private static partial Regex Cri();

    // The errors that Go's flag package prints before the usage text.
    [GeneratedRegex("^(flag provided but not defined|flag needs an argument|invalid (boolean )?value )")]
    private static partial Regex FlagError();

    // 2019-06-11 12:03:35.456789 C | package: text (github.com/coreos/pkg/capnslog).
    [GeneratedRegex(@"^\d{4}-\d\d-\d\d [\d:.]+ ([A-Z]) \| (?:[\w/.-]+: )?")]
    private static partial Regex Capnslog();
}
