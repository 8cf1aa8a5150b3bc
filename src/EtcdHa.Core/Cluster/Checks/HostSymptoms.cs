using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>What etcd, the kubelet and the kernel have logged on a host. A failed check is a cause only if this supports it.</summary>
/// <param name="Log">etcd's last lines, oldest first.</param>
/// <param name="RecentLog">Those of the last half minute.</param>
/// <param name="KubeletLog">The kubelet's lines of the last minute, except those about ordinary Pods.</param>
internal sealed partial record HostSymptoms(HostEtcd Etcd, EtcdUnit? Unit, LogLine[] Log, LogLine[] RecentLog, string[] KubeletLog)
{
    private const int RecentSeconds = 30;

    // Since Linux 4.19, the line before names the victim's control group, which shows the process of a user or of an ordinary Pod.
    private const string KernelScript = """
        journalctl -k --since -10min --no-pager -q -o cat 2>/dev/null | sed -n -E '
            /^oom-kill:/h
            /Killed process [0-9]+ \(etcd\)/!d
            G
            /task_memcg=[^,]*(user\.slice|pod[0-9a-f]{8}[-_])/!P' | tail -n 1 | sed 's/^/oom|/'
        """;

    private static readonly string KubeletScript = $"""
        stat -c 'manifest-time|%Y' {MemberSteps.ManifestPath} 2>/dev/null || :
        journalctl -u {MemberSteps.KubeletUnit} --since -1min -n 300 --no-pager -q -o cat 2>/dev/null |
            cut -c1-2000 | sed 's/^/kubelet-log|/'
        """;

    // systemd's own lines about the unit say whether the OOM killer has killed etcd.
    private static readonly string ServiceScript = EtcdUnit.JournalFunction + $"""
        etcd_journal --since -10min -n 60 -o cat | cut -c1-2000 | sed 's/^/service-log|/'
        etcd_journal --since -{RecentSeconds}s -n 200 -o cat | cut -c1-2000 | sed 's/^/service-recent|/'
        journalctl _PID=1 --since -2min --no-pager -q -o cat 2>/dev/null | grep -E '^[^ ]*etcd[^ ]*: .*(OOM killer|oom-kill)' |
            tail -n 1 | sed 's/^/oom|/'
        """;

    /// <summary>The line that says that etcd was killed for lack of memory; null if there is none.</summary>
    public string? OutOfMemory { get; private init; }

    /// <inheritdoc cref="EtcdLog.RejectedFlag"/>
    public (string Flag, string Error)? RejectedFlag { get; private init; }

    /// <summary>The last line of the pod's log, with its time.</summary>
    public string? LastLine { get; private init; }

    /// <summary>The kubelet's line with the last of the <see cref="PodErrors"/>, with its time.</summary>
    public string? LastPodLine => KubeletLog.LastOrDefault(line => EtcdPodName().IsMatch(line) && KubeletJournal.PodErrors([line]).Any());

    public bool IsRunning => Etcd.IsRunning;

    public bool HasFatalError => Log.Any(line => line.Level == EtcdLogLevel.Fatal);

    /// <summary>The messages that explain why etcd has exited or is failing; empty if there are none.</summary>
    public string LastErrors => EtcdLog.LastErrors(Log, IsRunning);

    /// <inheritdoc cref="EtcdLog.IsStopSignal"/>
    public bool WasTerminated => Log.Any(EtcdLog.IsStopSignal);

    /// <summary>Why the kubelet could not start etcd's pod, oldest first.</summary>
    public IEnumerable<string> PodErrors => KubeletJournal.PodErrors(KubeletLog.Where(line => EtcdPodName().IsMatch(line)));

    public static HostQuery<HostSymptoms> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        bool hasPod = HostKind.Of(topology).HasStaticPod;
        HostQuery<EtcdUnit?> unit = hasPod ? new("", _ => null) : EtcdUnit.Query(etcd);
        HostQuery<RestoreRecord?> restore = RestoreRecord.Query(topology, member);
        return new($"{KernelScript}\n{(hasPod ? KubeletScript : ServiceScript)}".ReplaceLineEndings("\n"), Read)
        {
            Needs = [etcd, unit, restore, EtcdLog.Query(topology, member)],
        };

        HostSymptoms Read(HostAnswer answer)
        {
            string[] kubeletLog = [.. answer.Values("kubelet-log").Where(line => !WorkloadUid().IsMatch(line))];

            // Until restored data has run, the log is that of the data before it.
            if (answer.Of(restore) is { HasStarted: false } record && record.HasReplacedDataOf(answer.Of(etcd)) && !answer.Of(etcd).MayRun)
            {
                return new(answer.Of(etcd), answer.Of(unit), Log: [], RecentLog: [], kubeletLog);
            }

            string[] lines = [.. EtcdLog.Lines(answer)];

            // An exit from before the manifest was written says nothing about that manifest. Its time is rounded down to a second.
            if (answer.Of(etcd).HasExited && uint.TryParse(answer.Value("manifest-time"), CultureInfo.InvariantCulture, out uint written))
            {
                lines = [.. EtcdLog.Since(lines, DateTimeOffset.FromUnixTimeSeconds(written + 1L))];
            }

            long now = uint.TryParse(answer.Value("log-time"), CultureInfo.InvariantCulture, out uint time) ? time : 0;
            IEnumerable<string> recent = EtcdLog.Since(lines, DateTimeOffset.FromUnixTimeSeconds(now - RecentSeconds));
            return new(
                answer.Of(etcd), answer.Of(unit),
                [.. EtcdLog.Parse(lines), .. answer.Values("service-log").Select(LogLine.Parse)],
                [.. EtcdLog.Parse(recent), .. answer.Values("service-recent").Select(LogLine.Parse)],
                kubeletLog)
            {
                LastLine = lines.LastOrDefault(),
                RejectedFlag = EtcdLog.RejectedFlag(lines),
                OutOfMemory = answer.Value("oom") is { } line ? TerminalText.Line(line) : null,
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
        return rejection is null ? null : TerminalText.Line(rejection.Text);
    }

    /// <summary>Returns the kubelet's last error about pulling the etcd image or the sandbox image; null if there is none.</summary>
    public string? PullError(string image) => PodErrors.FirstOrDefault(
        error => PullFailure().IsMatch(error)
            && (error.Contains(image, StringComparison.Ordinal) || error.Contains("sandbox image", StringComparison.Ordinal)));

    public bool KubeletLogs(string words) => KubeletLog.Any(line => line.Contains(words, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex("(?<!remote error: )(x509: |tls: .* does not match|client certificate authentication failed)")]
    private static partial Regex CertificateError();

    [GeneratedRegex("ErrImage|ImagePullBackOff|failed to (pull|get sandbox image)|failed pulling", RegexOptions.IgnoreCase)]
    private static partial Regex PullFailure();

    [GeneratedRegex("[/\"]etcd-[a-z0-9]")]
    private static partial Regex EtcdPodName();

    // The UID of a static pod has no dashes.
    [GeneratedRegex("(podUID=\"?|Error syncing pod )[0-9a-f]{8}-")]
    private static partial Regex WorkloadUid();
}
