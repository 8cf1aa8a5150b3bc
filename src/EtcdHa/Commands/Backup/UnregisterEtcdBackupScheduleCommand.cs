using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Commands;

/// <summary>Disables scheduled backups on the hosts of a cluster.</summary>
/// <remarks>
/// <para>The cmdlet removes the systemd backup timer and the backup script from all hosts. It also removes the backup schedule from the
/// topology. The existing backups stay on the hosts, in /var/lib/etcdha/backups.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdBackupSchedule. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Disable scheduled backups</summary>
/// <code>Unregister-EtcdBackupSchedule ./etcd.yaml</code>
/// <para>Afterwards, Get-EtcdBackupSchedule reports the state Missing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Unregister, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class UnregisterEtcdBackupScheduleCommand : ProcedureCommand
{
    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Disabling scheduled backups";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new BackupScheduleProcedure(context, members, schedule: null);
}
