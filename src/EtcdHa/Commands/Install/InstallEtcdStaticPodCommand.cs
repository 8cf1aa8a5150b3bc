using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Installs the etcd static pod manifest on every host so that the kubelet starts etcd.</summary>
/// <remarks>
/// <para>The manifest is identical to the output of kubeadm init phase etcd local. With -Generator Kubeadm, kubeadm on the host writes it.
/// The file is written elsewhere and renamed into the manifest folder, because the kubelet runs every file in that folder. The data
/// directory is created with mode 0700. A manifest that differs only in flag order is not changed.</para>
/// <para>The cmdlet first checks the member's files and refuses a host whose files are invalid. Members that are not running start
/// together, because a new cluster forms only when a majority is up.</para>
/// <para>Running members whose manifest changes restart one at a time, the leader last, each after the others have been healthy for 5
/// seconds. If a member does not recover, its old manifest is restored and the remaining members are not changed. By default, the cmdlet
/// prompts for confirmation only before it disrupts a running etcd.</para>
/// <para>The cmdlet refuses to change the data directory, name, peer URL or initial cluster of a member that has already run, because etcd
/// would start as a new, empty member.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Start etcd and wait for it</summary>
/// <code>$topology | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait</code>
/// <para>Starts etcd on all hosts and waits until it is healthy.</para>
/// </example>
/// <example>
/// <summary>Let kubeadm write the manifests</summary>
/// <code>$topology | Install-EtcdStaticPod -Generator Kubeadm</code>
/// <para>kubeadm on each host writes the manifest from the copied configuration.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdStaticPod", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdStaticPod))]
public sealed class InstallEtcdStaticPodCommand : DisruptiveStepCommand
{
    /// <summary>The tool that generates the manifest: Native (EtcdHa, the default) or Kubeadm (kubeadm on the host).</summary>
    [Parameter]
    public EtcdManifestGenerator Generator { get; set; }

    /// <summary>
    /// Specifies what to do if a host has no member installed but still has etcd data from an earlier member. Refuse (the default) reports
    /// an error that names the member and the cluster that the data belongs to. MoveAside renames the data directory by adding a time
    /// stamp. Adopt uses the data if its member ID and cluster ID match the member that is being installed. Regardless of this parameter,
    /// the data is used if the cluster has a unique initial-cluster-token that proves that the data belongs to this member. No data is
    /// deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>
    /// Installs the static pod manifest without first checking the member's files on the host, such as its certificates and keys.
    /// </summary>
    [Parameter]
    public SwitchParameter SkipFileCheck { get; set; }

    private protected override string Activity => "Installing the etcd static pod";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Install, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => StagedTopology.RequireToken(topology);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new StaticPodStep(context, members) { Generator = Generator, StaleData = StaleData, SkipsFileCheck = SkipFileCheck };
}
