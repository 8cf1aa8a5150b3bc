using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>"Set up a High Availability etcd cluster with kubeadm", in the page's order, from the first host on.</summary>
internal static class InstallProcedure
{
    /// <summary>The parts that are done on every member's host.</summary>
    public static IReadOnlyList<HostPhase> OnHosts { get; } =
    [
        new KubeletPhase(),     // Configure the kubelet to be a service manager for etcd.
        new FilesPhase(),       // Copy certificates and kubeadm configs.
        new BackupTimerPhase(), // Not in the kubeadm guide.
        new StaticPodPhase(),   // Create the static pod manifests.
    ];

    /// <summary>Looks at everything that any part is about, in one round trip.</summary>
    public static Task<MemberFacts> ObserveAsync(HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        string[] texts = [MemberSteps.KubeadmConfigPath, MemberSteps.ManifestPath, target.Kubelet.DropInPath, target.Kubelet.ConfigPath];
        return MemberFacts.AtAsync(session, target, OnHosts.SelectMany(phase => phase.Queries(target)), texts, cancellationToken);
    }
}
