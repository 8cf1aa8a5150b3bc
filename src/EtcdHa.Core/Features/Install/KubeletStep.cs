using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Features.Install;

/// <summary>Implements Install-EtcdKubeletService, which configures the kubelet on each member's host to run etcd.</summary>
internal sealed class KubeletStep(ClusterContext context, IReadOnlyList<EtcdMember> members)
    : StepProcedure(context, members, "configure-kubelet", "Configure the kubelet to be a service manager for etcd")
{
    protected override string Disruption => "restart the kubelet";

    protected override IEnumerable<EtcdPhaseChange> ChangesOn(EtcdMember member) => InstallPhase.KubeletChanges(Topology, [member]);

    protected override async Task<object> ApplyAsync(
        HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
        => await KubeletInstaller.InstallAsync(session, target, target.Kubelet, tools, cancellationToken);
}
