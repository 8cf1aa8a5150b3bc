using System.Globalization;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>
/// The script with which a host backs up etcd without a workstation. The leader's host takes the backup and records it in etcd. The other
/// hosts take a backup if the current leader has no recent record, or if there is no leader. The script uses etcdctl from the running
/// container, because hosts have none, and etcd's own client certificate. A backup file is either complete or absent, and each run writes a
/// status.
/// </summary>
internal static class BackupScript
{
    /// <summary>The folder of the backups, which are named <c>CLUSTER-TIME-rREVISION.db</c>. Several hosts may share the folder.</summary>
    public const string Folder = "/var/lib/etcdha/backups";

    /// <summary>The file that holds the result of the host's last run.</summary>
    public const string StatusPath = "/var/lib/etcdha/backup.status";

    /// <summary>With this argument the script changes nothing, and exits with 0 only on the leader's host.</summary>
    public const string LeaderTest = "--is-leader";

    // Holds "MEMBER-ID UNIX-TIME" of the leader's last backup. It is outside /registry, so Kubernetes does not see it.
    private const string RecordKey = "/etcdha/last-backup";

    // The leader's next backup may be late by its random delay (a twelfth of the interval) and by systemd's accuracy (a minute).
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
