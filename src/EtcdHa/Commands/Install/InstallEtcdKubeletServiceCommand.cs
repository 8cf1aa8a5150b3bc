using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Makes the kubelet of every host a service manager for etcd: drop-in, KubeletConfiguration, restart, check.</summary>
/// <remarks>
/// <para>The drop-in has the page's name, 20-etcd-service-manager.conf, which systemd reads after kubeadm's. The KubeletConfiguration lies
/// outside kubelet.service.d by default, because systemd would read a *.conf file there as a drop-in too; the kubelet field of the topology
/// sets other paths, the cgroup driver, the container runtime and additional settings (see about_EtcdHa_Topology).</para>
/// <para>The files are those of the documented page as it was for the kubelet that is found on the host: up to 1.26 a drop-in with flags
/// only, since 1.27 a drop-in and a KubeletConfiguration. Container runtime and cgroup driver are found on the host, too: containerd,
/// CRI-O, Docker with cri-dockerd, or Docker alone before Kubernetes 1.24. A flag the kubelet no longer has, several runtimes, or a cgroup
/// driver that is not the runtime's is an error before anything is touched. A KubeletConfiguration left from another generation stays and
/// has no effect, as no drop-in names it.</para>
/// <para>A drop-in or KubeletConfiguration with settings of somebody's own is replaced, too: a warning names what the kubelet will no
/// longer be given, and the file stays beside the new one, its name followed by the first digits of its hash, which systemd does not
/// read.</para>
/// <para>The kubelet is restarted only when something changed, when it does not run, or when it runs without this configuration. It is up
/// when it listens on its healthz port and its journal tells that its start is through, or else when it has run for three quarters of a
/// second. When it does not get so far, the error ends with its journal. Beside an etcd that runs the kubelet is restarted on one host at a
/// time, the next one when the cluster is healthy.</para>
/// </remarks>
/// <example>
/// <summary>Configure all hosts</summary>
/// <code>$topology | Install-EtcdKubeletService</code>
/// <para>All hosts at once; one row a host.</para>
/// </example>
/// <example>
/// <summary>Allow cgroup v1</summary>
/// <code>New-EtcdTopology $members -KubeletSetting @{ failCgroupV1 = $false } | Install-EtcdKubeletService</code>
/// <para>Without this setting, kubelet 1.35 and later do not start on a host with cgroup v1.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdKubeletService", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdKubeletService))]
public sealed class InstallEtcdKubeletServiceCommand : DisruptiveStepCommand
{
    /// <summary>Seconds the kubelet has to come up.</summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    private protected override string Activity => "Configuring the kubelet";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ConfigureKubelet, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits => base.Limits with { KubeletTimeout = KubeletTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new KubeletStep(context, members);
}
