using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that swap is off, because by default the kubelet refuses to start while swap is on (failSwapOn).</summary>
internal sealed class SwapCheck : IApiServerCheck
{
    private static readonly HostQuery Facts
        = new("sed -e 's/[[:space:]].*//' -e 's/^/swap|/' /proc/swaps") { Items = [new UnitItem(MemberItems.KubeletUnit, [], "")] };

    public bool AppliesTo(HostKind kind) => kind.HasStaticPod;

    public bool RunsInCauseSearch(HostKind kind, bool isSuspect) => isSuspect;

    public HostQuery Query(CheckSubject subject) => Facts;

    public HostQuery QueryForApiServer(int port) => Facts;

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
        => Evaluate(answer, KubeletConfiguration.TurnsOff(subject.Kubelet.Setting, "failSwapOn"));

    public IEnumerable<CheckResult> EvaluateForApiServer(int port, HostAnswer answer) => Evaluate(answer, allowsSwap: false);

    public static IEnumerable<CheckResult> Evaluate(HostAnswer answer, bool allowsSwap)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Swap;
        const string Remedy = "etcd misses heartbeats when its memory is swapped out. Turn swap off, also for the next boot.";

        // zram and swap partitions that systemd discovers are not in /etc/fstab.
        CommandLine[] commands = ShellSteps.Sudo(
            Effect.ChangesHost, "swapoff -a", @"sed -i.bak -E 's/^([^#]\S*\s+\S+\s+swap\s)/#\1/' /etc/fstab",
            "systemctl mask swap.target");

        // The first line of /proc/swaps is the header.
        string[] lines = answer.Values("swap");
        string areas = string.Join(", ", lines.Skip(1));
        if (lines.Length == 0)
        {
            yield return Unknown(Kind, "whether swap is on");
        }
        else if (areas.Length == 0)
        {
            yield return Pass(Kind, "no swap");
        }
        else if (allowsSwap)
        {
            yield return Warn(Kind, $"swap is enabled on {areas}; the kubelet is configured to allow swap", Remedy) with
            {
                Commands = commands,
            };
        }
        else if (answer.State.Units[MemberItems.KubeletUnit].IsRunning)
        {
            yield return Warn(Kind, $"swap is enabled on {areas}; the kubelet is running nevertheless", Remedy) with
            {
                Commands = commands,
            };
        }
        else
        {
            yield return Error(Kind, $"swap is enabled on {areas}; the kubelet does not start while swap is enabled", Remedy) with
            {
                Commands = commands,
            };
        }
    }
}
