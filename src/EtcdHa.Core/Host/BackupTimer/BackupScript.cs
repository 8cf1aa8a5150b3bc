using System.Globalization;
using System.Text.Json;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>
/// The script that a systemd timer runs on each host to back up etcd. The leader's host takes the backup and writes the time to an etcd
/// key. One follower's host takes a second backup, so that one lost host does not take all backups with it. The other hosts take one only
/// if the leader's is too old or the cluster has no leader. The script runs the container's etcdctl in a <see cref="Confinement"/>, with
/// etcd's own client certificate. It never leaves a partial file, and always writes a status file. <see cref="BackupCopy"/> then copies the
/// backup to other storage. This folder also has the systemd units, and reads the backups that the timer has taken.
/// </summary>
internal static class BackupScript
{
    /// <summary>The folder of the backups, which are named <c>CLUSTER-TIME-rREVISION.db</c>. Several hosts may share the folder.</summary>
    public const string Folder = "/var/lib/etcdha/backups";

    /// <summary>The file that holds the result of the host's last backup attempt.</summary>
    public const string StatusPath = "/var/lib/etcdha/backup.status";

    /// <summary>With this argument, the script takes no backup, and exits with 0 only if its member is the leader.</summary>
    public const string LeaderTest = "--is-leader";

    /// <summary>The start of the comment in the script that holds the schedule as JSON, so that the schedule can be read back.</summary>
    public const string SettingsPrefix = "# Settings: ";

    /// <summary>The start of the comment in the script that holds <see cref="Revision"/>.</summary>
    public const string RevisionPrefix = "# Revision: ";

    /// <summary>
    /// Increases with every release that generates another script from the same topology. It separates such a script from one that was
    /// edited on the host. A script without a revision has revision 0.
    /// </summary>
    public const int Revision = 1;

    /// <summary>
    /// How many ended timelines of a cluster ID keep their backups although they began with an unanswered break. Those with the highest
    /// revisions stay.
    /// </summary>
    public const int KeptBreaks = 3;

    // Holds "MEMBER-ID UNIX-TIME" of the leader's last backup. The key is outside /registry, so Kubernetes does not see it.
    private const string RecordKey = "/etcdha/last-backup";

    // The same for the follower that takes the second backup.
    private const string SecondKey = "/etcdha/second-backup";

    // If the leader's last backup is older, the followers' hosts take backups too. It exceeds 1 because systemd adds a random delay of up
    // to a twelfth of the interval, and a timer can fire up to one minute late.
    private const double MaxAgeInIntervals = 1.25;

    // The bytes that must remain free after a backup, so that the database can grow.
    private const long Reserve = 256L << 20;

    /// <summary>
    /// Returns how long the followers' hosts wait for the backup of the leader's host, if the schedule has a time of day. The wait ends
    /// well before the next backup.
    /// </summary>
    public static TimeSpan LeaderTime(EtcdBackupScheduleSettings schedule)
        => new[] { TimeSpan.FromMinutes(5) + (schedule.Copy?.Timeout ?? TimeSpan.Zero), schedule.Interval / 2 }.Min();

    public static string For(EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule) => string.Create(
        CultureInfo.InvariantCulture, $$"""
        #!/bin/sh
        # Takes a backup of etcd. EtcdHa generates this file from backupSchedule in the topology and overwrites changes.
        {{RevisionPrefix}}{{Revision}}
        {{SettingsPrefix}}{{JsonSerializer.Serialize(schedule)}}
        set -eu
        umask 077
        {{PosixShell.Sync}}
        endpoint={{PosixShell.Quote(member.ListenClientUrl(topology))}}
        data={{PosixShell.Quote(topology.DataDir)}}
        keep={{schedule.KeepLast}}
        keep_daily={{schedule.KeepDaily}} keep_weekly={{schedule.KeepWeekly}} keep_breaks={{KeptBreaks}}
        prunes_daily={{(schedule.PruneDailyOnLowDisk ? "yes" : "")}} default_quota={{EtcdQuota.Default}}
        interval={{(int)schedule.Interval.TotalSeconds}} leader_time={{(int)LeaderTime(schedule).TotalSeconds}}
        time_of_day={{(int?)schedule.TimeOfDay?.TotalSeconds}}
        max_age={{(int)(schedule.Interval.TotalSeconds * MaxAgeInIntervals)}}
        folder={{Folder}} status={{StatusPath}} reserve={{Reserve}}
        record_key={{RecordKey}} second_key={{SecondKey}} leader_test={{LeaderTest}}
        uid_key={{ClusterUid.Key}} minimum_bump={{ClusterRecord.MinimumBump}}
        ca_file={{PosixShell.Quote(member.PathOf(topology, KubeadmCertificates.CaCertificateFile))}}
        client=
        prefer() { [ -n "$client" ] || [ ! -r "$2" ] || client=$1 client_key=$2; }
        {{string.Join('\n', KubeadmCertificates.ClientNames.Select(
            name => $"prefer {PosixShell.Join(member.PathOf(topology, name + ".crt"), member.PathOf(topology, name + ".key"))}"))}}
        {{BackupCopy.Functions(topology, member, schedule)}}
        {{ClusterRecord.Functions}}
        {{ShellScript.Load("text-functions.sh")}}
        {{MissingMount.Function}}
        lacks_disk() { missing_mounts "$data" {{PosixShell.Quote(MemberItems.WalDirectory(topology, member))}} | grep -q .; }
        {{ShellScript.Load("timeline.sh")}}
        {{ShellScript.Load("backup-retention.sh")}}
        {{SELinux.Functions}}selinux_hint={{PosixShell.Quote(SELinux.Hint)}}
        {{Confinement.Definition}}confined() { {{Confinement.Command}} "$@"; }
        {{ProcessScan.Functions}}{{ShellScript.Load("backup.sh")}}
        """).ReplaceLineEndings("\n");
}
