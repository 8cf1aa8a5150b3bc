using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Commands;

/// <summary>Schedules automatic backups on the hosts of a running cluster, with a systemd timer on each host.</summary>
/// <remarks>
/// <para>Scheduled backups do not need the workstation. Once per backup interval, the leader's host saves a snapshot and verifies it. That
/// host then writes the time of the backup to the etcd key /etcdha/last-backup. The other hosts take a backup only if the current leader
/// has not recorded a backup within the interval, or if there is no leader.</para>
/// <para>Each host runs etcdctl from the etcd container, with a client certificate that is already on the host. A backup that would fill
/// the disk is skipped.</para>
/// <para>The backups are stored in /var/lib/etcdha/backups, which only root can read. To use another disk, make that path a link or a mount
/// point. The backups contain every secret of the cluster. If a host is lost, its backups are lost too, so download them regularly with
/// Copy-EtcdBackup.</para>
/// <para>Each host on which the cmdlet installs or changes the schedule takes a backup immediately, so that you see problems at
/// once.</para>
/// <para>The schedule is saved in the topology file and in the staging folder. Hosts that you later add, replace or restore also get the
/// backup timer. Compare-EtcdCluster and Get-EtcdCluster check the backup timer. If you specify no schedule parameters, the cmdlet applies
/// the saved schedule.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdBackupSchedule. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Back up every six hours</summary>
/// <code>$topology | Register-EtcdBackupSchedule</code>
/// <para>The Details property of the returned object shows the same status as Get-EtcdBackupSchedule.</para>
/// </example>
/// <example>
/// <summary>Back up every hour and keep one day of backups</summary>
/// <code>$topology | Register-EtcdBackupSchedule -Interval 1h -KeepLast 24</code>
/// <para>Each host keeps up to 24 backups.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Register, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class RegisterEtcdBackupScheduleCommand : ProcedureCommand
{
    /// <summary>
    /// The time between backups, such as 1h or 6h. The hosts' timers fire at different times within the interval. Each timer also has a
    /// random delay of up to one twelfth of the interval.
    /// </summary>
    [Parameter, DurationTransformation, ArgumentCompleter(typeof(BackupIntervalCompleter))]
    [PSDefaultValue(Help = "from the topology, or 6h")]
    public TimeSpan? Interval { get; set; }

    /// <summary>The number of backups to keep on each host. An old backup is removed only after a newer one exists.</summary>
    [Parameter, ValidateRange(1, BackupScheduleRules.MaxKeepLast), PSDefaultValue(Help = "from the topology, or 8")]
    public int? KeepLast { get; set; }

    private protected override string Activity => "Scheduling backups";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ScheduleBackups, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology)
        => BackupScheduleRules.Check(Interval is { } interval ? new() { Interval = interval } : null);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
    {
        EtcdBackupScheduleSettings current = context.Topology.BackupSchedule ?? new();
        var schedule = new EtcdBackupScheduleSettings
        {
            Interval = Interval ?? current.Interval,
            KeepLast = KeepLast ?? current.KeepLast,
        };
        if (schedule != context.Topology.BackupSchedule && members.Count < context.Topology.Members.Count)
        {
            // Refuse to change the backup schedule for only some of the members, because all hosts must use the same schedule.
            throw new EtcdTopologyException(
                EtcdError.AllMembersRequired, string.Join(", ", members), context.Topology, MyInvocation.MyCommand.Name)
            {
                Subject = context.Topology,
            };
        }

        return new BackupScheduleProcedure(context, members, schedule);
    }
}
