using System.Globalization;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks that the host's inotify limits are high enough for the kubelet, which runs as root. If the root user reaches one of these limits,
/// the kubelet exits with "Failed to start cAdvisor: inotify_init: too many open files" or "inotify_add_watch …: no space left on device".
/// </summary>
internal sealed class InotifyCheck : IHostCheck
{
    private const string SettingsFile = "/etc/sysctl.d/99-inotify.conf";

    // One each for manifests, volume plugins, plugin sockets, the serving certificate and cgroups.
    private const int KubeletInstances = 5;

    public bool AppliesTo(HostKind kind) => kind.HasStaticPod;

    // The read builtin cannot replace cat: it reads one byte at a time, and these /proc files return data only for the first read.
    public HostQuery Query(CheckSubject subject) => new("""
        set -- $(cat /proc/sys/fs/inotify/max_user_instances /proc/sys/fs/inotify/max_user_watches)
        used=$(find /proc/[0-9]*/fd -user 0 -lname 'anon_inode:*inotify*' 2>/dev/null | wc -l)
        printf 'inotify|%s|%s|%s|%s\n' "$1" "$used" "$2" "$(find /sys/fs/cgroup -type d | wc -l)"
        """) { Items = [new UnitItem(MemberItems.KubeletUnit, [], "")] };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Inotify;
        Message remedy = ShellSteps.Step(
            Effect.ChangesHost, "Raise both limits, also for the next boot:",
            ShellSteps.Shell($"(echo fs.inotify.max_user_instances=512; echo fs.inotify.max_user_watches=524288) > {SettingsFile}"),
            $"sysctl -p {SettingsFile}");
        long[] numbers = [.. answer.Rows("inotify", 4).Take(1).SelectMany(fields => fields)
            .Select(f => long.TryParse(f, NumberStyles.AllowLeadingWhite, CultureInfo.InvariantCulture, out long number) ? number : -1)];
        if (numbers is not [>= 0 and var instances, >= 0 and var used, >= 0 and var watches, >= 0 and var cgroups])
        {
            yield return Unknown(Kind, "its inotify limits");
            yield break;
        }

        // A running kubelet already has its instances and watches. The kubelet and systemd each watch every cgroup.
        bool isRunning = answer.State.Units[MemberItems.KubeletUnit].IsRunning;
        if (!isRunning && instances < used + KubeletInstances)
        {
            yield return Warn(
                Kind,
                $"fs.inotify.max_user_instances is {instances}, root already uses {used} inotify instances, "
                + $"and the kubelet needs {KubeletInstances} more",
                remedy);
        }
        else if (!isRunning && watches < 2 * cgroups)
        {
            yield return Warn(
                Kind,
                $"fs.inotify.max_user_watches is only {watches}, but the kubelet and systemd each need {cgroups} watches (one per cgroup)",
                remedy);
        }
        else
        {
            yield return Pass(Kind, $"{instances} instances and {watches} watches");
        }
    }
}
