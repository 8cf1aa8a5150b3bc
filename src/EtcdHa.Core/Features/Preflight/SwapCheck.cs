using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The kubelet's failSwapOn is on by default, and the page's configuration leaves it so.</summary>
internal sealed class SwapCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject)
        => new("sed -e 's/[[:space:]].*//' -e 's/^/swap|/' /proc/swaps") { Steps = [new UnitStep(MemberSteps.KubeletUnit, [], "")] };

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Swap;
        const string Remedy = "swapoff -a, and take it out of /etc/fstab or mask its unit. "
            + "A member that is swapped out misses its heartbeats.";

        // The first line is the heading.
        string[] lines = answer.Values("swap");
        string areas = string.Join(", ", lines.Skip(1));
        yield return lines.Length == 0 ? Unknown(Kind, "whether it swaps")
            : areas.Length == 0 ? Pass(Kind, "no swap")
            : KubeletConfiguration.TurnsOff(subject.Kubelet.Setting, "failSwapOn")
                ? Warn(Kind, $"swap is on: {areas}; the kubelet is told to start with it", Remedy)
            : answer.State.Units[MemberSteps.KubeletUnit].IsRunning ? Warn(Kind, $"swap is on: {areas}; the kubelet runs with it", Remedy)
            : Error(Kind, $"swap is on: {areas}; the kubelet does not start with it", Remedy);
    }
}
