using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Commands;

/// <summary>Ends the backups that the hosts of a cluster take by themselves.</summary>
/// <remarks>
/// <para>The timer and its script are removed from all hosts, and the schedule is removed from the topology. The backups stay on the
/// hosts, in /var/lib/etcdha/backups.</para>
/// </remarks>
/// <example>
/// <summary>No more backups by schedule</summary>
/// <code>$topology | Unregister-EtcdBackupSchedule</code>
/// <para>Shows what there is now: Missing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Unregister, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdBackupSchedule))]
public sealed class UnregisterEtcdBackupScheduleCommand : ClusterCommand
{
    private protected override string Activity => "Ending backups";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.RequireAllMembers(MyInvocation.MyCommand.Name);
        IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(cluster.Members, _ => "Remove the timer that saves etcd's data");
        if (chosen.Count > 0)
        {
            cluster.Begin(ThisRun);
            EtcdTopology recorded = await cluster.Backups().UnregisterAsync(chosen, cancellationToken);
            await cluster.WriteBackupScheduleAsync(recorded, cancellationToken);
        }
    }
}
