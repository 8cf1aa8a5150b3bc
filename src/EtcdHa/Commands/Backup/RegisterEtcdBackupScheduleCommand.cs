using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Staging;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Schedules automatic backups with a systemd timer on each host.</summary>
/// <remarks>
/// <para>Scheduled backups do not need the workstation. Once per backup interval, the leader's host saves a snapshot and verifies it. That
/// host then writes the time of the backup to the etcd key /etcdha/last-backup. One follower's host saves a second snapshot, and records
/// that in /etcdha/second-backup. The other hosts take a backup only if the current leader has not recorded a backup within the interval,
/// or if there is no leader. The hosts never log in to each other.</para>
/// <para>Each host runs etcdctl from the etcd container, with a client certificate that is already on the host. A backup that would fill
/// the disk is skipped.</para>
/// <para>A new schedule also keeps one backup for each of the last 7 days. A host deletes these daily backups, oldest first, if its disk
/// lacks the room for a new backup or for etcd's quota.</para>
/// <para>The backups are stored in /var/lib/etcdha/backups, which only root can read. To use another disk, make that path a link or a mount
/// point. The backups contain every secret of the cluster. To keep them if all hosts are lost, specify -CopyCommand, or
/// download them regularly with Copy-EtcdBackup. Get-EtcdBackup lists them.</para>
/// <para>With -CopyCommand, the host copies each backup except the second to other storage, with the topology and the CA certificate. Before
/// the cmdlet changes anything, it checks that every host has the command's program and the credentials file. If a copy fails, the backup stays
/// on the host, and the next run retries the copy. Get-EtcdBackupSchedule and Get-EtcdCluster report the failure. To retry the copy
/// immediately, run this cmdlet again.</para>
/// <para>A new copy command needs -EncryptionCertificatePath. To copy every Secret without encryption, specify an empty string.</para>
/// <para>Each host on which the cmdlet installs or changes the schedule takes a backup immediately, so that you see problems at once.
/// The cmdlet also starts a backup if the last attempt has failed, or if no recent backup exists.</para>
/// <para>The schedule is saved in the topology file and in the staging folder. Hosts that you later add, replace or restore also get the
/// backup timer. Compare-EtcdCluster and Get-EtcdCluster check the backup timer. If you specify no schedule parameters, the cmdlet applies
/// the saved schedule.</para>
/// <para>The cmdlet refuses if the hosts' schedule was changed from another workstation. It stops the copies or their encryption only if
/// you specify an empty string for -CopyCommand or -EncryptionCertificatePath.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdBackupSchedule. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Backup and about_EtcdHa_OffsiteBackup.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts get the backup timer.</parameter>
/// <example>
/// <summary>Back up every six hours</summary>
/// <code>Register-EtcdBackupSchedule ./etcd.yaml</code>
/// <para>The Details property of the returned object shows the same status as Get-EtcdBackupSchedule.</para>
/// </example>
/// <example>
/// <summary>Back up every hour and keep one day of backups</summary>
/// <code>Register-EtcdBackupSchedule ./etcd.yaml -Interval 1h -KeepLast 24</code>
/// <para>Each host keeps its last 24 backups, and the daily ones.</para>
/// </example>
/// <example>
/// <summary>Copy an encrypted backup to S3 every night</summary>
/// <code>Register-EtcdBackupSchedule ./etcd.yaml -Interval 24h -TimeOfDay 02:30 -CopyCommand 'rclone copy "$BACKUP_DIR" offsite:etcd/prod'
/// -CopyCredentialsFile /etc/etcdha/backup.env -EncryptionCertificatePath ./backup.crt</code>
/// <para>The file /etc/etcdha/backup.env on each host defines the rclone remote named offsite.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Register, "EtcdBackupSchedule", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class RegisterEtcdBackupScheduleCommand : ProcedureCommand
{
    private BackupScheduleEdit _edit = new();

    /// <summary>
    /// The time between backups, such as 1h or 6h. Without -TimeOfDay, the hosts' timers fire at different times within the interval, with
    /// a random delay of up to one twelfth of the interval.
    /// </summary>
    [Parameter, DurationTransformation, ArgumentCompleter(typeof(BackupIntervalCompleter))]
    [PSDefaultValue(Help = "from the topology, or 6h")]
    public TimeSpan? Interval { get; set; }

    /// <summary>The number of backups to keep on each host. An old backup is removed only after a newer one exists.</summary>
    [Parameter, ValidateRange(1, BackupScheduleRules.MaxKeepLast), PSDefaultValue(Help = "from the topology, or 8")]
    public int? KeepLast { get; set; }

    /// <summary>The number of days (UTC) for which each host also keeps its newest backup. Days without a backup are not counted.</summary>
    [Parameter, ValidateRange(0, BackupScheduleRules.MaxKeepLast), PSDefaultValue(Help = "from the topology, or 7 in a new schedule")]
    public int? KeepDaily { get; set; }

    /// <summary>The number of weeks for which each host also keeps its newest backup. Weeks without a backup are not counted.</summary>
    [Parameter, ValidateRange(0, BackupScheduleRules.MaxKeepLast), PSDefaultValue(Help = "from the topology, or 0")]
    public int? KeepWeekly { get; set; }

    /// <summary>
    /// The time of a backup in UTC, such as 02:30. The other backups of the day follow at the interval. To remove the setting, specify
    /// $null.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "from the topology")]
    public TimeSpan? TimeOfDay { get; set; }

    /// <summary>
    /// The shell command that copies one backup to other storage. The command runs as root on the host, and must not contain a secret. The
    /// variable BACKUP_DIR names a folder that contains only the files of the backup, and BACKUP_NAME is the name of the backup. Use single
    /// quotes, so that PowerShell does not expand these variables. To stop copying, specify an empty string.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "from the topology")]
    public string? CopyCommand { get; set; }

    /// <summary>
    /// The absolute path of a file on the hosts with NAME=value lines, which become environment variables of the copy command. Create this
    /// file on every host, with the owner root and the mode 0600. To remove the setting, specify an empty string.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "from the topology")]
    public string? CopyCredentialsFile { get; set; }

    /// <summary>How long the copy command may run for one backup; at most 6h.</summary>
    [Parameter, DurationTransformation, PSDefaultValue(Help = "from the topology, or 10m")]
    public TimeSpan? CopyTimeout { get; set; }

    /// <summary>
    /// The path of a certificate with an RSA key (PEM, DER or .p7b). The hosts encrypt each snapshot for this certificate before they copy
    /// the snapshot. The certificate is saved in the topology. To copy without encryption, specify an empty string.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "from the topology")]
    public string? EncryptionCertificatePath { get; set; }

    private protected override string Activity => "Scheduling backups";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.ScheduleBackups, members) { ScheduleEdit = _edit };
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology)
    {
        _edit = new()
        {
            Interval = Interval,
            SetsTimeOfDay = MyInvocation.BoundParameters.ContainsKey(nameof(TimeOfDay)),
            TimeOfDay = TimeOfDay,
            KeepLast = KeepLast,
            KeepDaily = KeepDaily,
            KeepWeekly = KeepWeekly,
            CopyCommand = CopyCommand,
            CredentialsFile = CopyCredentialsFile,
            CopyTimeout = CopyTimeout,
            EncryptionCertificate = string.IsNullOrEmpty(EncryptionCertificatePath)
                ? EncryptionCertificatePath : ReadCertificate(EncryptionCertificatePath),
        };

        // The saved schedule is not known yet, so only the parameters are checked here.
        BackupScheduleRules.Check(_edit.ApplyTo(new() { Copy = new() { Command = "true" } }));
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
    {
        EtcdBackupScheduleSettings schedule = _edit.ApplyTo(context.Topology.BackupSchedule ?? BackupSchedule.OnMostHosts(context.Facts));
        BackupScheduleRules.Check(schedule);
        if (schedule != context.Topology.BackupSchedule && members.Count < context.Topology.Members.Count)
        {
            // All hosts must use the same schedule.
            throw new EtcdTopologyException(
                EtcdError.AllMembersRequired, string.Join(", ", members), context.Topology, MyInvocation.MyCommand.Name)
            {
                Subject = context.Topology,
            };
        }

        return new BackupScheduleProcedure(context, members, schedule);
    }

    private string ReadCertificate(string path)
    {
        string file = FilePaths.Existing(this, path, literal: true)[0];

        // An empty file must fail the validation. It must not turn encryption off.
        return OperatorFiles.ReadRecipient(file) + "\n";
    }
}
