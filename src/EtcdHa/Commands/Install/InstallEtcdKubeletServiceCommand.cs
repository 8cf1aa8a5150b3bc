using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Configures the kubelet on every host as the service manager for etcd.</summary>
/// <remarks>
/// <para>The cmdlet writes a systemd drop-in and a KubeletConfiguration file. It then restarts the kubelet and verifies that the kubelet
/// runs. The drop-in is named 20-etcd-service-manager.conf, as in the kubeadm HA etcd guide. With this name, systemd reads it after
/// kubeadm's own drop-in.</para>
/// <para>By default, the KubeletConfiguration is stored outside kubelet.service.d, because systemd would read a *.conf file there as a
/// drop-in. In the kubelet field of the topology, you can set the paths of both files, the cgroup driver, the container runtime and
/// additional kubelet settings. See about_EtcdHa_Topology.</para>
/// <para>The kubelet version on the host determines which files are written. Up to kubelet 1.26, the cmdlet writes only a drop-in with
/// kubelet flags. For kubelet 1.27 and later, it also writes a KubeletConfiguration. An old KubeletConfiguration file that is no longer
/// used stays on the host and has no effect.</para>
/// <para>The cmdlet detects the container runtime and the cgroup driver on each host. It supports containerd, CRI-O, and Docker with
/// cri-dockerd. Before Kubernetes 1.24, it also supports Docker without cri-dockerd.</para>
/// <para>In three cases, the cmdlet reports an error before it changes anything: a kubelet flag is unsupported, the host has several
/// container runtimes, or the kubelet's cgroup driver differs from the runtime's.</para>
/// <para>The cmdlet replaces an existing drop-in or KubeletConfiguration even if that file has custom settings. A warning lists the
/// settings that are lost. The old file is kept in the same folder, with the first digits of its hash appended to its name. systemd ignores
/// the renamed file.</para>
/// <para>The cmdlet restarts the kubelet only if a file changed, the kubelet is not running, or the kubelet has not loaded this
/// configuration. It then waits until the kubelet listens on its healthz port. After that, it waits up to 0.75 seconds for the kubelet to
/// log that its startup is complete. If the kubelet does not start, the error includes the kubelet's log.</para>
/// <para>If etcd is already running, the cmdlet restarts the kubelets one at a time. Before each restart, it waits until the cluster is
/// healthy. By default, the cmdlet prompts for confirmation only before it changes a host on which etcd is running.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members whose kubelets are configured.</parameter>
/// <example>
/// <summary>Configure all hosts</summary>
/// <code>Install-EtcdKubeletService ./etcd.yaml</code>
/// <para>Configures all hosts in parallel and returns one row for each host.</para>
/// </example>
/// <example>
/// <summary>Allow cgroup v1</summary>
/// <code>New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -KubeletSettings @{ failCgroupV1 = $false } |
/// Install-EtcdKubeletService</code>
/// <para>Sets failCgroupV1 to false. Without this setting, kubelet 1.35 and later do not start on a host with cgroup v1.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdKubeletService", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdKubeletService))]
public sealed class InstallEtcdKubeletServiceCommand : GuideCommand
{
    /// <summary>How long to wait for the kubelet to start. Specify a duration such as 90s or 5m, or a number of seconds.</summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Allows the cmdlet to stop or restart a member even if the running cluster loses its quorum as a result. Without this switch, the
    /// cmdlet refuses to do so. Even with this switch, the cmdlet first waits for any temporary problem in the cluster to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to restart each member, and for the cluster to become healthy afterwards. Specify a duration such
    /// as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Configuring the kubelet";

    private protected override bool MayDisruptMembers => true;

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ConfigureKubelet, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss, KubeletTimeout = KubeletTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ComponentProcedure(context, new(context.Topology, members, context.StagingPath, new()), new KubeletComponent());
}
