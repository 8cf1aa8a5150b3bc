using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Configures the kubelet on every host as the service manager for etcd.</summary>
/// <remarks>
/// <para>The cmdlet writes a systemd drop-in and a KubeletConfiguration, restarts the kubelet, and verifies that it runs. As in the kubeadm
/// guide, the drop-in is named 20-etcd-service-manager.conf, so systemd reads it after kubeadm's drop-in.</para>
/// <para>By default, the KubeletConfiguration is stored outside kubelet.service.d, because systemd would read a *.conf file there as a
/// drop-in. Use the kubelet field of the topology to set other paths, the cgroup driver, the container runtime and additional settings (see
/// about_EtcdHa_Topology).</para>
/// <para>The files follow the kubeadm guide for the kubelet version on the host. Up to 1.26, there is only a drop-in with flags. Since
/// 1.27, there is also a KubeletConfiguration. A leftover KubeletConfiguration that no drop-in uses is kept and has no effect.</para>
/// <para>The container runtime and cgroup driver are detected on the host: containerd, CRI-O, Docker with cri-dockerd, or Docker alone
/// before Kubernetes 1.24. An unsupported kubelet flag, several runtimes, or a cgroup driver that does not match the runtime causes an
/// error before anything is changed.</para>
/// <para>A drop-in or KubeletConfiguration with custom settings is also replaced, and a warning lists the settings that are dropped. The
/// old file is kept next to the new one, with the first digits of its hash appended to its name. systemd ignores that file.</para>
/// <para>The kubelet is restarted only if a file changed, if it is not running, or if it runs without this configuration. It counts as
/// started when it listens on its healthz port and its journal reports a completed startup, or otherwise after it has run for 0.75 seconds.
/// If it does not start, the error includes its journal.</para>
/// <para>If etcd is running, the kubelets restart one at a time, each after the cluster is healthy. By default, the cmdlet prompts for
/// confirmation only before it disrupts a running etcd.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Configure all hosts</summary>
/// <code>$topology | Install-EtcdKubeletService</code>
/// <para>Configures all hosts in parallel and returns one row for each host.</para>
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
    /// <summary>How long to wait for the kubelet to start. Specify a duration such as 90s or 5m, or a number of seconds.</summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    private protected override string Activity => "Configuring the kubelet";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ConfigureKubelet, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits => base.Limits with { KubeletTimeout = KubeletTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new KubeletStep(context, members);
}
