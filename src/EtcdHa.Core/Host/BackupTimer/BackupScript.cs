using System.Globalization;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>
/// The script by which a host saves its etcd's data without a workstation. The leader's host takes the backup and records that in etcd.
/// The other hosts take one if the current leader has no recent record, or if there is no leader.
/// The script uses etcdctl of the container that runs, as hosts have none, and etcd's own client certificate. A backup is there whole or
/// not at all, and each run leaves a status.
/// </summary>
internal static class BackupScript
{
    /// <summary>Where the backups are, each <c>CLUSTER-TIME-rREVISION.db</c>. Hosts may share it.</summary>
    public const string Folder = "/var/lib/etcdha/backups";

    /// <summary>What the host's last run said.</summary>
    public const string StatusPath = "/var/lib/etcdha/backup.status";

    /// <summary>With this argument the script changes nothing, and exits with 0 only on the leader's host.</summary>
    public const string LeaderTest = "--is-leader";

    // Holds "MEMBER-ID UNIX-TIME" of the leader's last backup. It is outside /registry, so Kubernetes does not see it.
    private const string RecordKey = "/etcdha/last-backup";

    // The leader's next backup may be late by its random delay (a twelfth of the interval) and by systemd's accuracy (a minute).
    private const double MaxAgeInIntervals = 1.25;

    // How much of a disk stays free beside a database that may still grow.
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
