using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

/// <param name="Tail">The number of entries for each log.</param>
internal sealed record LogRequest(int Tail)
{
    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    /// <summary>The lowest level to return.</summary>
    public EtcdLogLevel Level { get; init; }

    /// <summary>Null for both logs.</summary>
    public EtcdLogSource? Source { get; init; }

    /// <summary>Selects only the last run of etcd that has exited.</summary>
    public bool IsPrevious { get; init; }

    /// <summary>Whether the log will be followed. An incomplete last line is then held back.</summary>
    public bool Follows { get; init; }
}

/// <summary>Reads the logs of etcd and the kubelet on one member's host. It needs neither etcd nor a certificate.</summary>
internal sealed class MemberLogs(EtcdTopology topology, EtcdMember member, LogRequest request, Action<Message> warn)
{
    public const int BytesPerPoll = 1 << 20;

    private const string DefaultEtcdUnit = "etcd.service";

    // Most requests are satisfied by the first window. The last one stays below the limit for the output of a script.
    private static readonly int[] Windows = [256 << 10, 2 << 20, 8 << 20];
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopDelay = TimeSpan.FromSeconds(1.3);

    private readonly List<ILogSource> _sources = [];

    public EtcdMember Member => member;

    /// <summary>The unit that runs etcd; null for a static pod. Set by <see cref="ReadAsync"/>.</summary>
    public string? EtcdUnitName { get; private set; }

    /// <summary>Returns the requested entries of each log, which are not merged yet. Call this method once.</summary>
    public async Task<IReadOnlyList<EtcdLogEntry>> ReadAsync(HostSession session, CancellationToken cancellationToken)
    {
        bool isService = topology.ManagedBy == EtcdManager.Systemd;
        if (isService)
        {
            HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
            EtcdUnitName = (await session.QueryAsync(EtcdUnit.Query(etcd) with { Needs = [etcd] }, cancellationToken))?.Name;
            EtcdUnitName ??= DefaultEtcdUnit;
        }

        int? runFromEnd = null;
        if (request.IsPrevious)
        {
            IReadOnlyList<EtcdProcess> processes = await session.QueryAsync(EtcdProcess.Query(topology), cancellationToken);
            runFromEnd = processes.Any(process => process.IsOf(topology, member)) ? 2 : 1;
        }
        else if (request.Source != EtcdLogSource.Etcd)
        {
            _sources.Add(new JournalLog(EtcdLogSource.Kubelet, MemberItems.KubeletUnit));
        }

        if (request.Source != EtcdLogSource.Kubelet)
        {
            _sources.Add(EtcdUnitName is null ? new ContainerLog() : new JournalLog(EtcdLogSource.Etcd, EtcdUnitName));
        }

        List<EtcdLogEntry> entries = [];
        foreach (ILogSource source in _sources)
        {
            entries.AddRange(await ReadNewestAsync(source, RunAsync, runFromEnd));
        }

        return entries;

        async Task<RemoteAnswer> RunAsync(string script) => Answer(
            await session.RunAsync("read the logs", WithFunctions(script), ReadTimeout, cancellationToken, repeatable: true));
    }

    /// <summary>Waits for a second, and returns the entries since the last call. After a failure, the next call returns them.</summary>
    public async Task<IReadOnlyList<EtcdLogEntry>> NextAsync(HostSession session, CancellationToken cancellationToken)
    {
        // The script ends by itself. Stopping it would start another process on the host, which lingers for some seconds.
        using var stop = new CancellationTokenSource();
        using CancellationTokenRegistration stopLater = cancellationToken.Register(() => stop.CancelAfter(StopDelay));

        // The host waits with the log file open, and reads that file last, so that it also gets the last lines of a pod that is deleted.
        string script = "keep_log_open\nsleep 1\n" + string.Concat(_sources.Select(source => source.NextScript));
        RemoteAnswer answer = Answer(await session.RunAsync("read the logs", WithFunctions(script), PollTimeout, stop.Token));
        return [.. _sources.SelectMany(source => Entries(source, source.Advance(answer)))];
    }

    private static string WithFunctions(string script) => ContainerLog.Functions + JournalLog.Functions.ReplaceLineEndings("\n") + script;

    private static RemoteAnswer Answer(RemoteOutput output)
        => new(output.Host, Encoding.Latin1.GetString(output.ThrowIfFailed().Output.Span));

    // One entry is one line of output, so a line break in a message cannot forge another entry.
    private static string Printable(string message)
        => TerminalText.Line(message.TrimEnd().ReplaceLineEndings(@"\n"), LogLine.MaximumLength);

    private static EtcdLogLevel? LevelWithoutHeader(LogLine line)
    {
        if (line.IsStackTrace)
        {
            return EtcdLogLevel.Fatal;
        }

        return line.IsFlagError || line.Text.StartsWith("Error: ", StringComparison.Ordinal) ? EtcdLogLevel.Error : null;
    }

    private async Task<IEnumerable<EtcdLogEntry>> ReadNewestAsync(ILogSource source, LogScriptRunner run, int? runFromEnd)
    {
        EtcdLogEntry[] newest = [];
        foreach (int bytes in Windows)
        {
            LogWindow window = await source.ReadAsync(run, bytes, runFromEnd);
            IReadOnlyList<RawLine> lines = !request.Follows && source.Flush() is { } last ? [.. window.Lines, last] : window.Lines;
            if (lines.Count == 0 && !window.HasMore && source.Source == EtcdLogSource.Etcd)
            {
                string place = EtcdUnitName is null ? "/var/log/pods" : $"the journal of {EtcdUnitName}";
                warn($"{member}: there is no log of {(request.IsPrevious ? "an etcd that has exited" : "etcd")} in {place}.");
            }

            newest = [.. Entries(source, lines.Reverse()).Take(request.Tail)];
            bool reachesSince = lines is [var oldest, ..] && oldest.Time < request.Since;
            if (newest.Length == request.Tail || reachesSince || !window.HasMore)
            {
                return Enumerable.Reverse(newest);
            }
        }

        string name = source.Source == EtcdLogSource.Etcd ? "etcd" : "the kubelet";
        warn($"{member}: only the newest {Windows[^1] >> 20} MiB of the log of {name} were read. The host has older entries.");
        return Enumerable.Reverse(newest);
    }

    private IEnumerable<EtcdLogEntry> Entries(ILogSource source, IEnumerable<RawLine> lines)
    {
        foreach (RawLine raw in lines.Where(line => line.Time >= request.Since))
        {
            var line = LogLine.Parse(raw.Text);
            EtcdLogLevel level = line.Level ?? LevelWithoutHeader(line) ?? raw.Priority;
            if (level >= request.Level && line.Text.Length + line.Details.Length > 0)
            {
                yield return new()
                {
                    Time = raw.Time!.Value,
                    Member = member.Name,
                    Source = source.Source,
                    Level = level,
                    Message = Printable(line.Text + line.Details),
                    Cluster = topology.ToString(),
                };
            }
        }
    }
}
