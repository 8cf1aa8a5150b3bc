using System.Text.Json;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Host.Logs;

/// <summary>
/// One line that etcd or the kubelet has logged, without its secrets. Every log line passes through <see cref="Parse"/> before it is shown.
/// The rest of this folder reads the lines from a container's files and from the journal.
/// </summary>
/// <param name="Level">Null if the line has no header, such as a usage text or a stack trace.</param>
/// <param name="Text">The message, followed by its error. It can contain control characters.</param>
/// <param name="Details">The other fields of a JSON line, each as <c> name=value</c>.</param>
internal sealed partial record LogLine(EtcdLogLevel? Level, string Text, string Details = "")
{
    /// <summary>A longer text or field is truncated. etcd can log a request of several megabytes.</summary>
    public const int MaximumLength = 8192;

    // Old versions of journald split a line at 2048 bytes.
    private const int FragmentLength = 2000;

    /// <summary>By the host's own clock; null if unknown.</summary>
    public TimeSpan? Age { get; init; }

    /// <summary>Whether the kubelet has started another container since.</summary>
    public bool IsOfEarlierContainer { get; init; }

    /// <summary>Whether this is the error of etcd or the API server for an invalid flag. A usage text may follow it.</summary>
    public bool IsFlagError => FlagError().IsMatch(Text);

    /// <summary>Whether this is a line of the stack trace that follows a Go panic.</summary>
    public bool IsStackTrace => Level is null && StackFrame().IsMatch(Text);

    public static LogLine Parse(string line)
    {
        if (line.StartsWith('{') && ParseJson(line) is { } json)
        {
            return json;
        }

        if (Header().Match(line) is { Success: true } header)
        {
            return new(LevelOf(header.Groups["level"].Value), Redact(line[header.Length..]));
        }

        string text = line.Trim();
        if (line.StartsWith("panic: ", StringComparison.Ordinal) || line.StartsWith("fatal error: ", StringComparison.Ordinal))
        {
            return new(EtcdLogLevel.Fatal, Redact(text));
        }

        return new(null, IsFragment(text) ? Redaction.Mark : Redact(text));
    }

    private static string Redact(string text) => Redaction.Line(Shorten(text));

    // A URL that is cut before its @ would keep its password.
    private static string Shorten(string text)
    {
        if (text.Length <= MaximumLength)
        {
            return text;
        }

        int url = text.AsSpan(0, MaximumLength).LastIndexOf("://");
        bool cutsUrl = url >= 0 && !text.AsSpan(url..MaximumLength).ContainsAny(' ', '"');
        return cutsUrl ? text[..url] + "…" : TerminalText.Cut(text, MaximumLength);
    }

    // The rest of a line that was split can start inside a secret, where no name identifies it.
    private static bool IsFragment(string text)
    {
        string[] starts = ["{\"level\":", "request \"", "read-only range request \""];
        if (starts.Any(start => text.StartsWith(start, StringComparison.Ordinal)))
        {
            return false;
        }

        bool endsEtcdLine = (text.EndsWith('}') && text.Contains('"', StringComparison.Ordinal) && !text.StartsWith('{'))
            || text.EndsWith(" to execute", StringComparison.Ordinal);
        bool endsVariable = text.Contains(",ValueFrom:", StringComparison.Ordinal) && !text.Contains("Env:", StringComparison.Ordinal);
        bool isPemLine = text.Length >= 60 && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '+' or '/' or '=');
        return text.Length >= FragmentLength || endsEtcdLine || endsVariable || isPemLine;
    }

    // Null if the line is truncated, or is neither from etcd's logger (zap) nor in the kubelet's JSON format.
    private static LogLine? ParseJson(string line)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            JsonElement root = document.RootElement;
            if (!root.TryGetProperty("msg", out JsonElement message))
            {
                return null;
            }

            string text = Redact(message.ToString());
            string details = "";

            // The kubelet logs no level. Only its errors lack a verbosity.
            EtcdLogLevel level = root.TryGetProperty("v", out _) ? EtcdLogLevel.Info : EtcdLogLevel.Error;
            foreach (JsonProperty field in root.EnumerateObject())
            {
                switch (field.Name)
                {
                    case "msg" or "ts" or "caller" or "v":
                        break;
                    case "level":
                        level = LevelOf(field.Value.ToString());
                        break;
                    case "error" or "err":
                        text += $": {ValueOf(field)}";
                        break;
                    default:
                        details += $" {field.Name}={ValueOf(field)}";
                        break;
                }
            }

            return new(level, text, details);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string ValueOf(JsonProperty field) => Redaction.Value(
        field.Name, Shorten(field.Value.ValueKind == JsonValueKind.String ? field.Value.GetString()! : field.Value.GetRawText()));

    private static EtcdLogLevel LevelOf(string name) => name.ToUpperInvariant() switch
    {
        "C" or "F" or "FATAL" or "PANIC" or "DPANIC" => EtcdLogLevel.Fatal,
        "E" or "ERROR" => EtcdLogLevel.Error,
        "W" or "WARN" or "WARNING" => EtcdLogLevel.Warning,
        "D" or "T" or "DEBUG" => EtcdLogLevel.Debug,
        _ => EtcdLogLevel.Info,
    };

    [GeneratedRegex(
        """
        ^(?:\d{4}-\d\d-\d\d\ [\d:.]+\ (?<level>[A-Z])\ \|\ (?:[\w/.-]+:\ )?  # capnslog, etcd's default before 3.5
        |(?<level>[IWEF])\d{4}\ [\d:.]+\s+\d+\ [^\]]+\]\x20                  # klog, the kubelet's default
        |raft\d{4}/\d\d/\d\d\ [\d:]+\ (?<level>[A-Z]+):\x20                  # raft in etcd 3.4
        |(?<level>[A-Z]+):\ \d{4}/\d\d/\d\d\ [\d:]+\x20                      # gRPC in etcd 3.4
        |\d{4}-\d\d-\d\dT\S+\t(?<level>[a-z]+)\t)                            # etcd with --log-format=console
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Header();

    [GeneratedRegex("^(flag provided but not defined|flag needs an argument|invalid (boolean )?value |[Ee]rror: unknown flag: )")]
    private static partial Regex FlagError();

    [GeneratedRegex(@"^(goroutine \d+ .*\]:|\[signal .*\]|created by \S+.*|\S+\.(go|s):\d+( .*)?|(panic|[^\s.]+\.\S+)\([^()]*\))$")]
    private static partial Regex StackFrame();
}
