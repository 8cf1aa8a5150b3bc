using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Commands;

/// <summary>Has the hosts of a running cluster save its data by themselves, with a systemd timer on each.</summary>
/// <remarks>
/// <para>No workstation is needed for it. At each time the leader's host saves the data, checks it, and records that in the etcd key
/// /etcdha/last-backup. The other hosts take a backup if the current leader has recorded none within the interval, or if there is no
/// leader. etcdctl and the client certificate are those that etcd's container and host have already. A backup that would fill the disk is
/// not taken.</para>
/// <para>The backups lie in /var/lib/etcdha/backups, where only root reads them; for another disk make that a link or a mount point. They
/// hold every secret of the cluster. A host that is lost takes its own with it: Copy-EtcdSnapshot brings the newest to the workstation, as
/// whole backups.</para>
/// <para>Each host on which something was placed takes its first backup at once, so that what cannot work is seen now.</para>
/// <para>The schedule is recorded in the topology file and in the staging folder. New, replaced and restored hosts then get the timer, and
/// Compare-EtcdCluster and Get-EtcdCluster check it. Without parameters, the command applies the recorded schedule.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdBackupSchedule.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Every six hours</summary>
/// <code>$topology | Register-EtcdBackupSchedule</code>
/// <para>Shows how it goes, as Get-EtcdBackupSchedule does.</para>
/// </example>
/// <example>
/// <summary>Every hour, a day long</summary>
/// <code>$topology | Register-EtcdBackupSchedule -Interval 1h -KeepLast 24</code>
/// <para>Each host keeps up to 24.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Register, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class RegisterEtcdBackupScheduleCommand : ProcedureCommand
{
    /// <summary>The time from one backup to the next. The hosts take turns within it, and each may be late by a twelfth of it.</summary>
    [Parameter, ValidateSet("15m", "30m", "1h", "2h", "3h", "4h", "6h", "8h", "12h", "24h")]
    [PSDefaultValue(Help = "the topology's, or 6h")]
    public string? Interval { get; set; }

    /// <summary>How many backups stay on each host. An older one goes only once a newer one is there.</summary>
    [Parameter, ValidateRange(1, BackupScheduleRules.MaxKeepLast), PSDefaultValue(Help = "the topology's, or 8")]
    public int? KeepLast { get; set; }

    private protected override string Activity => "Registering backups";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ScheduleBackups, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
    {
        EtcdBackupScheduleSettings current = context.Topology.BackupSchedule ?? new();
        var schedule = new EtcdBackupScheduleSettings
        {
            Interval = GoDuration.TryParse(Interval?.ToLowerInvariant() ?? "", out TimeSpan interval) ? interval : current.Interval,
            KeepLast = KeepLast ?? current.KeepLast,
        };
        if (schedule != context.Topology.BackupSchedule)
        {
            // One schedule applies to all hosts.
            RequireAllMembers(context.Topology, members);
        }

        return new BackupScheduleProcedure(context, members, schedule);
    }
}
