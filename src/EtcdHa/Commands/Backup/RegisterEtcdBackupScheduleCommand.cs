using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Commands;

/// <summary>Schedules automatic backups on the hosts of a running cluster, with a systemd timer on each host.</summary>
/// <remarks>
/// <para>Scheduled backups do not need the workstation. At each interval, the leader's host saves a snapshot, verifies it, and records the
/// backup in the etcd key /etcdha/last-backup. The other hosts take a backup if the current leader has recorded none within the interval,
/// or if there is no leader.</para>
/// <para>The hosts use the etcdctl in the etcd container and their existing client certificate. A backup that would fill the disk is
/// skipped.</para>
/// <para>The backups are stored in /var/lib/etcdha/backups, which only root can read. To use another disk, make that path a link or a mount
/// point. The backups contain every secret of the cluster. If a host is lost, its backups are lost too, so download them regularly with
/// Copy-EtcdBackup.</para>
/// <para>Each host that was changed takes its first backup immediately, so that you see problems right away.</para>
/// <para>The schedule is recorded in the topology file and in the staging folder. New, replaced and restored hosts then get the timer, and
/// Compare-EtcdCluster and Get-EtcdCluster check it. Without parameters, the command applies the recorded schedule.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdBackupSchedule.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Back up every six hours</summary>
/// <code>$topology | Register-EtcdBackupSchedule</code>
/// <para>The Details of the result show the same status as Get-EtcdBackupSchedule.</para>
/// </example>
/// <example>
/// <summary>Back up every hour and keep one day</summary>
/// <code>$topology | Register-EtcdBackupSchedule -Interval 1h -KeepLast 24</code>
/// <para>Each host keeps up to 24 backups.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Register, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class RegisterEtcdBackupScheduleCommand : ProcedureCommand
{
    /// <summary>
    /// The time between backups, such as 1h or 6h. The timers of the hosts are staggered within the interval, and each can be delayed by up
    /// to one twelfth of it.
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
            // One schedule applies to all hosts.
            throw new EtcdTopologyException(
                EtcdError.AllMembersRequired, string.Join(", ", members), context.Topology, MyInvocation.MyCommand.Name)
            {
                Subject = context.Topology,
            };
        }

        return new BackupScheduleProcedure(context, members, schedule);
    }
}
