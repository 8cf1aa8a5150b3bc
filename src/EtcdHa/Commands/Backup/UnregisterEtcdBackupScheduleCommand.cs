using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Commands;

/// <summary>Disables scheduled backups on the hosts of a cluster.</summary>
/// <remarks>
/// <para>The timer and its script are removed from all hosts, and the schedule is removed from the topology. The backups stay on the
/// hosts, in /var/lib/etcdha/backups.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdBackupSchedule.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Disable scheduled backups</summary>
/// <code>$topology | Unregister-EtcdBackupSchedule</code>
/// <para>The state of the schedule is then Missing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Unregister, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class UnregisterEtcdBackupScheduleCommand : WholeClusterCommand
{
    private protected override string Activity => "Disabling scheduled backups";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new BackupScheduleProcedure(context, members, null);
}
