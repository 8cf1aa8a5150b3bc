using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The kubelet: there, running, and of the topology's Kubernetes version.</summary>
internal sealed class KubeletCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject)
        => KubeletFacts.Query with { Steps = [new UnitStep(MemberSteps.KubeletUnit, [subject.Kubelet.DropInPath], "")] };

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        UnitState unit = answer.State.Units[MemberSteps.KubeletUnit];
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        EtcdHostException? error = KubeletInstaller.Unfit(unit, facts.Version) is { } id
            ? new EtcdHostException(id, subject.HostName)
            : KubernetesNode.Refusal(subject.HostName, subject.Member, facts.Kubeconfig);
        return error is not null
            ? [CheckResult.Of(EtcdHostCheckKind.Kubelet, error, subject.HostName)]
            :
            [
                OfUnit(unit, answer.State.Paths[subject.Kubelet.DropInPath].Kind == PathKind.File),
                OfVersion(facts.Version!, subject.Topology.KubernetesVersion),
            ];
    }

    // Before it is configured the kubelet of a package ends again and again, as it has no configuration.
    private static CheckResult OfUnit(UnitState unit, bool isConfigured)
    {
        string state = $"{unit.ActiveState}, {unit.SubState}";
        return unit.IsRunning ? Pass(EtcdHostCheckKind.Kubelet, "runs")
            : isConfigured ? Error(
                EtcdHostCheckKind.Kubelet, $"does not run ({state}), though it is configured to run etcd",
                "See journalctl -u kubelet on the host; Install-EtcdKubeletService starts it again and shows why it does not stay up.")
                with
            { IsMended = true }
            : Inform(
                EtcdHostCheckKind.Kubelet, $"does not run yet ({state}): it is not configured",
                "Install-EtcdKubeletService configures and starts it.");
    }

    private static CheckResult OfVersion(string version, string desired)
    {
        KubeletRelease? release = KubeletRelease.Read(version);
        return release is null ? Unknown(EtcdHostCheckKind.KubeletVersion, "the kubelet's version")
            : release == KubeletRelease.Read(desired) ? Pass(EtcdHostCheckKind.KubeletVersion, version, version)
            : Warn(
                EtcdHostCheckKind.KubeletVersion, $"{version}, the topology's is {desired}",
                $"Install the kubelet of {desired} on the host, or give the topology the hosts' version: "
                    + $"the manifest is written for {desired}.")
                with
            { Value = version };
    }
}
