using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Installs the static pod manifest on every host, which starts etcd.</summary>
/// <remarks>
/// <para>The manifest is identical to the output of "kubeadm init phase etcd local". With -Generator Kubeadm, kubeadm on the host generates
/// the manifest. The kubelet runs every file in its manifest folder, so the manifest is first written outside that folder and then moved
/// into it. etcd's data directory is created with mode 0700. An existing manifest is not changed if it differs from the new manifest only
/// in the order or the notation of the flags.</para>
/// <para>The cmdlet first checks the member's files on each host, such as its certificates and keys. If these files are invalid, the cmdlet
/// does not install the manifest on that host. Members that are not running start together, because a new cluster forms only when a
/// majority is up.</para>
/// <para>When all members of a new cluster are installed, the cmdlet waits until they are healthy, records the cluster's UID, and turns
/// bootstrapping off, which restarts one member at a time. If that fails, run the cmdlet again. While members are missing, the cmdlet does
/// not wait. See about_EtcdHa_Concepts.</para>
/// <para>If the manifests of running members change, these members restart one at a time, the leader last. Each member restarts only after
/// the other members have been healthy for 5 seconds. If a member does not recover, its old manifest is restored and the remaining members
/// are not changed. By default, the cmdlet prompts for confirmation only before it restarts or stops a running etcd, and not for a
/// new cluster that no client has written to.</para>
/// <para>If a member has already run, the cmdlet refuses to change its data directory, name, peer URL or initial-cluster setting. After
/// such a change, etcd would start as a new, empty member.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members whose manifests are installed.</parameter>
/// <example>
/// <summary>Start etcd and wait for it</summary>
/// <code>Install-EtcdStaticPod ./etcd.yaml | Test-EtcdClusterHealth -Wait</code>
/// <para>Starts etcd on all hosts and waits until it is healthy.</para>
/// </example>
/// <example>
/// <summary>Let kubeadm write the manifests</summary>
/// <code>Install-EtcdStaticPod ./etcd.yaml -Generator Kubeadm</code>
/// <para>kubeadm on each host generates the manifest from the kubeadm configuration file that was copied to that host earlier.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdStaticPod", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdStaticPod))]
public sealed class InstallEtcdStaticPodCommand : GuideCommand
{
    /// <summary>The tool that generates the manifest: Native (EtcdHa, the default) or Kubeadm (kubeadm on the host).</summary>
    [Parameter]
    public EtcdManifestGenerator Generator { get; set; }

    /// <summary>
    /// Specifies what to do if a host has no member installed but still has etcd data from an earlier member. With Refuse (the default),
    /// the cmdlet reports an error that says which member and cluster the data belongs to. With MoveAside, the cmdlet renames the data
    /// directory by adding a time stamp. With Adopt, the new member uses the old data if the member ID and the cluster ID in the data match
    /// its own. This parameter is ignored if the cluster has a unique initial-cluster-token and the old data provably belongs to the member
    /// being installed. The member then uses the old data. The cmdlet never deletes data.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>
    /// Installs the static pod manifest without first checking the member's files on the host, such as its certificates and keys.
    /// </summary>
    [Parameter]
    public SwitchParameter SkipFileCheck { get; set; }

    /// <summary>
    /// Allows the cmdlet to stop or restart a member even if the running cluster loses its quorum as a result. Without this switch, the
    /// cmdlet refuses to do so. Even with this switch, the cmdlet first waits for any temporary problem in the cluster to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait for the cluster to become healthy, and until it is safe to restart each member. Specify a duration such as 90s or
    /// 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Installing the etcd static pod";

    private protected override bool MayDisruptMembers => true;

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Install, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => PendingToken.Refuse(topology);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ComponentProcedure(
            context,
            new(context.Topology, members, context.StagingPath, new() { StaleData = StaleData }),
            new StaticPodComponent { Generator = Generator, SkipsFileCheck = SkipFileCheck, IsAlone = true })
        {
            EndsBootstrap = true,
            ConfirmsRoutinePlan = ConfirmsRoutinePlan,
        };
}
