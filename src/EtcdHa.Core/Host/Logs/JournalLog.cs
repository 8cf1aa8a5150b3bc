using System.Globalization;
using System.Text;
using System.Text.Json;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

/// <summary>The journal of one systemd unit on one host.</summary>
internal sealed class JournalLog(EtcdLogSource source, string unit) : ILogSource
{
    // systemd before 236 has no --output-fields. Without --all, a long message is omitted. The last row is an incomplete entry, or empty.
    public const string Functions = """
        print_journal() {
            row=$1 limit=$2; shift 2
            fields=--output-fields=MESSAGE,PRIORITY,_PID,_SYSTEMD_INVOCATION_ID
            if journalctl "$fields" --version >/dev/null 2>&1; then set -- "$fields" "$@"; fi
            { journalctl --no-pager -q --all -o json "$@" 2>/dev/null | head -c "$limit"; echo; } | sed "s/^/$row|/"
        }

        """;

    private string? _cursor;

    public EtcdLogSource Source => source;

    // --after-cursor would skip an entry if the journal has deleted the one at the cursor.
    public string NextScript => Script(MemberLogs.BytesPerPoll, _cursor is null ? "--no-tail" : $"--cursor={_cursor}");

    private string Row => $"journal-{source}";

    public async Task<LogWindow> ReadAsync(LogScriptRunner run, int bytes, int? runFromEnd)
    {
        string[] rows = (await run(Script(bytes, "--reverse"))).Values(Row);
        bool hasMore = rows.Sum(row => row.Length + 1) > bytes;
        _cursor = null;
        IReadOnlyList<RawLine> lines = Lines(rows.SkipLast(1).Reverse());
        if (runFromEnd is not { } place)
        {
            return new(lines, hasMore);
        }

        string[] runs = [.. lines.Select(line => line.Run).Where(id => id.Length > 0).Distinct()];
        string? selected = runs.ElementAtOrDefault(^place);
        return new([.. lines.Where(line => line.Run == selected)], hasMore && runs.Length <= place);
    }

    public IReadOnlyList<RawLine> Advance(RemoteAnswer answer) => Lines(answer.Values(Row).SkipLast(1));

    private static (string Cursor, RawLine Line)? Parse(string row)
    {
        try
        {
            using var document = JsonDocument.Parse(Encoding.Latin1.GetBytes(row));
            JsonElement entry = document.RootElement;
            long microseconds = long.Parse(Field(entry, "__REALTIME_TIMESTAMP") ?? "", CultureInfo.InvariantCulture);
            string? process = Field(entry, "_PID");
            string run = process == "1" ? "" : Field(entry, "_SYSTEMD_INVOCATION_ID") ?? process ?? "";
            DateTimeOffset time = DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond);
            RawLine line = new(time, Field(entry, "MESSAGE") ?? "", run) { Priority = LevelOf(Field(entry, "PRIORITY")) };
            return Field(entry, "__CURSOR") is { } cursor ? (cursor, line) : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or OverflowException
            or ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    // The journal prints a text with control characters as an array of bytes.
    private static string? Field(JsonElement entry, string name)
    {
        entry.TryGetProperty(name, out JsonElement value);
        return value.ValueKind switch
        {
            JsonValueKind.String => value.GetString(),
            JsonValueKind.Array => Encoding.UTF8.GetString([.. value.EnumerateArray().Select(item => item.GetByte())]),
            _ => null,
        };
    }

    private static EtcdLogLevel LevelOf(string? priority) => priority switch
    {
        "0" or "1" or "2" => EtcdLogLevel.Fatal,
        "3" => EtcdLogLevel.Error,
        "4" => EtcdLogLevel.Warning,
        "7" => EtcdLogLevel.Debug,
        _ => EtcdLogLevel.Info,
    };

    private List<RawLine> Lines(IEnumerable<string> rows)
    {
        List<RawLine> lines = [];
        foreach (string row in rows)
        {
            if (Parse(row) is var (cursor, line) && cursor != _cursor)
            {
                lines.Add(line);
                _cursor = cursor;
            }
        }

        return lines;
    }

    private string Script(int limit, string option)
        => string.Create(CultureInfo.InvariantCulture, $"print_journal {Row} {limit} {PosixShell.Join("-u", unit, option)}\n");
}
