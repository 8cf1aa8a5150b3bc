using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>Uninstalls a whole cluster from its hosts without deleting its data.</summary>
/// <remarks>
/// <para>The cluster stops, and clients can no longer reach it. The cmdlet does not delete the manifests, certificates, kubeadm
/// configuration files or data directories. It adds a UTC time stamp to their names, so you can recover them. To uninstall only some
/// members while keeping the quorum, use Clear-EtcdHost.</para>
/// <para>The cmdlet also works on a cluster that is only partly installed. If the cluster is already uninstalled, the cmdlet reports the
/// status Unchanged. The staging folder is kept; use Remove-EtcdStaging to remove it.</para>
/// <para>The topology keeps the cluster's identity, so that you can restore the cluster, and no script bootstraps an empty one in its
/// place. To build a new cluster on the same hosts, run the cmdlet again with -ForgetIdentity, and then install.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdMemberRemoval for each member. If the operation
/// fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Uninstall a cluster</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Uninstall-EtcdCluster</code>
/// <para>Prompts once, then uninstalls all members in parallel.</para>
/// </example>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>Uninstall-EtcdCluster ./etcd.yaml -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Uninstall, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UninstallEtcdClusterCommand : ProcedureCommand
{
    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// How long to wait until it is safe to stop etcd, and then for etcd to exit after its manifest is removed. Specify a duration such as
    /// 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan StopTimeout { get; set; } = TimeSpan.FromSeconds(90);

    /// <summary>
    /// The name of the cluster. It is required while an API server uses the cluster. If the topology has no name, specify the member names,
    /// separated by commas.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    [ArgumentCompleter(typeof(ClusterNameCompleter))]
    public string[]? ClusterName { get; set; }

    /// <summary>Continues even if the remaining members lose their quorum.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// Prepares a new, empty cluster on the hosts of one that you have already uninstalled. The cmdlet removes clusterId, clusterUid and
    /// initialClusterToken from the topology, and moves the old cluster's files from the staging folder to a folder with a time stamp. It
    /// refuses if a host is unreachable, or still has etcd or its data.
    /// </summary>
    [Parameter]
    public SwitchParameter ForgetIdentity { get; set; }

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    // The staging folder is optional, because uninstalling only renames files on the hosts and copies nothing to them.
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits => new()
    {
        HealthTimeout = StopTimeout,
        StopTimeout = StopTimeout,
        MayLoseQuorum = AllowQuorumLoss,
    };

    private protected override string Activity => "Uninstalling the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new UninstallRequest(members, EndsCluster: true);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UninstallProcedure(context, new(members, EndsCluster: true))
        {
            ForgetsIdentity = ForgetIdentity,
            ClusterName = ClusterName is null ? null : string.Join(',', ClusterName),
        };
}
