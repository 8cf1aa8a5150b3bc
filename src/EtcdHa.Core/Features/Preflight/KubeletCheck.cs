using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>Checks that the kubelet is installed, is running, and matches the topology's Kubernetes version.</summary>
internal sealed class KubeletCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject)
        => KubeletFacts.Query with { Steps = [new UnitStep(MemberSteps.KubeletUnit, [subject.Kubelet.DropInPath], "")] };

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        UnitState unit = answer.State.Units[MemberSteps.KubeletUnit];
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        EtcdHostException? error = KubeletInstaller.UnusableReason(unit, facts.Version) is { } id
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

    // A kubelet that was just installed from a package has no configuration, so it is normal for it to crash-loop.
    private static CheckResult OfUnit(UnitState unit, bool isConfigured)
    {
        string state = $"{unit.ActiveState}, {unit.SubState}";
        return unit.IsRunning ? Pass(EtcdHostCheckKind.Kubelet, "running")
            : isConfigured ? Error(
                EtcdHostCheckKind.Kubelet, $"not running ({state}), although it is configured to run etcd",
                "Check journalctl -u kubelet on the host, or run Install-EtcdKubeletService to restart the kubelet and see why it exits.")
                with
            { IsFixedByInstall = true }
            : Inform(
                EtcdHostCheckKind.Kubelet, $"not running ({state}), because the kubelet is not configured yet",
                "Run Install-EtcdKubeletService to configure and start the kubelet.");
    }

    private static CheckResult OfVersion(string version, string desired)
    {
        KubeletRelease? release = KubeletRelease.Read(version);
        return release is null ? Unknown(EtcdHostCheckKind.KubeletVersion, "the kubelet's version")
            : release == KubeletRelease.Read(desired) ? Pass(EtcdHostCheckKind.KubeletVersion, version, version)
            : Warn(
                EtcdHostCheckKind.KubeletVersion, $"{version}, but the topology specifies {desired}",
                $"Install kubelet {desired} on the host, or set the topology's Kubernetes version to the installed kubelet version. "
                + "The etcd manifest is generated for the version in the topology.")
                with
            { Value = version };
    }
}
