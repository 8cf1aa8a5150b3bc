using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Puts the etcd static pod manifest into every host's manifest folder; the kubelet then starts etcd.</summary>
/// <remarks>
/// <para>The manifest is the one that kubeadm init phase etcd local writes, byte for byte, or is written by kubeadm on the host with
/// -Generator Kubeadm. It is renamed into the folder, never written there: the kubelet runs every file it finds. The data directory is made
/// with mode 0700. A manifest that differs only in the order of its flags is left as it is.</para>
/// <para>The member's files are checked first over the same connection, and a host whose files are wrong is refused. Hosts where no etcd
/// runs are started together, because a new cluster forms only when a majority is up.</para>
/// <para>A member that runs and whose manifest changes is restarted, one at a time, the leader last, each only when the others have served
/// for 5 seconds. One that does not come back gets its old manifest again, and no other is touched. Another data directory, name, peer URL
/// or initial cluster of a member that runs or has run is refused: it would start as a new, empty one.</para>
/// </remarks>
/// <example>
/// <summary>Start etcd and wait for it</summary>
/// <code>$topology | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait</code>
/// <para>Starts etcd on all hosts and waits until it is healthy.</para>
/// </example>
/// <example>
/// <summary>Let kubeadm write the manifests</summary>
/// <code>$topology | Install-EtcdStaticPod -Generator Kubeadm</code>
/// <para>Has kubeadm on each host write the manifest from the copied configuration.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdStaticPod", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdStaticPod))]
public sealed class InstallEtcdStaticPodCommand : DisruptiveStepCommand
{
    /// <summary>What writes the manifest: Native (EtcdHa, the default) or Kubeadm (kubeadm on the host).</summary>
    [Parameter]
    public EtcdManifestGenerator Generator { get; set; }

    /// <summary>What is done about data that an earlier member left where none is installed: Refuse (the default) is an error that says
    /// whose it is, MoveAside renames it with a time stamp, Adopt goes on with it when its member and cluster ID are the expected ones. The
    /// member's own data, proved by the cluster's own token, is always gone on with; nothing is deleted.</summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>Places the manifest without checking the member's files first.</summary>
    [Parameter]
    public SwitchParameter SkipFileCheck { get; set; }

    private protected override string Activity => "Installing the etcd static pod";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Install, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => StagedTopology.RequireToken(topology);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new StaticPodStep(context, members) { Generator = Generator, StaleData = StaleData, SkipsFileCheck = SkipFileCheck };
}
