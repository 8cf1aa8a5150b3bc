using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>Uninstalls members from their hosts without deleting their data. etcd's member list is not changed.</summary>
/// <remarks>
/// <para>The cmdlet moves the etcd manifest out of the static pod folder and waits for etcd to exit. It then renames the member's files by
/// adding a UTC time stamp. These files are the kubelet's drop-in and configuration file, the etcd certificates, kubeadmcfg.yaml and the
/// data directory. Finally, the cmdlet restarts the kubelet. You can also use the cmdlet on a partly installed member. If the member is
/// already uninstalled, the cmdlet reports Unchanged.</para>
/// <para>If Register-EtcdBackupSchedule installed a backup timer, the cmdlet removes the timer. The backups stay on the host. The backup
/// schedule stays in the topology, so Install-EtcdCluster and Restore-EtcdCluster install the timer again.</para>
/// <para>Before it stops a member, the cmdlet inspects all hosts. If the member is the leader, the cmdlet transfers the leadership to
/// another member. The cmdlet refuses to continue if the cluster would lose its quorum, or if too few members respond to confirm the
/// quorum. Use -AllowQuorumLoss to continue anyway.</para>
/// <para>An uninstalled member stays in etcd's member list, so the cluster size does not change. To remove a member from the cluster, use
/// Remove-EtcdMember.</para>
/// <para>To reinstall a member, first give its data directory its original name, and then run Install-EtcdCluster. With an empty data
/// directory, the member cannot start, and etcd logs "has already been bootstrapped".</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdMemberRemoval for each member. If the operation
/// fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <parameter name="Member" default="None">The members to remove from their hosts. You must name them.</parameter>
/// <example>
/// <summary>Uninstall one member</summary>
/// <code>Clear-EtcdHost ./etcd.yaml -Member infra2</code>
/// <para>Shows the effect on the quorum and prompts for confirmation. The output includes the new paths of the renamed files.</para>
/// </example>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>Clear-EtcdHost ./etcd.yaml -Member infra2 -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsCommon.Clear, "EtcdHost", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class ClearEtcdHostCommand : ProcedureCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>
    /// How long to wait until it is safe to stop etcd, and then for etcd to exit after its manifest is removed. Specify a duration such as
    /// 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan StopTimeout { get; set; } = TimeSpan.FromSeconds(90);

    /// <summary>Continues even if the remaining members lose their quorum.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    // The staging folder is optional, because uninstalling only renames files on the hosts and copies nothing to them.
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits => new()
    {
        HealthTimeout = StopTimeout,
        StopTimeout = StopTimeout,
        MayLoseQuorum = AllowQuorumLoss,
    };

    private protected override string Activity => "Uninstalling members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new UninstallRequest(members, EndsCluster: false);

    private protected override void Check(EtcdTopology topology)
    {
        if (Member is null)
        {
            throw new EtcdTopologyException(EtcdError.MemberRequired, topology);
        }
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UninstallProcedure(context, new(members, EndsCluster: false));
}
