using System.Text.RegularExpressions;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Cluster.Causes;

/// <summary>The symptoms of a member's etcd, which may also be a service.</summary>
/// <param name="RecentLog">etcd's lines of the last half minute.</param>
internal sealed partial record HostSymptoms(HostEtcd Etcd, EtcdUnit? Unit, LogLine[] Log, LogLine[] RecentLog, string[] KubeletLog)
    : PodSymptoms(StaticPodKind.Etcd, Etcd.IsRunning, Etcd.Manifest, Log, KubeletLog)
{
    private const int RecentSeconds = 30;

    // systemd's own lines about the unit say whether the OOM killer has killed etcd.
    private static readonly string ServiceScript = EtcdUnit.JournalFunction + $"""
        etcd_journal --since -10min -n 60 -o short-iso | {PodLog.FromJournal} | cut -c1-2000 | sed 's/^/service-log|/'
        etcd_journal --since -{RecentSeconds}s -n 200 -o cat | cut -c1-2000 | sed 's/^/service-recent|/'
        journalctl _PID=1 --since -2min --no-pager -q -o short-iso 2>/dev/null | {PodLog.FromJournal} |
            grep -E '^[^ ]* stderr F [^ ]*etcd[^ ]*: .*(OOM killer|oom-kill)' | tail -n 1 | sed 's/^/oom|/'
        """;

    public static HostQuery<HostSymptoms> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        bool hasPod = HostKind.Of(topology).HasStaticPod;
        HostQuery<EtcdUnit?> unit = hasPod ? new("", _ => null) : EtcdUnit.Query(etcd);
        HostQuery<RestoreRecord?> restore = RestoreRecord.Query(topology, member);
        string script = $"{KernelScript(StaticPodKind.Etcd)}\n{(hasPod ? KubeletScript(StaticPodKind.Etcd) : ServiceScript)}";
        return new(script.ReplaceLineEndings("\n"), Read)
        {
            Needs = [etcd, unit, restore, EtcdLog.Query(topology, member)],
        };

        HostSymptoms Read(HostAnswer answer)
        {
            string[] kubeletLog = KubeletLogOf(answer);

            // Until restored data has run, the log is that of the data before it.
            if (answer.Of(restore) is { HasStarted: false } record && record.HasReplacedDataOf(answer.Of(etcd)) && !answer.Of(etcd).MayRun)
            {
                return new(answer.Of(etcd), answer.Of(unit), Log: [], RecentLog: [], kubeletLog);
            }

            string[] lines = PodLog.Records(StaticPodKind.Etcd, answer);
            if (answer.Of(etcd).HasExited && ManifestTimeOf(answer) is { } written)
            {
                lines = [.. EtcdLog.Since(lines, written)];
            }

            LogLine[] log = PodLog.Parse(lines, answer);
            IEnumerable<LogLine> recent = log.Where(line => line.Age <= TimeSpan.FromSeconds(RecentSeconds));
            return new(
                answer.Of(etcd), answer.Of(unit),
                [.. log, .. PodLog.Parse(answer.Values("service-log"), answer)],
                [.. recent, .. answer.Values("service-recent").Select(LogLine.Parse)],
                kubeletLog)
            {
                LastLine = lines.LastOrDefault(),
                OutOfMemory = OutOfMemoryOf(answer),
            };
        }
    }

    /// <summary>Returns why etcd has just rejected the certificate of a connection from one of the addresses; null if it has not.</summary>
    /// <remarks>A port scan or a health check without a certificate is logged the same way, but with another error.</remarks>
    public string? RejectionOf(IEnumerable<string> addresses)
    {
        LogLine? rejection = RecentLog.LastOrDefault(line => line.Text.StartsWith("rejected connection", StringComparison.Ordinal)
            && !line.Text.Contains("client endpoint", StringComparison.Ordinal) && CertificateError().IsMatch(line.Text)
            && addresses.Any(address => Regex.IsMatch(line.Text + line.Details, $@"[=""\[]{Regex.Escape(address)}\]?:\d")));
        return rejection is null ? null : LogQuote.FromLastMinute(TerminalText.Line(rejection.Text));
    }

    [GeneratedRegex("(?<!remote error: )(x509: |tls: .* does not match|client certificate authentication failed)")]
    private static partial Regex CertificateError();
}
