using EtcdHa.Async;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Commands;

/// <summary>Gets the status of scheduled backups. Shows the last backup, the next backup, and the reason for any failure.</summary>
/// <remarks>
/// <para>The State property of the output is Ok only if every host was inspected and has no problem. The state Stale means that the newest
/// backup is more than two backup intervals old. The state Failing means that the last backup attempt on a host failed, but a backup from
/// the last two intervals exists. The state Missing means that a host has no backup schedule. The state Unknown means that a host could not
/// be inspected.</para>
/// <para>The state CopyFailing means that a host could not copy a backup to other storage. The backup stays on the host, and the next run
/// retries the copy. The LastCopy property shows when a copy last succeeded.</para>
/// <para>The Hosts property has the status of each host. To see the last backup attempt on a host, run systemctl status etcdha-backup
/// there. The cmdlet changes nothing.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Find clusters whose scheduled backups have a problem</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Get-EtcdBackupSchedule | Where-Object State -ne Ok</code>
/// <para>Returns one row for each affected cluster, with the reason.</para>
/// </example>
/// <example>
/// <summary>Show the backup status of each host</summary>
/// <code>(Get-EtcdBackupSchedule ./etcd.yaml).Hosts</code>
/// <para>The hosts of the leader and of one follower take the backups. Another host may have only old backups, or none.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdBackupSchedule")]
[OutputType(typeof(EtcdBackupSchedule))]
public sealed class GetEtcdBackupScheduleCommand : ClusterCommand
{
    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>Hides -ThrottleLimit, because the cmdlet queries all hosts of a cluster at the same time.</summary>
    public override int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected override string Activity => "Checking scheduled backups";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdBackupSchedule schedule =
            await BackupSchedule.ObserveAsync(cluster.Topology, cluster.Hosts, TimeProvider.System, cancellationToken);
        cluster.Pipeline.WriteObject(schedule with { StagingPath = cluster.StagingPath });
    }
}
