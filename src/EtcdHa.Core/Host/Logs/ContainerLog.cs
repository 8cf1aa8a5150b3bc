using System.Globalization;
using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

/// <summary>The log files of etcd's containers on one host, including the rotated files.</summary>
internal sealed class ContainerLog : ILogSource
{
    private const string HeaderRow = "log-file|";
    private const string RecordRow = "log-record|";
    private const long Finished = -1;

    // The number of bytes that have been read, by the ID of the file.
    private readonly Dictionary<string, long> _offsets = [];
    private readonly ContainerLines _joiner = new();
    private string _container = "";

    public static string Functions => ShellScript.Load("etcd-logs.sh");

    public EtcdLogSource Source => EtcdLogSource.Etcd;

    public string NextScript => PrintScript(MemberLogs.BytesPerPoll);

    public async Task<LogWindow> ReadAsync(LogScriptRunner run, int bytes, int? runFromEnd)
    {
        _offsets.Clear();
        _joiner.Flush();
        LogFile[] files = Files(await run(PrintScript(0)));
        string[] containers = [.. files.Select(file => file.Container).Distinct()];
        string? selected = runFromEnd is { } place ? containers.ElementAtOrDefault(^place) ?? "" : null;
        long remaining = bytes;
        foreach (LogFile file in Enumerable.Reverse(files))
        {
            bool isSelected = selected is null || file.Container == selected;
            long wanted = isSelected ? Math.Clamp(remaining, 0, file.Size) : 0;
            _offsets[file.Id] = wanted == 0 && (file.IsCompressed || !isSelected) ? Finished : file.Size - wanted;
            remaining -= isSelected ? file.Size : 0;
        }

        // A window starts inside a line, so its first line is dropped.
        bool hasMore = remaining < 0;
        IReadOnlyList<RawLine> lines = Advance(await run(PrintScript(bytes + MemberLogs.BytesPerPoll)));
        return new([.. lines.Where(line => selected is null || line.Run == selected).Skip(hasMore ? 1 : 0)], hasMore);
    }

    public IReadOnlyList<RawLine> Advance(RemoteAnswer answer)
    {
        List<RawLine?> lines = [];
        foreach (LogFile file in Files(answer))
        {
            long offset = file.Offset;
            foreach (string record in file.Rows.SkipLast(1))
            {
                if (file.Container != _container)
                {
                    lines.Add(_joiner.Flush());
                    _container = file.Container;
                }

                lines.Add(_joiner.Add(Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(record)), _container));
                offset += record.Length + 1;
            }

            // A record that never fits into one read would block all later ones.
            if (file.Rows is [{ Length: >= MemberLogs.BytesPerPoll } oversized])
            {
                offset += oversized.Length;
            }

            _offsets[file.Id] = file.IsCompressed && offset >= file.Size ? Finished : offset;

            // The newer files are read again after the rest of this one, to keep the order.
            bool hasBacklog = file.Rows is [.., var incomplete] && offset + incomplete.Length < file.Size;
            if (hasBacklog)
            {
                break;
            }
        }

        return [.. lines.OfType<RawLine>().Where(line => line.Time is not null)];
    }

    public RawLine? Flush() => _joiner.Flush();

    // Oldest first. The names do not give the order, because the numbers of the containers start again with each pod.
    private static LogFile[] Files(RemoteAnswer answer)
    {
        List<LogFile> files = [];
        foreach (string row in answer.Text.Split('\n'))
        {
            if (row.StartsWith(RecordRow, StringComparison.Ordinal) && files.Count > 0)
            {
                files[^1].Rows.Add(row[RecordRow.Length..]);
            }
            else if (row.StartsWith(HeaderRow, StringComparison.Ordinal))
            {
                files.Add(Header(row) ?? throw new RemoteAnswer(answer.Host, row).Unreadable());
            }
        }

        return [.. files.OrderBy(file => ContainerLines.ParseTime(file.Id))];
    }

    private static LogFile? Header(string row)
    {
        if (row.Split(RemoteAnswer.Separator, 6) is not [_, var id, var offsetText, var sizeText, var kind, var path]
            || !long.TryParse(offsetText, CultureInfo.InvariantCulture, out long offset)
            || !long.TryParse(sizeText, CultureInfo.InvariantCulture, out long size))
        {
            return null;
        }

        int extension = path.LastIndexOf(".log", StringComparison.Ordinal);
        return new(id, offset, size, kind == "compressed", extension < 0 ? path : path[..extension], []);
    }

    private string PrintScript(int limit)
    {
        IEnumerable<string> offsets = _offsets.Select(
            file => $"{file.Key}={(file.Value == Finished ? "end" : file.Value.ToString(CultureInfo.InvariantCulture))}");
        return string.Create(CultureInfo.InvariantCulture, $"print_logs {limit} {PosixShell.Join(offsets)}\n");
    }

    private sealed record LogFile(string Id, long Offset, long Size, bool IsCompressed, string Container, List<string> Rows);
}
