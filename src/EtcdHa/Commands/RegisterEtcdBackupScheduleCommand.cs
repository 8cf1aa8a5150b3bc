using EtcdHa.Core.Quorum.Safety;
using EtcdHa.Core.Yaml;

namespace EtcdHa.Commands;

/// <summary>Has the hosts of a running cluster save its data by themselves, with a systemd timer on each.</summary>
/// <remarks>
/// <para>No workstation is needed for it. At each time the leader's host saves the data and checks it; the others leave it to that one.
/// Without a leader each saves what it has. etcdctl and the client certificate are those that etcd's container and host have already. A
/// backup that would fill the disk is not taken.</para>
/// <para>The backups lie in /var/lib/etcdha/backups, where only root reads them; for another disk make that a link or a mount point. They
/// hold every secret of the cluster. A host that is lost takes its own with it: Copy-EtcdSnapshot brings the newest to the workstation, as
/// whole backups.</para>
/// <para>Each host on which something was placed takes its first backup at once, so that what cannot work is seen now. Run it again after
/// members were added or have another address, or to change interval and number; what is right already stays as it is. Uninstall-EtcdMember
/// and Uninstall-EtcdCluster end it, and leave the backups.</para>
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
[OutputType(typeof(EtcdBackupSchedule))]
public sealed class RegisterEtcdBackupScheduleCommand : ClusterCommand
{
    /// <summary>The time from one backup to the next. The hosts take turns within it, and each may be late by a twelfth of it.</summary>
    [Parameter, ValidateSet("15m", "30m", "1h", "2h", "3h", "4h", "6h", "8h", "12h", "24h")]
    public string Interval { get; set; } = "6h";

    /// <summary>How many backups stay on each host. An older one goes only once a newer one is there.</summary>
    [Parameter, ValidateRange(1, 1000)]
    public int KeepLast { get; set; } = 8;

    private protected override string Activity => "Registering backups";

    private protected override ClusterOperation? Operation => ClusterOperation.ScheduleBackups;
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        string effect = $"Save etcd's data every {Interval} with a systemd timer, and keep the last {KeepLast}";
        IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(cluster.Members, _ => effect);
        if (chosen.Count > 0)
        {
            cluster.Begin(ThisRun);
            _ = GoDuration.TryParse(Interval, out TimeSpan interval);
            await cluster.Backups().RegisterAsync(chosen, interval, KeepLast, cancellationToken);
            await cluster.WriteBackupScheduleAsync(cancellationToken);
        }
    }
}
