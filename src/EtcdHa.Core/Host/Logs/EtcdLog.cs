using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Logs;

/// <summary>Explains from the end of etcd's container log why etcd exited or does not start.</summary>
internal static partial class EtcdLog
{
    /// <summary>Older errors in the log of a running etcd are unlikely to explain its current state.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    private const int MaximumLines = 2;
    private const string BehindLeader = "tocommit(";
    private const string LogDamage = "crc mismatch";
    private const string BehindSnapshot = "snapshot file doesn't exist";
    private const string DifferentData = "found data inconsistency with peers";
    private const string Ready = "ready to serve client requests";
    private const string Removed = "has been permanently removed";

    // Fragments of the log messages with which etcd exits when its data is lost or unusable. A restart does not fix these failures.
    // Sources: log.go (commitTo) in raft, and cluster_util.go and corrupt.go in etcdserver.
    private static readonly string[] DataLossMessages = [BehindLeader, "has already been bootstrapped", DifferentData, Removed];

    // Fragments of the messages with which etcd panics on damaged data. A full disk, missing permissions and bugs also cause panics, so
    // a panic alone does not count. Sources: etcd's server/storage and wal, and bbolt's db.go, page.go and freelist.
    private static readonly string[] DamageMessages =
    [
        BehindSnapshot, LogDamage, "invalid database", "checksum error", "file size too small", "freepages:",
        "invalid freelist page", "already freed", "Page expected to be", "invalid page type", "unexpected type/flags",
        "fatal error: fault",
    ];

    /// <param name="maxAge">Older lines, by the host's clock, are ignored.</param>
    public static HostQuery<string> Query(EtcdTopology topology, EtcdMember member, TimeSpan? maxAge = null)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(topology);
        return new(PodLog.Script(StaticPodKind.Etcd), Read) { Needs = [processes] };

        string Read(HostAnswer answer)
        {
            IEnumerable<LogLine> lines = PodLog.Parse(PodLog.Records(StaticPodKind.Etcd, answer), answer);
            if (maxAge is not null && PodLog.Now(answer) is not null)
            {
                lines = lines.Where(line => line.Age <= maxAge);
            }

            return LastErrors(lines, answer.Of(processes).Any(p => p.IsOf(topology, member)));
        }
    }

    /// <summary>Finds the error with which etcd or the API server has rejected its settings; null if there is none.</summary>
    /// <param name="settings">Those of the present manifest. The log may be from before it was corrected.</param>
    /// <returns>The names of the flags at fault, or none if the error does not show them; and the error.</returns>
    public static (string[] Flags, string Error)? RejectedFlags(IReadOnlyList<LogLine> lines, IReadOnlyList<EtcdNameValue> settings)
    {
        if (lines.LastOrDefault(line => line.IsFlagError || InvalidFlags().IsMatch(line.Text)) is { } error)
        {
            Match named = NamedFlag().Match(error.Text);
            string[] flags = named.Success ? [.. settings.Where(s => IsNamed(s, named)).Select(s => s.Name)] : Mentioned(error, settings);
            return named.Success && flags.Length == 0 ? null : ([.. flags.Distinct()], LogQuote.Of(error));
        }

        // Any other error that has a path or a URL is about that file or peer.
        LogLine? last = lines.LastOrDefault(line => line.Level == EtcdLogLevel.Fatal) ?? lines.LastOrDefault(line => line.Text.Length > 0);
        if (last is null or { Level: < EtcdLogLevel.Error })
        {
            return null;
        }

        string[] blamed = Mentioned(last, [.. settings.Where(setting => !setting.Value.Contains('/', StringComparison.Ordinal))]);
        return blamed.Length == 0 ? null : (blamed, LogQuote.Of(last));
    }

    /// <summary>Returns the minor version of data that etcd has refused as too new; null if it has not.</summary>
    public static int? RefusedDataMinor(IEnumerable<LogLine> lines)
    {
        Match? refusal = lines.Where(line => line.Level == EtcdLogLevel.Fatal).Select(line => NewerData().Match(line.Text + line.Details))
            .LastOrDefault(match => match.Success);
        return refusal is null ? null : int.Parse(refusal.Groups["minor"].Value, CultureInfo.InvariantCulture);
    }

    /// <summary>Whether etcd has been asked to stop, rather than having failed (pkg/osutil/interrupt_unix.go).</summary>
    public static bool IsStopSignal(LogLine line)
        => line.Text is "received signal; shutting down" or "received terminated signal, shutting down...";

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
    public static IEnumerable<string> Since(IEnumerable<string> lines, DateTimeOffset time)
        => lines.Where(line => ContainerLines.TimeOf(line) >= time);

    /// <summary>
    /// Returns at most two messages that explain why etcd exited or is failing, with their age; empty if there is none.
    /// </summary>
    /// <param name="lines">Oldest first.</param>
    /// <param name="isRunning">If etcd is running, only the errors since it has last become ready are returned.</param>
    public static string LastErrors(IEnumerable<LogLine> lines, bool isRunning) => LogQuote.Of(LastErrorLines(lines, isRunning));

    /// <summary>Returns the lines that <c>LastErrors</c> quotes.</summary>
    public static IEnumerable<LogLine> LastErrorLines(IEnumerable<LogLine> lines, bool isRunning)
    {
        LogLine[] messages = [.. WithoutShutdownErrors(lines).Where(l => l.Text.Length > 0)];
        if (isRunning)
        {
            messages = messages[(Array.FindLastIndex(messages, l => l.Text.StartsWith(Ready, StringComparison.Ordinal)) + 1)..];
        }

        EtcdLogLevel? worst = messages.Max(l => l.Level);
        if (worst >= EtcdLogLevel.Error)
        {
            return messages.Where(l => l.Level == worst).Reverse().DistinctBy(l => l.Text).Take(MaximumLines).Reverse();
        }

        if (isRunning)
        {
            return [];
        }

        return messages.LastOrDefault(l => l.IsFlagError) is { } flagError ? [flagError] : messages.TakeLast(1);
    }

    /// <summary>Whether messages from <c>LastErrors</c> say that the member's data is lost or unusable.</summary>
    public static bool ReportsDataLoss(string errors)
        => DataLossMessages.Any(words => errors.Contains(words, StringComparison.Ordinal)) || ReportsDamage(errors);

    /// <summary>Whether messages from <c>LastErrors</c> say that etcd cannot open the member's data because it is damaged.</summary>
    public static bool ReportsDamage(string errors) => DamageMessages.Any(words => errors.Contains(words, StringComparison.Ordinal));

    /// <summary>Whether bbolt itself has rejected the database. A database that is only older than the Raft log can be valid.</summary>
    public static bool ReportsDatabaseDamage(string errors)
        => DamageMessages.Except([BehindSnapshot, LogDamage]).Any(words => errors.Contains(words, StringComparison.Ordinal));

    /// <summary>Whether the damage is in the Raft log. The database may then be intact, and a restore uses only the database.</summary>
    public static bool ReportsLogDamage(string errors) => errors.Contains(LogDamage, StringComparison.Ordinal);

    /// <summary>Whether messages from <c>LastErrors</c> say that another member leads the cluster, and has a longer log.</summary>
    public static bool ReportsOtherLeader(string errors) => errors.Contains(BehindLeader, StringComparison.Ordinal);

    /// <summary>Whether messages from <c>LastErrors</c> say that etcd's check at its start has found other data on a peer.</summary>
    public static bool ReportsDifferentData(string errors) => errors.Contains(DifferentData, StringComparison.Ordinal);

    /// <summary>Whether messages from <c>LastErrors</c> say that the cluster has removed the member.</summary>
    public static bool ReportsRemoval(string errors) => errors.Contains(Removed, StringComparison.Ordinal);

    // A value that Go has escaped is not compared.
    private static bool IsNamed(EtcdNameValue setting, Match error)
    {
        Group value = error.Groups["value"];
        bool hasValue = !value.Success || value.Value == setting.Value || value.Value.Contains('\\', StringComparison.Ordinal);
        return error.Groups["flag"].Value == setting.Name && hasValue;
    }

    // Go programs quote the value, or the item of a list, that they reject. Without quotes, a value such as "error" would match anything.
    private static string[] Mentioned(LogLine error, IReadOnlyList<EtcdNameValue> settings)
    {
        string text = error.Text.Replace("\\\"", "\"", StringComparison.Ordinal);
        return [.. settings.Where(setting => HasName(setting) || HasValue(setting)).Select(setting => setting.Name).Distinct()];

        bool HasName(EtcdNameValue setting) => Regex.IsMatch(text, $@"--{Regex.Escape(setting.Name)}(?![\w-])");

        bool HasValue(EtcdNameValue setting) => setting.Value.Split(',').Append(setting.Value)
            .Any(item => item is not ("" or "true" or "false") && text.Contains($"\"{item}\"", StringComparison.Ordinal));
    }

    // After a stop signal, etcd 3.6 logs the closing of each listener as an error. The lines may go on with the next start.
    private static IEnumerable<LogLine> WithoutShutdownErrors(IEnumerable<LogLine> lines)
    {
        bool isStopping = false;
        foreach (LogLine line in lines)
        {
            if (IsStopSignal(line))
            {
                isStopping = true;
            }
            else if (FirstLine().IsMatch(line.Text))
            {
                isStopping = false;
            }

            if (!isStopping || line.Level != EtcdLogLevel.Error)
            {
                yield return line;
            }
        }
    }

    // What etcd logs when it starts: since 3.5, and before.
    [GeneratedRegex("^(Running:|etcd Version:)")]
    private static partial Regex FirstLine();

    // Sources: mustDetectDowngrade in etcdserver, in the text log and in the JSON log; since 3.6, Validate in server/storage/schema.
    [GeneratedRegex(@"is lower than determined cluster version(: |.* determined-cluster-version=)3\.(?<minor>[0-9]{1,3})"
        + @"|version ""3\.(?<minor>[0-9]{1,3})\.0"" is not supported")]
    private static partial Regex NewerData();

    // Matches the error for flags that can be parsed but are invalid together (etcdmain/etcd.go).
    [GeneratedRegex("^(failed to verify|error verifying) flags")]
    private static partial Regex InvalidFlags();

    [GeneratedRegex(
        @"^(flag [a-z ]+: |[Ee]rror: unknown flag: |invalid (boolean )?value ""(?<value>.*)"" for (flag )?)-+(?<flag>[\w.-]+)")]
    private static partial Regex NamedFlag();
}
