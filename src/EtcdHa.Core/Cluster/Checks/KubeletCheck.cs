using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that the kubelet is installed, is running, and matches the topology's Kubernetes version.</summary>
internal sealed class KubeletCheck : IHostCheck
{
    public bool AppliesTo(HostKind kind) => kind.HasStaticPod;

    public HostQuery Query(CheckSubject subject) => KubeletFacts.Query with
    {
        Items = [new UnitItem(MemberItems.KubeletUnit, [subject.Kubelet.DropInPath], "")],
        Needs = [.. KubeletFacts.Query.Needs, KubernetesNode.OverridingDropInQuery],
    };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        UnitState unit = answer.State.Units[MemberItems.KubeletUnit];
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        EtcdHostException? error = KubeletInstaller.UnusableReason(unit, facts.Version) is { } id
            ? new EtcdHostException(id, subject.HostName)
            : subject.Kind == HostKind.Dedicated ? KubernetesNode.Refusal(subject.HostName, subject.Member, facts.Kubeconfig) : null;
        if (error is not null)
        {
            return [CheckResult.Of(EtcdHostCheckKind.Kubelet, error, subject.HostName)];
        }

        bool isConfigured = subject.Kind != HostKind.Dedicated || answer.State.Paths[subject.Kubelet.DropInPath].Kind == PathKind.File;
        CheckResult running = CheckUnit(unit, isConfigured);
        running = running with { IsFixedByInstall = running.Severity == EtcdCheckSeverity.Error && subject.Kind == HostKind.Dedicated };
        if (unit.IsRunning && answer.Of(KubernetesNode.OverridingDropInQuery) is { } dropIn)
        {
            running = Warn(
                EtcdHostCheckKind.Kubelet, $"running, but {TerminalText.Line(dropIn)} makes it ignore kubeadm's kubeconfig",
                "If this host is meant to be a Kubernetes node too, run Get-EtcdCluster for the next steps.");
        }

        return [running, CheckVersion(facts.Version!, subject.Topology.KubernetesVersion)];
    }

    // A kubelet that was just installed from a package has no configuration, so it is normal for it to crash-loop.
    private static CheckResult CheckUnit(UnitState unit, bool isConfigured)
    {
        if (unit.IsRunning)
        {
            return Pass(EtcdHostCheckKind.Kubelet, "running");
        }

        string state = $"{unit.ActiveState}, {unit.SubState}";
        if (!isConfigured)
        {
            return Inform(
                EtcdHostCheckKind.Kubelet, $"not running ({state}), because the kubelet is not configured yet",
                "Run Install-EtcdKubeletService to configure and start the kubelet.");
        }

        return Error(
            EtcdHostCheckKind.Kubelet, $"not running ({state}), although it is configured to run etcd",
            "Read the kubelet's log with Get-EtcdLog, or run Install-EtcdKubeletService to restart it and see why it exits.");
    }

    public static CheckResult CheckVersion(string version, string desired)
    {
        KubeletRelease? release = KubeletRelease.Read(version);
        if (release is null)
        {
            return Unknown(EtcdHostCheckKind.KubeletVersion, "the kubelet's version");
        }

        if (release == KubeletRelease.Read(desired))
        {
            return Pass(EtcdHostCheckKind.KubeletVersion, version, version);
        }

        // An import takes the topology's version from the manifest, which is no reason to downgrade a kubelet.
        string remedy = release > KubeletRelease.Read(desired)
            ? "This kubelet can stay. To get the manifest of its version, set the topology's Kubernetes version to it."
            : $"Install kubelet {desired} on the host, or set the topology's Kubernetes version to the installed kubelet version.";
        CheckResult warning = Warn(
            EtcdHostCheckKind.KubeletVersion, $"{version}, but the topology specifies {desired}",
            $"{remedy} The etcd manifest is generated for the version in the topology.");
        return warning with { Value = version };
    }
}
