using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Configures the kubelet as the service manager for etcd: writes the drop-in and configuration, and restarts the kubelet.
/// </summary>
internal sealed class KubeletComponent : HostComponent
{
    public override EtcdComponent Kind => EtcdComponent.Kubelet;
    public override string ProgressText => "Configuring the kubelet";
    public override string Summary => "Configure the kubelet to be a service manager for etcd";

    public override IEnumerable<string> Describe(MemberTarget target, IEnumerable<EtcdPlanStep>? steps) => target.IsUpgrade
        ? []
        : [$"write {Path.GetFileName(target.Kubelet.DropInPath)} and the kubelet's configuration, and restart the kubelet, if necessary"];

    public override IEnumerable<HostQuery> Queries(MemberTarget target) => [KubeletInstaller.Query(target, target.Kubelet)];

    public override IReadOnlyList<ItemChange> Decide(InstallFacts facts, StagedMemberPlan? staged, PlanNotes notes)
    {
        KubeletDecision kubelet = facts.Answer.Of(KubeletInstaller.Query(facts.Target, facts.Target.Kubelet));
        notes.Warnings.AddRange(kubelet.Settings.Warnings.Select(w => $"{facts.Target.HostName}: {w}"));
        if (KubeletCheck.CheckVersion(kubelet.Version ?? "", facts.Target.Topology.KubernetesVersion) is
            { Severity: EtcdCheckSeverity.Warning, Value: not null } other)
        {
            notes.Warnings.Add($"{facts.Target.HostName}: the kubelet's version is {other.Finding}. {other.Remedy.WithoutCommands}");
        }

        notes.Host = notes.Host with
        {
            KubeletVersion = kubelet.Version,
            Generation = kubelet.Settings.Generation,
            ContainerRuntime = kubelet.Settings.Runtime,
            CgroupDriver = kubelet.Settings.CgroupDriver,
        };
        return kubelet.Changes;
    }

    public override async Task<object?> ApplyAsync(
        HostSession session, MemberTarget target, ChangeTools tools, CancellationToken cancellationToken)
        => await KubeletInstaller.InstallAsync(session, target, target.Kubelet, tools, cancellationToken);

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.CompareKubelet();
}
