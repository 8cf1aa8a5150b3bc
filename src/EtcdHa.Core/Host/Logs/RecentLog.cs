using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

internal enum LogEventKind
{
    Start,
    Ready,
    Stop,
    Election,
    LeaderTransfer,
    SlowSync,
    CertificateError,
    Warning,
}

/// <param name="Age">By the host's own clock, so the events of several hosts can be compared.</param>
/// <param name="Value">The term of an election, the duration of a sync, the address of a rejected client, or a warning's message.</param>
internal sealed record LogEvent(LogEventKind Kind, TimeSpan Age, string Value = "", string Text = "")
{
    /// <summary>Whether this is a start with which the kubelet or systemd has replaced an etcd that exited.</summary>
    public bool IsRestart { get; init; }
}

/// <summary>What etcd has logged in the last 15 minutes. It shows the faults that come and go, and that one health check misses.</summary>
/// <param name="Events">The newest comes first. There are at most <see cref="MaxOfKind"/> of each message.</param>
/// <param name="Undisturbed">The time since the <see cref="LastIntervention"/>, without the moments that its effects take.</param>
internal sealed partial record RecentLog(IReadOnlyList<LogEvent> Events, TimeSpan Undisturbed)
{
    public const int MaxOfKind = 20;

    public static readonly TimeSpan Period = TimeSpan.FromMinutes(15);

    /// <summary>How long the effects of a start, a stop or a leader transfer last.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The last restarts, if no intervention explains them, and if etcd had served clients before the newest one. The kubelet keeps the
    /// logs of only two containers, so there may have been more.
    /// </summary>
    public IReadOnlyList<LogEvent> Restarts
    {
        get
        {
            LogEvent[] starts = [.. Of(LogEventKind.Start)];
            bool hadServed = starts is not [var last, var previous, ..]
                || Of(LogEventKind.Ready).Any(ready => ready.Age >= last.Age && ready.Age <= previous.Age);
            return hadServed ? [.. starts.TakeWhile(start => start.IsRestart && start.Age < Undisturbed)] : [];
        }
    }

    /// <summary>The result is null if the host has no log, or no awk.</summary>
    public static HostQuery<RecentLog?> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        string read = topology.ManagedBy == EtcdManager.Systemd
            ? $"{ProcessScan.Functions}{EtcdUnit.JournalFunction}of_service\nservice_restarts {PosixShell.Quote(topology.DataDir)}"
            : "of_pod";
        string script = $"{ShellScript.Load("recent-log.sh")}{{\nhost_time\n{read}\n}} 2>/dev/null || :";
        return new(script.ReplaceLineEndings("\n"), answer => Read(answer, answer.Of(etcd))) { Needs = [etcd, LastIntervention.Query] };
    }

    /// <summary>Returns the event in a line of etcd 3.2 to 3.7; null if the line has none.</summary>
    public static LogEvent? Parse(string text, TimeSpan age)
    {
        var line = LogLine.Parse(text);
        Match match = Message().Match(line.Text + line.Details);
        LogEventKind? kind = Enum.GetValues<LogEventKind>().Cast<LogEventKind?>().FirstOrDefault(one => match.Groups[$"{one}"].Success);
        if (kind is not null)
        {
            return new(kind.Value, age, match.Groups["value"].Value, TerminalText.Line(line.Text));
        }

        // Load balancers and port scans connect without a handshake.
        bool isWarning = line.Level >= EtcdLogLevel.Warning && !line.Text.StartsWith("rejected connection", StringComparison.Ordinal);
        return isWarning ? new(LogEventKind.Warning, age, TerminalText.Line(Variable().Split(line.Text)[0].Trim())) : null;
    }

    public IEnumerable<LogEvent> Of(params LogEventKind[] kinds) => Events.Where(one => kinds.Contains(one.Kind));

    private static RecentLog? Read(HostAnswer answer, HostEtcd etcd)
    {
        if (answer.Value("recent-log-read") is null
            || !uint.TryParse(answer.Value("host-time"), CultureInfo.InvariantCulture, out uint time))
        {
            return null;
        }

        var now = DateTimeOffset.FromUnixTimeSeconds(time);
        LogEvent[] events =
        [
            .. from row in answer.Rows("recent-log", 2)
               let age = now - ContainerLines.TimeOf(row[1])
               where age < Period && age > -Period
               let found = Parse(ContainerLines.Join([row[1]]).First(), age.Value)
               where found is not null
               orderby age
               select found with { IsRestart = found.Kind == LogEventKind.Start && row[0] != "0" },
        ];
        string? count = answer.Rows("service-restarts", 2).FirstOrDefault(row => etcd.Own.Any(own => row[0] == $"{own.Id}"))?[1];
        if (int.TryParse(count, CultureInfo.InvariantCulture, out int restarts))
        {
            LogEvent[] automatic = [.. events.Where(one => one.Kind == LogEventKind.Start).Take(restarts)];
            events = [.. events.Select(one => one with { IsRestart = automatic.Contains(one) })];
        }

        return new(events, now - answer.Of(LastIntervention.Query) - Settling);
    }

    // Each group has the name of its kind. A client can put any text into a request, so only the start of a message counts.
    [GeneratedRegex(
        """
        ^(?:(?<Start>starting\ an\ etcd\ server|etcd\ Version:)
        |(?<Ready>ready\ to\ serve\ client\ requests)
        |(?<Stop>received\ [a-z\ ]*signal)
        |(?<Election>raft\.node:\ \w+\ (?:elected|changed)\ leader\ .*at\ term\ (?<value>\d+))
        |(?<LeaderTransfer>\w+\ [^"]*MsgTimeoutNow)
        |(?<SlowSync>(?:slow\ fdatasync\ took=|sync\ duration\ of\ )(?<value>[\w.]+))
        |(?<CertificateError>(?=rejected\ connection.*(?:x509:|bad\ certificate|does\ not\ match))
            .*?(?:\ remote-addr=|\ from\ ")\[?(?<value>[0-9a-f.:]+?)\]?:\d+(?:[\ "]|$)))
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Message();

    // Before etcd 3.5, a message contains its values.
    [GeneratedRegex("""[:"(]|\b[0-9a-f]*\d""")]
    private static partial Regex Variable();
}
