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
        mode=${1:-} started=$(date +%s)
        part={{Folder}}/new.$(uname -n).part
        {{HostProcesses.UidFunction}}
        revision= size= sha256= is_leader=
        end() {
            trap - EXIT HUP INT TERM
            [ "$mode" != {{LeaderTest}} ] || exit 1
            printf '%s\n' "$2"
            # Without the record, the other hosts take the backup that failed here.
            [ "$1" = 0 ] || [ -z "$is_leader" ] || "$tool" del {{RecordKey}} > /dev/null || :
            rm -f -- "$part"*
            {
                printf 'time|%s\ncode|%s\nreason|%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$1" "$2"
                printf 'revision|%s\nsize|%s\nsha256|%s\n' "$revision" "$size" "$sha256"
            } > {{StatusPath}}.part
            sync -- {{StatusPath}}.part
            mv -f -- {{StatusPath}}.part {{StatusPath}}
            exit "$1"
        }
        last() { printf '%s\n' "$told" | grep . | tail -n 1; }
        field() { printf '%s\n' "$told" | sed -n "s/^\"$1\" : //p" | head -n 1; }

        trap 'end 1 "it ended before it was done: see its journal"' EXIT
        trap 'end 1 "it was stopped before it was done"' HUP INT TERM
        mkdir -p -- {{Folder}}
        cd -- {{Folder}}

        # Anybody may call a process etcd, also root in a container. Only out of the one that has the member's data open a program may run.
        owner=$(stat -L -c %u -- "$data") || owner=0
        db=$(stat -L -c %i:%d -- "$data/member/snap/db") || db=none
        tool=
        for process in /proc/[0-9]*; do
            { read -r comm < "$process/comm"; } 2>/dev/null || continue
            [ "$comm" = etcd ] || continue
            case $(uid "${process#/proc/}") in 0 | "$owner") ;; *) continue ;; esac
            case " $(stat -L -c %i:%d -- "$process"/fd/* 2>/dev/null | tr '\n' ' ')" in
                *" $db "*) tool=$process/root/usr/local/bin/etcdctl ;;
            esac
        done
        [ -n "$tool" ] || end 1 'no etcd runs here'
        [ -x "$tool" ] || end 1 'the container of etcd has no /usr/local/bin/etcdctl'

        for client in {{string.Join(' ', KubeadmCertificates.ClientNames)}}; do
            [ ! -r "$pki/$client.key" ] || break
        done
        export LC_ALL=C ETCDCTL_API=3 ETCDCTL_ENDPOINTS="$endpoint" ETCDCTL_CACERT="$pki/{{KubeadmCertificates.CaCertificateFile}}"
        export ETCDCTL_CERT="$pki/$client.crt" ETCDCTL_KEY="$pki/$client.key"
        told=$("$tool" endpoint status --write-out=fields 2>&1) || end 1 "$(last)"
        leader=$(field Leader)
        [ "$leader" != "$(field MemberID)" ] || is_leader=yes
        if [ "$mode" = {{LeaderTest}} ]; then trap - EXIT; [ -n "$is_leader" ] && exit 0 || exit 1; fi
        if [ "$leader" != 0 ] && [ -z "$is_leader" ]; then
            [ "$(field IsLearner)" != true ] || end 0 'this member is a learner'
            # The read is linearizable. If it fails, this member may be behind, like one without a leader.
            record=$("$tool" get {{RecordKey}} --print-value-only) || leader=0
            taken=${record#"$leader "}
            case $taken in '' | *[!0-9]* | 0*) taken=0 ;; esac
            age=$((started - taken))
            # A record from the future comes from a wrong clock, and does not count.
            [ "$age" -lt -300 ] || [ "$age" -gt "$max_age" ] || end 0 'the leader is on another host, which has taken a recent backup'
            told=$("$tool" endpoint status --write-out=fields 2>&1) || end 1 "$(last)"
        fi
        cluster=$(printf %x "$(field ClusterID)")
        revision=$(field Revision)
        size=$(field DBSize)

        # etcd itself stops where the disk is full.
        free=$(($(stat -f -c '%a * %S' .)))
        [ "$free" -gt $((2 * size + {{Reserve}})) ] || end 1 "only $free bytes are free in {{Folder}}, for a database of $size"

        name=$cluster-$(date -u +%Y-%m-%dT%H%M%SZ)-r$revision.db
        told=$("$tool" snapshot save "$part" 2>&1) || end 1 "$(last)"
        size=$(stat -c %s "$part")
        [ "$(head -c -32 "$part" | sha256sum | cut -c1-64)" = "$(tail -c 32 "$part" | od -An -v -tx1 | tr -d ' \n')" ] ||
            end 1 'the data does not have the checksum that etcd sent with it'
        sha256=$(sha256sum < "$part" | cut -c1-64)
        sync -- "$part"
        mv -f -- "$part" "$name"
        sync -- .

        # This one stays, and of the others those with the latest data: a time may come from a clock that was wrong. Higher revisions
        # than a leader's are from before a restore. Without a leader this may be old data, and takes nobody's place.
        [ "$leader" != 0 ] || keep=$((keep + 1))
        printf '%s\n' "$cluster"-*.db | grep -vxF -- "$name" | while IFS= read -r old; do
            r=${old##*-r}
            r=${r%.db}
            [ "$leader" = 0 ] || [ "$r" -le "$revision" ] || r=0
            printf '%s %s\n' "$r" "$old"
        done | sort -rn | tail -n "+$keep" | while read -r r old; do rm -f -- "$old"; done
        # If the record cannot be written, the other hosts take a backup too.
        [ -z "$is_leader" ] || "$tool" put {{RecordKey}} "$leader $started" > /dev/null || :
        end 0 "saved $name"

        """).ReplaceLineEndings("\n");
}
