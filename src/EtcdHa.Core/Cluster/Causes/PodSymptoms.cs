using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Causes;

/// <summary>What a static pod, the kubelet and the kernel have logged. A failed check is a cause only if this supports it.</summary>
/// <param name="Manifest">Null if the host has none.</param>
/// <param name="Log">The pod's last lines, oldest first.</param>
/// <param name="KubeletLog">The kubelet's lines of the last minute, except those about ordinary Pods.</param>
internal partial record PodSymptoms(StaticPodKind Pod, bool IsRunning, string? Manifest, LogLine[] Log, string[] KubeletLog)
{
    /// <summary>The line that says that the process was killed for lack of memory; null if there is none.</summary>
    public LogLine? OutOfMemory { get; init; }

    /// <summary>The last line of the pod's log, with its time.</summary>
    public string? LastLine { get; init; }

    /// <inheritdoc cref="EtcdLog.RejectedFlags"/>
    public (string[] Flags, string Error)? RejectedFlags => ObservedPod.Read(Manifest ?? "") is { } pod
        ? EtcdLog.RejectedFlags(Log, [.. pod.Flags, .. ArgumentRules.SettingsIn(pod.Environment)])
        : null;

    /// <summary>The kubelet's line with the last of the <see cref="PodErrors"/>, with its time.</summary>
    public string? LastPodLine => KubeletLog.LastOrDefault(line => NamesPod(line) && KubeletJournal.PodErrors([line]).Any());

    public bool HasFatalError => Log.Any(line => line.Level == EtcdLogLevel.Fatal);

    /// <summary>Whether a fatal error is as recent as the <see cref="KubeletLog"/>, or may be.</summary>
    public bool HasJustFailed => Log.Any(line => line.Level == EtcdLogLevel.Fatal && !(line.Age > EtcdLog.Recent));

    /// <summary>The messages that explain why the process has exited or is failing; empty if there are none.</summary>
    public string LastErrors => EtcdLog.LastErrors(Log, IsRunning);

    /// <inheritdoc cref="EtcdLog.IsStopSignal"/>
    public bool WasTerminated => Log.Any(EtcdLog.IsStopSignal);

    /// <summary>Why the kubelet could not start the pod, oldest first.</summary>
    public IEnumerable<string> PodErrors => KubeletJournal.PodErrors(KubeletLog.Where(NamesPod));

    // Since Linux 4.19, the line before names the victim's control group, which shows the process of a user or of an ordinary Pod.
    public static string KernelScript(StaticPodKind pod) => $$"""
        journalctl -k --since -10min --no-pager -q -o short-iso 2>/dev/null | {{PodLog.FromJournal}} | sed -n -E '
            /^([^ ]* stderr F )?oom-kill:/h
            /Killed process [0-9]+ \({{pod.Name}}\)/!d
            G
            /task_memcg=[^,]*(user\.slice|pod[0-9a-f]{8}[-_])/!P' | tail -n 1 | sed 's/^/oom|/'
        """;

    public static string KubeletScript(StaticPodKind pod) => $"""
        stat -c 'manifest-time|%Y' {pod.ManifestPath} 2>/dev/null || :
        journalctl -u {MemberItems.KubeletUnit} --since -1min -n 300 --no-pager -q -o cat 2>/dev/null |
            cut -c1-2000 | sed 's/^/kubelet-log|/'
        """;

    /// <summary>Returns a time after the manifest was written. An exit before that says nothing about the manifest.</summary>
    public static DateTimeOffset? ManifestTimeOf(HostAnswer answer)
        => RemoteAnswer.ParseTime(answer.Value("manifest-time"))?.AddSeconds(1);

    public static string[] KubeletLogOf(HostAnswer answer) => [.. answer.Values("kubelet-log").Where(line => !WorkloadUid().IsMatch(line))];

    public static LogLine? OutOfMemoryOf(HostAnswer answer)
        => PodLog.Parse(answer.Values("oom").Take(1), answer) is [var line] ? line with { IsOfEarlierContainer = false } : null;

    public static bool IsPullError(string error) => PullFailure().IsMatch(error);

    /// <summary>Returns the kubelet's first error about pulling the pod's image or the sandbox image; null if there is none.</summary>
    public string? PullError(string image) => PodErrors.FirstOrDefault(
        error => IsPullError(error)
            && (error.Contains(image, StringComparison.Ordinal) || error.Contains("sandbox image", StringComparison.Ordinal)));

    public bool KubeletLogs(string words) => KubeletLog.Any(line => line.Contains(words, StringComparison.OrdinalIgnoreCase));

    private bool NamesPod(string line) => Regex.IsMatch(line, $"[/\"]{Pod.Name}-[a-z0-9]");

    [GeneratedRegex("ErrImage|ImagePullBackOff|failed to (pull|get sandbox image)|failed pulling", RegexOptions.IgnoreCase)]
    private static partial Regex PullFailure();

    // The UID of a static pod has no dashes.
    [GeneratedRegex("(podUID=\"?|Error syncing pod )[0-9a-f]{8}-")]
    private static partial Regex WorkloadUid();
}
