using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Commands;

/// <summary>Shows how the backups go that the hosts of a cluster take by themselves: the last one, the next one, and why one
/// failed.</summary>
/// <remarks>
/// <para>Stale: no backup is newer than two periods. Failing: a host's last run failed, and there is a backup of the last two periods.
/// Missing: a host takes none. Unknown: a host could not be looked at. Only where all hosts were seen and are well it is Ok.</para>
/// <para>Hosts shows each of them. On a host, systemctl status etcdha-backup tells the last run. Nothing is changed.</para>
/// </remarks>
/// <example>
/// <summary>Which clusters have no good backups?</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Get-EtcdBackupSchedule | Where-Object State -ne Ok</code>
/// <para>One row a cluster, with the reason.</para>
/// </example>
/// <example>
/// <summary>Host by host</summary>
/// <code>($topology | Get-EtcdBackupSchedule).Hosts</code>
/// <para>Who is not the leader has old backups, or none.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdBackupSchedule")]
[OutputType(typeof(EtcdBackupSchedule))]
public sealed class GetEtcdBackupScheduleCommand : ClusterCommand
{
    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Looking at the backups";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdBackupSchedule schedule =
            await BackupSchedule.ObserveAsync(cluster.Topology, cluster.Hosts, TimeProvider.System, cancellationToken);
        cluster.Pipeline.WriteObject(schedule with { StagingPath = cluster.StagingPath });
    }
}
