using System.Globalization;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>
/// The shell script that a systemd timer runs on each host to back up etcd. The leader's host takes the backup and records it in an etcd
/// key. The other hosts take a backup only if that record is outdated or there is no leader. The script uses etcdctl from the running
/// container, and etcd's own client certificate. It never leaves a partial backup file, and always writes a status file.
/// </summary>
internal static class BackupScript
{
    /// <summary>The folder of the backups, which are named <c>CLUSTER-TIME-rREVISION.db</c>. Several hosts may share the folder.</summary>
    public const string Folder = "/var/lib/etcdha/backups";

    /// <summary>The file that holds the result of the host's last backup attempt.</summary>
    public const string StatusPath = "/var/lib/etcdha/backup.status";

    /// <summary>
    /// The argument that makes the backup script only test for leadership. The script then changes nothing, and exits with 0 only on the
    /// etcd leader's host.
    /// </summary>
    public const string LeaderTest = "--is-leader";

    // The etcd key that records the leader's last backup, with the value "MEMBER-ID UNIX-TIME". The key is outside /registry, so Kubernetes
    // does not see it.
    private const string RecordKey = "/etcdha/last-backup";

    // Normally only the etcd leader's host takes backups. A follower's host takes one if the leader's last backup is older than this many
    // backup intervals. The extra 0.25 allows for the systemd timer's random delay (a twelfth of the interval) and its accuracy (one
    // minute).
    private const double MaxAgeInIntervals = 1.25;

    // The disk space, in bytes, that must stay free after a backup, because the database may still grow.
    private const long Reserve = 256L << 20;

    public static string For(EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule) => string.Create(
        CultureInfo.InvariantCulture, $$"""
        #!/bin/sh
        # Takes a backup of etcd. EtcdHa generates this file from backupSchedule in the topology and overwrites changes.
        set -eu
        umask 077
        endpoint={{PosixShell.Quote(member.ListenClientUrl(topology))}}
        data={{PosixShell.Quote(topology.DataDirectory)}} pki={{PosixShell.Quote(topology.CertificatesDirectory)}}
        keep={{schedule.KeepLast}}
        max_age={{(int)(schedule.Interval.TotalSeconds * MaxAgeInIntervals)}}
        folder={{Folder}} status={{StatusPath}} reserve={{Reserve}}
        record_key={{RecordKey}} leader_test={{LeaderTest}}
        ca_file={{KubeadmCertificates.CaCertificateFile}} clients={{PosixShell.Quote(string.Join(' ', KubeadmCertificates.ClientNames))}}
        {{HostProcesses.UidFunction}}{{ShellScript.Load("backup.sh")}}
        """).ReplaceLineEndings("\n");
}
