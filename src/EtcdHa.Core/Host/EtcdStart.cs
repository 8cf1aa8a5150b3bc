using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Host;

/// <summary>What etcd and the kubelet on a host have done since the manifest was written.</summary>
/// <param name="Activity">A short text for the progress display.</param>
internal sealed record EtcdStart(string Activity)
{
    // The kubelet repeats the error of a pod that cannot start about every 15 seconds, so older errors no longer apply.
    private static readonly string Script = $$"""
        written=$(stat -c %Y {{MemberSteps.ManifestPath}} 2>/dev/null) || exit 0
        echo "manifest-time|$written"
        journalctl -u {{MemberSteps.KubeletUnit}} --since "@$(($(date +%s) - 30))" -n 200 --no-pager -q -o cat 2>/dev/null |
            sed 's/^/kubelet-log|/'
        sed -n 's/^ *[0-9]*: [0-9A-F]*:\([0-9A-F]*\) [0-9A-F]*:0000 0A .*/listening|\1/p' /proc/net/tcp /proc/net/tcp6 2>/dev/null || :
        """;

    /// <summary>Why etcd is not running; null if it runs, or if the reason is unknown.</summary>
    public EtcdHostException? Cause { get; init; }

    /// <summary>Whether waiting cannot fix the <see cref="Cause"/>.</summary>
    public bool HasFailed { get; init; }

    /// <summary>The last log line of an etcd that has exited during a new cluster's first start. Each exit has another one.</summary>
    public string? LastExit { get; init; }

    /// <summary>Whether the kubelet is running but no container has logged anything, as during the pull of the image.</summary>
    public bool AwaitsContainer { get; init; }

    /// <summary>The kubelet's last error about the etcd image; null if there is none.</summary>
    public string? PullError { get; init; }

    public static HostQuery<EtcdStart> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        return new(Script, answer => Read(topology, member, answer.Of(etcd), answer)) { Needs = [etcd, EtcdLog.Query(topology, member)] };
    }

    /// <summary>Returns the state of a start for which the host does not have the image.</summary>
    public EtcdStart WithoutImage(EtcdTopology topology, EtcdMember member)
    {
        string image = EtcdImage.For(topology);
        CommandLine pull = CommandText.For(topology, "Install-EtcdImage");
        return PullError is null
            ? new($"The kubelet is pulling {image}") { Cause = new(EtcdError.ImageNotOnHost, member, image, pull) }
            : Failed(new(EtcdError.ImageNotPulled, member, image, PullError, pull));
    }

    private static EtcdStart Read(EtcdTopology topology, EtcdMember member, HostEtcd host, HostAnswer answer)
    {
        if (host.Own.Count > 0)
        {
            return new("etcd is running");
        }

        string[] journal = [.. answer.Values("kubelet-log")];
        if (!host.IsKubeletRunning)
        {
            // A member that has data may be on a host that is still booting.
            string log = KubeletJournal.Excerpt(string.Join('\n', journal)) is { Length: > 0 } text ? text : "no recent messages";
            return Failed(new(EtcdError.KubeletStopped, member, log, CommandText.Log(topology, member.Name)) { Subject = member }) with
            {
                HasFailed = host.Data.Owner == EtcdDataOwner.None,
            };
        }

        if (host.Manifest is null || !long.TryParse(answer.Value("manifest-time"), CultureInfo.InvariantCulture, out long written))
        {
            return new("The host has no etcd manifest");
        }

        // The time of the manifest is rounded down to a second.
        string[] lines = [.. EtcdLog.Since(EtcdLog.Lines(answer), DateTimeOffset.FromUnixTimeSeconds(written + 1))];
        if (lines.Length > 0)
        {
            EtcdStart exit = OfExit(topology, member, host.Manifest, lines, answer);
            return host.DataIds is null && topology.ClusterId is null ? exit with { LastExit = lines[^1] } : exit;
        }

        string[] podErrors = [.. KubeletJournal.PodErrors(journal)];
        if (podErrors.LastOrDefault() is { } last && last.Contains("sandbox image", StringComparison.Ordinal))
        {
            return Failed(new(EtcdError.SandboxImageNotPulled, member, last, CommandText.For(topology, "Install-EtcdImage")));
        }

        // The first error has the registry's answer. The following ones may only say that the kubelet is backing off.
        var namesImage = new Regex(Regex.Escape(EtcdImage.For(topology)) + @"(?![\w.-])");
        return new("Waiting for the kubelet to start etcd")
        {
            AwaitsContainer = true,
            PullError = podErrors.FirstOrDefault(namesImage.IsMatch),
        };
    }

    private static EtcdStart OfExit(EtcdTopology topology, EtcdMember member, string manifest, string[] lines, HostAnswer answer)
    {
        // The pod of the previous manifest can crash once more after the manifest was corrected.
        if (EtcdLog.RejectedFlag(lines) is var (flag, error) && manifest.Contains(flag, StringComparison.Ordinal))
        {
            return Failed(new(EtcdError.FlagRejected, member, error));
        }

        string errors = EtcdLog.LastErrors(lines, isRunning: false);
        CommandLine readLog = CommandText.Log(topology, member.Name);
        bool IsInUse(int port) => answer.Values("listening").Contains(port.ToString("X4", CultureInfo.InvariantCulture));
        return EtcdLog.BusyPort(errors) is { } busy && IsInUse(busy)
            ? Failed(new(EtcdError.PortTaken, member, busy))
            : new($"etcd has exited: {errors}") { Cause = new(EtcdError.StartCrashed, member, errors.TrimEnd('.'), readLog) };
    }

    private static EtcdStart Failed(EtcdHostException cause) => new(cause.Message) { Cause = cause, HasFailed = true };
}
