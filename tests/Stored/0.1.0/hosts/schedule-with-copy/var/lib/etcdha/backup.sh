#!/bin/sh
# Takes a backup of etcd. EtcdHa generates this file from backupSchedule in the topology and overwrites changes.
# Settings: {"Interval":"12:00:00","TimeOfDay":"02:30:00","KeepLast":7,"KeepDaily":3,"KeepWeekly":4,"Copy":{"Command":"cp -R \u0022$BACKUP_DIR\u0022/. \u0022$TARGET\u0022","CredentialsFile":"/etc/etcdha/backup.env","Timeout":"00:05:00","EncryptionCertificate":"-----BEGIN CERTIFICATE-----\nMIIDDTCCAfWgAwIBAgIUWqx5Iv1yO5qGNXHvtHqHdqI3GzMwDQYJKoZIhvcNAQEL\nBQAwFjEUMBIGA1UEAwwLZXRjZC1iYWNrdXAwHhcNMjcwMTA4MDk0NzA4WhcNMzcw\nMTA1MDk0NzA4WjAWMRQwEgYDVQQDDAtldGNkLWJhY2t1cDCCASIwDQYJKoZIhvcN\nAQEBBQADggEPADCCAQoCggEBAOBmzPjRugs4aLK8pFGZG7AYPtbYHLLnzT9Xa/q0\n4xXkLra3JAmBXbDSnGj0swaD5hF0efLeXeqBFWbOWNJmreVgmQ4JfXArlsamxzmx\nzaQUTtZjWEX4X6rpdbxzzWjEsWWTnXTCMPE0MoVzDvEGyzZxV/i/oklMPKbqH2H3\nyCaWIfrnwYrxjtMU4bEFMJD1N95TQyXdwYzIMadDVJ7zjAd5SpUGhyb8o7wDK7q\u002B\nI\u002BxRoV3t2tgyDMotho1/ve6hrscEncKt20iwQrjN7z01dwTypTyPTjgCkI2xsHQ9\neyOb6q2Xe7a37yIe4pHSSDTPLhZ7LRjqtxaSkU7KtVx706MCAwEAAaNTMFEwHQYD\nVR0OBBYEFNq\u002Bj8Zobvp3XmahrYLACGfD1CTLMB8GA1UdIwQYMBaAFNq\u002Bj8Zobvp3\nXmahrYLACGfD1CTLMA8GA1UdEwEB/wQFMAMBAf8wDQYJKoZIhvcNAQELBQADggEB\nAI1ZgKMQHFGT0XU/LUr6zbilXxQjWLN/iOOvqD0wVX7BkMT4Px3K8tTuAYrtacem\n3nLASoaX9eW3E5QPL8b52ZEehwlxaY9kmfG/6e02LiCb1Bv\u002BHMTT2PCXMxrlNMlV\nxy1vmqCadCQLSs4L8SVHU/siE1ps5a9UD58GMDkUw9tSEYaKLsrkl1gDFg3HkrhP\nPAJgnnasx/N3dPHamh0RrAEgcnV/oVVOWe7bR1b7b3yQFUrEeSYxuEFScuy8CkQf\nKPw1ekA6IK8wY5Te93djuL7rXN5qJLXn4SheCpvG2Z7sTrnXaGEeY8AD3JHpNXg7\nKVfqRLrYeW\u002ByfN9fWuVmyjw=\n-----END CERTIFICATE-----\n"}}
set -eu
umask 077
if [ /usr/bin/sync -ef /usr/bin/yes ]; then sync() { command sync -f "$@"; }; fi
endpoint=https://10.0.0.8:2379
data=/var/lib/etcd
keep=7
keep_daily=3 keep_weekly=4 keep_breaks=3
interval=43200 leader_time=600
time_of_day=9000
max_age=54000
folder=/var/lib/etcdha/backups status=/var/lib/etcdha/backup.status reserve=268435456
record_key=/etcdha/last-backup leader_test=--is-leader
uid_key=/etcdha/cluster-uid minimum_bump=100000000
ca_file=/etc/kubernetes/pki/etcd/ca.crt
client=
prefer() { [ -n "$client" ] || [ ! -r "$2" ] || client=$1 client_key=$2; }
prefer /etc/kubernetes/pki/etcd/healthcheck-client.crt /etc/kubernetes/pki/etcd/healthcheck-client.key
prefer /etc/kubernetes/pki/apiserver-etcd-client.crt /etc/kubernetes/pki/apiserver-etcd-client.key
prefer /etc/kubernetes/pki/etcd/server.crt /etc/kubernetes/pki/etcd/server.key
queue=/var/lib/etcdha/copy-queue copy_status=/var/lib/etcdha/copy.status copy_log=/var/lib/etcdha/copy.log copy_timeout=300
manifest=/etc/kubernetes/manifests/etcd.yaml manifest_name=infra2.yaml
json_names='"cluster": "prod", "source": "infra2"'
certificate='-----BEGIN CERTIFICATE-----
MIIDDTCCAfWgAwIBAgIUWqx5Iv1yO5qGNXHvtHqHdqI3GzMwDQYJKoZIhvcNAQEL
BQAwFjEUMBIGA1UEAwwLZXRjZC1iYWNrdXAwHhcNMjcwMTA4MDk0NzA4WhcNMzcw
MTA1MDk0NzA4WjAWMRQwEgYDVQQDDAtldGNkLWJhY2t1cDCCASIwDQYJKoZIhvcN
AQEBBQADggEPADCCAQoCggEBAOBmzPjRugs4aLK8pFGZG7AYPtbYHLLnzT9Xa/q0
4xXkLra3JAmBXbDSnGj0swaD5hF0efLeXeqBFWbOWNJmreVgmQ4JfXArlsamxzmx
zaQUTtZjWEX4X6rpdbxzzWjEsWWTnXTCMPE0MoVzDvEGyzZxV/i/oklMPKbqH2H3
yCaWIfrnwYrxjtMU4bEFMJD1N95TQyXdwYzIMadDVJ7zjAd5SpUGhyb8o7wDK7q+
I+xRoV3t2tgyDMotho1/ve6hrscEncKt20iwQrjN7z01dwTypTyPTjgCkI2xsHQ9
eyOb6q2Xe7a37yIe4pHSSDTPLhZ7LRjqtxaSkU7KtVx706MCAwEAAaNTMFEwHQYD
VR0OBBYEFNq+j8Zobvp3XmahrYLACGfD1CTLMB8GA1UdIwQYMBaAFNq+j8Zobvp3
XmahrYLACGfD1CTLMA8GA1UdEwEB/wQFMAMBAf8wDQYJKoZIhvcNAQELBQADggEB
AI1ZgKMQHFGT0XU/LUr6zbilXxQjWLN/iOOvqD0wVX7BkMT4Px3K8tTuAYrtacem
3nLASoaX9eW3E5QPL8b52ZEehwlxaY9kmfG/6e02LiCb1Bv+HMTT2PCXMxrlNMlV
xy1vmqCadCQLSs4L8SVHU/siE1ps5a9UD58GMDkUw9tSEYaKLsrkl1gDFg3HkrhP
PAJgnnasx/N3dPHamh0RrAEgcnV/oVVOWe7bR1b7b3yQFUrEeSYxuEFScuy8CkQf
KPw1ekA6IK8wY5Te93djuL7rXN5qJLXn4SheCpvG2Z7sTrnXaGEeY8AD3JHpNXg7
KVfqRLrYeW+yfN9fWuVmyjw=
-----END CERTIFICATE-----
'
topology='# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
name: prod
kubernetesVersion: v1.33.13
imageTag: 3.5.16-0
encryptionAlgorithm: ECDSA-P256
caKeyHost: infra0
ssh:
  user: ubuntu
backupSchedule:
  interval: 12h
  timeOfDay: "02:30"
  keepLast: 7
  keepDaily: 3
  keepWeekly: 4
  copy:
    command: cp -R "$BACKUP_DIR"/. "$TARGET"
    credentialsFile: /etc/etcdha/backup.env
    timeout: 5m
    encryptionCertificate: "-----BEGIN CERTIFICATE-----\nMIIDDTCCAfWgAwIBAgIUWqx5Iv1yO5qGNXHvtHqHdqI3GzMwDQYJKoZIhvcNAQEL\nBQAwFjEUMBIGA1UEAwwLZXRjZC1iYWNrdXAwHhcNMjcwMTA4MDk0NzA4WhcNMzcw\nMTA1MDk0NzA4WjAWMRQwEgYDVQQDDAtldGNkLWJhY2t1cDCCASIwDQYJKoZIhvcN\nAQEBBQADggEPADCCAQoCggEBAOBmzPjRugs4aLK8pFGZG7AYPtbYHLLnzT9Xa/q0\n4xXkLra3JAmBXbDSnGj0swaD5hF0efLeXeqBFWbOWNJmreVgmQ4JfXArlsamxzmx\nzaQUTtZjWEX4X6rpdbxzzWjEsWWTnXTCMPE0MoVzDvEGyzZxV/i/oklMPKbqH2H3\nyCaWIfrnwYrxjtMU4bEFMJD1N95TQyXdwYzIMadDVJ7zjAd5SpUGhyb8o7wDK7q+\nI+xRoV3t2tgyDMotho1/ve6hrscEncKt20iwQrjN7z01dwTypTyPTjgCkI2xsHQ9\neyOb6q2Xe7a37yIe4pHSSDTPLhZ7LRjqtxaSkU7KtVx706MCAwEAAaNTMFEwHQYD\nVR0OBBYEFNq+j8Zobvp3XmahrYLACGfD1CTLMB8GA1UdIwQYMBaAFNq+j8Zobvp3\nXmahrYLACGfD1CTLMA8GA1UdEwEB/wQFMAMBAf8wDQYJKoZIhvcNAQELBQADggEB\nAI1ZgKMQHFGT0XU/LUr6zbilXxQjWLN/iOOvqD0wVX7BkMT4Px3K8tTuAYrtacem\n3nLASoaX9eW3E5QPL8b52ZEehwlxaY9kmfG/6e02LiCb1Bv+HMTT2PCXMxrlNMlV\nxy1vmqCadCQLSs4L8SVHU/siE1ps5a9UD58GMDkUw9tSEYaKLsrkl1gDFg3HkrhP\nPAJgnnasx/N3dPHamh0RrAEgcnV/oVVOWe7bR1b7b3yQFUrEeSYxuEFScuy8CkQf\nKPw1ekA6IK8wY5Te93djuL7rXN5qJLXn4SheCpvG2Z7sTrnXaGEeY8AD3JHpNXg7\nKVfqRLrYeW+yfN9fWuVmyjw=\n-----END CERTIFICATE-----\n"
members:
- name: infra0
  address: 10.0.0.6
- name: infra1
  address: 10.0.0.7
- name: infra2
  address: 10.0.0.8
'
copy_command='cp -R "$BACKUP_DIR"/. "$TARGET"'
copy_tools='timeout openssl cp'
credentials=/etc/etcdha/backup.env
# The PATH of a systemd service has these folders, but the PATH of sudo may lack them.
PATH=$PATH:/usr/local/sbin:/usr/local/bin

# Prints the first problem as KIND|REASON, or nothing. The reason never quotes the credentials file.
copy_problem() {
    /bin/sh -n -c "$copy_command" 2>/dev/null || { echo 'command|the copy command has a syntax error'; return; }
    for program in $copy_tools; do
        command -v "$program" > /dev/null || { echo "tool|the program $program was not found"; return; }
    done
    [ -n "$credentials" ] || return 0
    [ -f "$credentials" ] || { printf 'credentials|the credentials file %s does not exist\n' "$credentials"; return; }
    case $(stat -L -c %u:%a -- "$credentials") in
        0:?00) ;;
        *) printf 'credentials|users other than root have access to the credentials file %s\n' "$credentials"; return ;;
    esac
    line=$(LC_ALL=C grep -anvE '^([A-Za-z_][A-Za-z0-9_]*=|[[:space:]]*(#|$))' -- "$credentials" | head -n 1 | cut -d: -f1)
    [ -z "$line" ] || printf 'credentials|line %s of the credentials file %s is not NAME=value\n' "$line" "$credentials"
}
# Saves the files that describe the new backup in the queue. They stay there until the backup has been copied.
enqueue() {
    entry=$queue/.new
    json_uid="\"$cluster_uid\"" json_key=null
    [ "$with_key" = false ] || json_key=$json_uid
    rm -rf -- "$entry" && mkdir -p -- "$entry/manifests" &&
        printf '%sclusterId: "%s"\nclusterUid: %s\n' "$topology" "$cluster" "$json_uid" > "$entry/topology.yaml" &&
        cat -- "$ca_file" > "$entry/ca.crt" &&
        { [ ! -f "$manifest" ] || cat -- "$manifest" > "$entry/manifests/$manifest_name"; } &&
        printf '{\n  "path": "%s",\n  %s,\n  "clusterId": "%s",\n  %s,\n  "time": "%s",\n  "snapshot": { %s, %s }\n}\n' \
            "$name" "$json_names" "$cluster" "\"clusterUid\": $json_uid, \"timeline\": \"$timeline\", \"hasLeader\": $with_leader" "$time" \
            "\"path\": \"$name\", \"length\": $size, \"sha256\": \"$sha256\"" \
            "\"revision\": $revision, \"clusterUid\": $json_key" > "$entry/backup.json" &&
        sync -- "$entry"/*.* && rm -rf -- "${queue:?}/${name%.db}" && mv -- "$entry" "$queue/${name%.db}"
}

# Writes the same format as Protect-EtcdSnapshot. With -stream, openssl does not load the snapshot into memory.
encrypt() { # SNAPSHOT TARGET
    printf '%s' "$certificate" > "$part.crt" &&
        openssl cms -encrypt -binary -stream -outform DER -aes-256-cbc -recip "$part.crt" \
            -keyopt rsa_padding_mode:oaep -keyopt rsa_oaep_md:sha256 -in "$1" -out "$2" > "$copy_log" 2>&1 &&
        # In streaming mode, openssl does not report every write error. A complete file ends with ten zero bytes.
        [ "$(stat -c %s -- "$2")" -gt "$(stat -c %s -- "$1")" ] && [ -z "$(tail -c 10 -- "$2" | od -An -v -tx1 | tr -d ' 0\n')" ]
}

# The credentials are read as data and exported by a shell builtin, so they appear in no process list and in no error message.
run_copy_command() ( # FOLDER NAME
    unset ETCDCTL_API ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
    export HOME="${HOME:-/root}" BACKUP_DIR="$1" BACKUP_NAME="$2"
    # With pipefail, a command such as "rclone copy | logger" fails if rclone fails. dash lacks that option.
    if command -v bash > /dev/null; then set -- bash -o pipefail; else set -- /bin/sh; fi
    set -- timeout -k 10 "$copy_timeout" "$@" -ec "$copy_command"
    if [ -n "$credentials" ]; then
        while IFS= read -r line || [ -n "$line" ]; do
            line=${line%"$(printf '\r')"}
            case $line in [A-Za-z_]*=*) ;; *) continue ;; esac
            value=${line#*=}
            case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; esac
            export "${line%%=*}=$value"
        done < "$credentials"
    fi
    cd / && exec "$@"
)

# Sets $copy_error if the backup was not copied.
copy_backup() { # NAME
    out=$part.out snapshot=$folder/$1.db
    copy_error="the backup $1 could not be prepared in $folder"
    rm -rf -- "$out" && mkdir -- "$out" && cp -R -- "$queue/$1" "$out/$1.cluster" || return 0
    if [ -n "$certificate" ]; then
        copy_error="$folder has too little free space to encrypt the backup $1"
        [ "$(($(stat -f -c '%a * %S' -- "$folder")))" -gt $(($(stat -c %s -- "$snapshot") + reserve)) ] || return 0
        copy_error="the backup $1 could not be encrypted; see $copy_log"
        encrypt "$snapshot" "$out/$1.db.cms" || return 0
        sed "1a\\
  \"encryptedSha256\": \"$(sha256sum < "$out/$1.db.cms" | cut -c1-64)\"," "$queue/$1/backup.json" > "$out/$1.cluster/backup.json" || return 0
    else
        ln -- "$snapshot" "$out/" 2>/dev/null || cp -- "$snapshot" "$out/" || return 0
    fi

    # The output of the command may contain credentials. It goes to a file that only root can read, and not to the journal or the status.
    copy_code=0
    run_copy_command "$out" "$1" < /dev/null > "$copy_log" 2>&1 || copy_code=$?
    case $copy_code in
        0) copy_error= ;;
        124 | 137) copy_error="the copy command did not finish within $copy_timeout seconds; see $copy_log" ;;
        *) copy_error="the copy command exited with code $copy_code; see $copy_log" ;;
    esac
}

# Copies the queued backups, newest first, and stops at the first failure. A host with an empty queue still checks its requirements,
# so that a problem shows before the host's member becomes the leader.
copy_queued() {
    copied=$(sed -n 's/^copy-time|//p' "$copy_status" 2>/dev/null)
    copy_error=$(copy_problem)
    copy_error=${copy_error#*|}
    deadline=$(($(date +%s) + copy_timeout))
    for queued in $(for entry in "$queue"/*; do [ ! -d "$entry" ] || echo "${entry##*/}"; done | sort -t- -k2 -r); do
        if [ -f "$folder/$queued.db" ]; then
            [ -z "$copy_error" ] && [ "$(date +%s)" -le "$deadline" ] || continue
            copy_backup "$queued"
            [ -z "$copy_error" ] || continue
            copied=$(date -u +%Y-%m-%dT%H:%M:%SZ)
            echo "copied $queued"
        else
            echo "the backup $queued was deleted before it could be copied"
        fi
        rm -rf -- "${queue:?}/$queued"
    done
    rm -rf -- "$part"*
    printf 'copy-time|%s\ncopy-error|%s\n' "$copied" "$copy_error" > "$copy_status.part" && mv -f -- "$copy_status.part" "$copy_status" &&
        [ -z "$copy_error" ] || { printf '%s\n' "$copy_error"; return 1; }
}

records=/var/lib/etcdha/clusters node_kubeconfig=/etc/kubernetes/kubelet.conf node_ca=/etc/kubernetes/pki/etcd/ca.crt
has_recorded_ca() {
    [ -s "$records/.ca.crt" ] || return 1
    case $(tr -d '\r\n' < "$node_ca") in *"$(tr -d '\r\n' < "$records/.ca.crt")"*) ;; *) return 1 ;; esac
}

# Prints PREFIX, the cluster ID and the line of each record. On a Kubernetes node, a record is ignored if the CA has been replaced since.
# kubeadm reset leaves the records, and the next kubeadm init on the same address has the same cluster ID.
print_records() { # PREFIX [COMMAND-FOR-A-FILE-THAT-WAS-NOT-READ]
    for file in "$records"/*; do
        if [ ! -f "$file" ] || ! read -r line < "$file"; then "${2:-:}" "$file"; continue; fi
        # shellcheck disable=SC3013
        if [ -e "$node_kubeconfig" ] && [ "$node_ca" -nt "$file" ] && ! has_recorded_ca; then continue; fi
        printf '%s%s %s\n' "$1" "${file##*/}" "$line"
    done
}

# Deletes the records of other clusters. Never lowers the revision of a timeline, and never opens a break that the operator has answered.
save_record() { # CLUSTER-ID UID REVISION TIMELINE HAS-UID-KEY
    mkdir -p -- "$records"
    is_newer=yes new=${4##*,}
    for file in "$records"/*; do
        if [ ! -f "$file" ] || ! read -r old_uid old_revision old _ < "$file"; then
            # Unlike an empty record, an unreadable one may have a higher revision.
            [ "${file##*/}" != "$1" ] || cat -- "$file" >/dev/null 2>&1 || is_newer=
            continue
        fi
        old=${old##*,}
        if [ "$old_uid" != "$2" ]; then
            rm -f -- "$file"
        elif [ "${file##*/}" = "$1" ]; then
            old=${old:-$1}
            if [ "$3" = 0 ] || { [ "${old%%:*}" = "${new%%:*}" ] && [ "$old_revision" -gt "$3" ] 2>/dev/null; }; then is_newer=; fi
            case "$old $new" in "${new%%:*}":kept:*:break:*) is_newer= ;; *:break:*:kept:*) is_newer=yes ;; esac
        fi
    done
    if [ -e "$node_kubeconfig" ] && [ -f "$node_ca" ] && ! cmp -s "$node_ca" "$records/.ca.crt"; then
        cp -- "$node_ca" "$records/.new$$"
        sync -- "$records/.new$$"
        mv -f -- "$records/.new$$" "$records/.ca.crt"
    fi
    if [ -n "$is_newer" ]; then
        echo "$2 $3 $4 $5" > "$records/.new$$"
        sync -- "$records/.new$$"
        mv -f -- "$records/.new$$" "$records/$1"
    fi
}

mentions() {
    # bash before 4.3 ends a line at its first NUL character.
    # shellcheck disable=SC3028
    case ${BASH_VERSION-} in [0-3].* | 4.[012].*) grep -qF -e "$2" -- "$1"; return ;; esac
    while IFS= read -r line || [ -n "$line" ]; do
        case $line in *"$2"*) return 0 ;; esac
    done < "$1" || :
    return 1
} 2>/dev/null
value_after() {
    value=
    while IFS= read -r line || [ -n "$line" ]; do
        case $line in "$2"*) value=${line#"$2"}; break ;; esac
    done < "$1" || :
} 2>/dev/null
prefixed() { while IFS= read -r line || [ -n "$line" ]; do printf '%s%s\n' "$1" "$line"; done; }
regular_text() { [ ! -f "$1" ] || timeout 5 head -c 262144 -- "$1" 2>/dev/null || :; }
can_open() { error=$({ true < "$1"; } 2>&1); }
means_absent() { case ${1##*: } in [Nn]'o such file'* | 'Not a directory'*) ;; *) return 1 ;; esac; }
is_absent() { [ ! -e "$1" ] && ! can_open "$1" && means_absent "$error"; }
report_unreadable() {
    # A pattern also matches nothing if its directory cannot be listed.
    case ${1##*/} in '*'*) set -- "${1%/*}" ;; esac
    if is_absent "$1"; then return 0; fi
    error=$(if [ -f "$1" ]; then head -c 1024 -- "$1"; else ls -L -- "$1"; fi 2>&1 >/dev/null) ||
        means_absent "$error" || printf 'read-failure|%s|%s\n' "${error##*: }" "$1"
}

real_path() { (cd -P -- "$1" && pwd -P) 2>/dev/null || readlink -m -- "$1" 2>/dev/null || printf '%s\n' "$1"; }
unescape() { case $point in *\\*) point=$(printf '%b' "$point") ;; esac; }
check_mount() {
    point=${1%/}
    unescape
    case $point in /?*) ;; *) return 0 ;; esac
    case $places in *"|$point/"*) ;; *) return 0 ;; esac
    [ "$3" = boot ] || [ -z "$has_log" ] || return 0
    mount_point=$(real_path "$point")
    while read -r _ _ _ _ point _; do
        unescape
        [ "$point" != "$mount_point" ] || return 0
    done < /proc/self/mountinfo
    printf 'not-mounted|%s|%s\n' "$mount_point" "$2"
}
missing_mounts() {
    places="|$1/|$2/|$(real_path "$2")/" has_log=
    for wal in "$2"/*.wal; do [ ! -e "$wal" ] || has_log=yes; done
    if [ -r /etc/fstab ]; then
        while read -r device target _ options _ || [ -n "$target" ]; do
            case $device in '#'*) continue ;; esac
            case ,$options, in *,noauto,*) when=manual ;; *) when=boot ;; esac
            check_mount "$target" /etc/fstab "$when"
        done < /etc/fstab
    fi
    for unit in /etc/systemd/system/*.mount /run/systemd/system/*.mount /usr/lib/systemd/system/*.mount; do
        name=${unit##*/} when=manual
        # systemd requires that a mount unit is named after its mount point.
        case $places in *"|/${name%%[!A-Za-z0-9]*}"*) value_after "$unit" Where= ;; *) continue ;; esac
        for link in /etc/systemd/system/*.wants/"$name" /etc/systemd/system/*.requires/"$name"; do
            [ ! -L "$link" ] || when=boot
        done
        check_mount "$value" "$unit" "$when"
    done
}

lacks_disk() { missing_mounts "$data" /var/lib/etcd/member/wal | grep -q .; }
# Sets $label to the timeline's name, $number to the number in that name, and $accepted to the timeline without an open break.
parse_timeline() { # TIMELINE
    label=${1##*,} number=0 accepted=$1
    label=${label%%:*}
    case $label in *.*) number=${label#*.} ;; esac
    ! is_open "$1" || accepted=${1%,*}
}
is_open() { case $1 in *:break:*) ;; *) return 1 ;; esac; }
includes() { parse_timeline "$2"; case ",$1," in *",$label"[:,]*) ;; *) return 1 ;; esac; } # TIMELINE ANCESTOR

# Calls a function for each line of $evidence, with $r, $t and $k set to its revision, timeline and whether etcd had the UID key.
for_evidence() { # FUNCTION
    while read -r r t k; do
        case $t in '' | *[!0-9a-z.,:]*) continue ;; esac
        parse_timeline "$t"
        if [ "$r" -ge 0 ] 2>/dev/null && [ "$number" -ge 0 ] 2>/dev/null; then "$1"; fi
    done <<END
$evidence
END
}

take_own() {
    [ "${label%.*}" = "$cluster" ] && [ "$number" -ge "$last_number" ] || return 0
    if [ "$number" -gt "$last_number" ] || { is_open "$own" && ! is_open "$t"; }; then
        own=$t last_number=$number
    elif ! is_open "$t" && [ ${#t} -gt ${#own} ]; then
        own=$t
    fi
}

# A restore that has never run has the revision 0.
take_later() {
    [ "${label%.*}" != "$cluster" ] && [ "$r" -gt 0 ] && [ ${#t} -gt ${#later} ] || return 0
    if [ -n "$own" ]; then
        ! includes "$own" "$accepted" || return 0
        parse_timeline "$own"
        includes "$t" "$accepted" || [ "$r" -gt "$current" ] || return 0
    fi
    later=$t
}

take_revision() {
    if [ "$label" = "$latest_label" ]; then
        [ "$r" -le "$reached_since" ] || reached_since=$r
        [ "$k" != true ] || had_key=yes
    fi
    # An open break has the highest revision of its parent.
    if is_open "$t"; then r=${t##*:}; fi
    parse_timeline "$accepted"
    if [ "$label" = "$base_label" ] && [ "$r" -gt "$reached" ] 2>/dev/null; then reached=$r; fi
}

# Sets $timeline from $evidence, and from the member's $cluster, $current, $with_key and $with_leader. The revision of a member without
# a leader shows nothing, because the member may lag behind.
find_timeline() {
    own= later= last_number=-1 reached=0 reached_since=0 had_key=
    for_evidence take_own
    [ "$with_leader" = false ] || for_evidence take_later
    latest=${later:-${own:-$cluster}}
    parse_timeline "$latest"
    latest_label=$label base=$accepted
    parse_timeline "$base"
    base_label=$label
    case ${base##*,} in *:restore:* | *:fork:*) reached=${base##*:} ;; esac
    start=$reached
    for_evidence take_revision
    is_open "$latest" || reached_since=$reached

    # The revision also catches up by itself. The earlier data is back only if its key is, or if a restore has bumped the revision.
    needed=$reached
    if { is_open "$latest" && [ -n "$had_key" ]; } || { [ -n "$later" ] && [ -n "$own" ]; }; then
        [ $((reached_since + minimum_bump)) -le "$needed" ] || needed=$((reached_since + minimum_bump))
    fi
    if [ "$with_leader $with_key" = 'true true' ] && [ "$current" -ge "$needed" ]; then
        if [ "${base_label%.*}" = "$cluster" ]; then
            timeline=$base
            # A restore by hand can keep the cluster ID, so that only its bump shows it.
            if [ -z "$later" ] && [ "$reached" -gt "$start" ] && [ "$current" -ge $((reached + minimum_bump)) ]; then
                timeline=$base,$cluster.$((last_number + 1)):restore:0
            fi
        elif [ -z "$later" ]; then timeline=$base,$latest_label:restore:0
        else timeline=$base,$cluster${own:+.$((last_number + 1))}:restore:0
        fi
        return 0
    fi

    timeline=$latest
    [ -n "$own" ] || last_number=0
    if [ -n "$later" ] || { [ "$with_leader" = true ] && [ "$current" -lt "$reached_since" ]; } || [ "$with_key $had_key" = 'false yes' ]; then
        timeline=$base,$cluster.$((last_number + 1)):break:$reached
    fi
}

# Prints "REVISION TIMELINE HAS-UID-KEY HAS-LEADER FILE" for each backup of this cluster ID and UID, with the highest revision first.
# Timestamps decide only between equal revisions, because the clock may have been wrong.
list_backups() {
    for old in "$cluster"-*.db; do
        owner=$cluster_uid has_leader=true has_key=false old_timeline=$cluster old_revision=${old##*-r}
        # A backup whose owner cannot be read is not listed, and so never deleted.
        is_absent "${old%.db}.info" || { owner=; read -r owner has_leader has_key old_timeline < "${old%.db}.info" || :; }
        if [ -f "$old" ] && [ "$owner" = "$cluster_uid" ] && [ "${old_revision%.db}" -ge 0 ] 2>/dev/null; then
            echo "${old_revision%.db} ${old_timeline:-$cluster} ${has_key:-false} ${has_leader:-true} $old"
        fi
    done | sort -k1,1nr -k5,5r
}

# Reads the lines of list_backups, and prints the files that the retention policy keeps.
apply_policy() (
    periods=
    # Succeeds for the first backup of a day or a week.
    is_first_of() { case "$periods " in *" $1 "*) return 1 ;; esac; periods="$periods $1"; }
    while read -r _ _ _ _ old; do
        day=${old#*-}
        day=${day%%T*}
        is_kept=$((keep > 0)) keep=$((keep - 1))
        if [ "$keep_daily" -gt 0 ] && is_first_of "$day"; then is_kept=1 keep_daily=$((keep_daily - 1)); fi
        if [ "$keep_weekly" -gt 0 ] && is_first_of "$(date -u -d "$day" +%G-W%V)"; then is_kept=1 keep_weekly=$((keep_weekly - 1)); fi
        [ "$is_kept" = 0 ] || printf ' %s' "$old"
    done
)

# Applies the policy to the timeline of the new backup. The other timelines have ended, and keep their backups. Only a few of those
# that began with an unanswered break stay, so that repeated wipes do not fill the disk.
prune() {
    parse_timeline "$timeline"
    own_label=$label
    backups=$(list_backups)
    own_backups=$(printf '%s\n' "$backups" | while read -r r t rest; do
        parse_timeline "$t"
        [ "$label" != "$own_label" ] || echo "$r $t $rest"
    done)
    # The second list has only the backups with a leader, so that the others cannot displace them.
    kept="$name$(printf '%s\n' "$own_backups" | apply_policy)$(printf '%s\n' "$own_backups" | grep -v ' false [^ ]*$' | apply_policy)"
    printf '%s\n' "$backups" | {
        kept_labels= room=$keep_breaks
        while read -r _ t _ _ old; do
            parse_timeline "$t"
            if [ "$label" = "$own_label" ]; then
                case " $kept " in *" $old "*) continue ;; esac
            else
                is_open "$t" && ! includes "$timeline" "$t" || continue
                case "$kept_labels " in *" $label "*) continue ;; esac
                if [ "$room" -gt 0 ]; then kept_labels="$kept_labels $label" room=$((room - 1)); continue; fi
            fi
            rm -f -- "$old" "${old%.db}.info"
        done
    }
}

is_enforcing() { grep -qs 1 /sys/fs/selinux/enforce; }
set_label() { [ ! -e /sys/fs/selinux/enforce ] || chcon -h -t "$1" -- "$2" 2>/dev/null || :; }
selinux_hint='SELinux is enforcing; to list its denials, run '\''ausearch -m avc -ts recent'\'''
confine='user=65530
is_enforcing() { grep -qs 1 /sys/fs/selinux/enforce; }
set_label() { [ ! -e /sys/fs/selinux/enforce ] || chcon -h -t "$1" -- "$2" 2>/dev/null || :; }
folder=$1 program=$(command -v -- "$2") || { echo "$2: not found" >&2; exit 127; }
shift 2
PATH=$PATH:/usr/sbin:/sbin
umask 022
# SELinux would log a denial for each open file that mount inherits.
mount() { command mount "$@" > /dev/null 4<&- 5<&- 6<&- 7<&-; }
# SELinux allows no mount on the type that the files of a service get.
attach() { set_label mnt_t "$2"; mount -n --bind -- "$1" "$2"; }
bind() { attach "$1" "$2" && mount -n -o "remount,bind,nosuid,$3" -- "$1" "$2"; }
# The sources are opened first, because they may be in /tmp.
exec 4< "$program" 5< "${ETCDCTL_CACERT:-/dev/null}" 6< "${ETCDCTL_CERT:-/dev/null}" 7< "${ETCDCTL_KEY:-/dev/null}"
# Whoever can replace the program may also be able to replace these files with links to any file of the host. So the key must be in its
# folder, and only certificates are copied from the other two files.
if [ -n "${ETCDCTL_KEY:-}" ]; then
    case $(readlink /proc/self/fd/7) in
        "$(readlink -f -- "${ETCDCTL_KEY%/*}")"/*) ;;
        *) echo "$ETCDCTL_KEY is a link to a file outside its folder. Replace the link with the key." >&2; exit 1 ;;
    esac
fi
mount --make-rprivate /
mount -n -t tmpfs -o mode=755,nosuid,nodev,size=512m etcdha /tmp
mkdir /tmp/dev /tmp/etcd /tmp/work
for system in /bin /lib /lib64 /usr; do
    if [ -L $system ]; then cp -P $system /tmp; elif [ -d $system ]; then mkdir /tmp$system; bind $system /tmp$system ro,nodev; fi
done
for device in /dev/null /dev/urandom; do : > /tmp$device; attach $device /tmp$device; done
[ -z "$folder" ] || bind "$folder" /tmp/work nodev

program=/etcd/${program##*/}
cat <&4 > "/tmp$program"
chmod 755 "/tmp$program"
if [ -n "${ETCDCTL_KEY:-}" ]; then
    certificates() { sed -n '\''/^-----BEGIN CERTIFICATE-----/,/^-----END CERTIFICATE-----/p'\''; }
    certificates <&5 > /tmp/etcd/ca.crt
    certificates <&6 > /tmp/etcd/client.crt
    cat <&7 > /tmp/etcd/client.key
    export ETCDCTL_CACERT=/etcd/ca.crt ETCDCTL_CERT=/etcd/client.crt ETCDCTL_KEY=/etcd/client.key
fi
exec chroot --userspec="$user:$user" --groups="$user" /tmp /bin/sh -c '\''cd /work && exec "$@"'\'' sh "$program" "$@" \
    < /dev/null 3<&- 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-
'
confined() { unshare --mount --pid --ipc --fork sh -ec "$confine" sh "$@"; }
uid() {
    { while read -r name id others; do [ "$name" != Uid: ] || { echo "$id"; break; }; done < "/proc/$1/status"; } 2>/dev/null || :
}
# Sets $service, $pod (the control group of a Pod from the API server) and $is_of_user. The UID of a static pod has no dashes.
# A Pod or a user may be able to create any group below their own, so the outer group decides.
read_cgroup() { # ID
    service= pod= is_of_user=
    while IFS= read -r cgroup; do
        case ${cgroup%%/user.slice*} in
            *pod????????[-_]????[-_]????[-_]????[-_]????????????*) pod=$cgroup service= is_of_user=; break ;;
            "${cgroup%.service}.service") service=${service:-${cgroup##*/}} ;;
            "$cgroup") ;;
            *) is_of_user=yes ;;
        esac
    done < "/proc/$1/cgroup" || :
} 2>/dev/null
# Follows read_cgroup. The kubelet names the folder of a Pod's logs NAMESPACE_NAME_UID.
pod_name() {
    pod_uid=$(printf '%s\n' "$pod" | sed -E 's/.*pod([0-9a-f_-]{36}).*/\1/; y/_/-/')
    for logs in /var/log/pods/*_"$pod_uid"; do
        [ -d "$logs" ] || break
        logs=${logs##*/}
        logs=${logs%_*}
        echo "${logs%%_*}/${logs#*_}"
        return
    done
    echo "$pod_uid"
}
# A namespace that root may not inspect counts as the host's, so that a running etcd is not missed.
# shellcheck disable=SC3013
has_own_namespace() { [ -e "/proc/$1/ns/$2" ] && [ ! "/proc/$1/ns/$2" -ef "/proc/self/ns/$2" ]; }
# Calls read_cgroup.
is_workload() { read_cgroup "$1"; [ -n "$pod" ] || has_own_namespace "$1" net; }
# A service such as cron also runs the programs of users.
is_service() { # ID
    case $service in '') return 1 ;; *"$program"*) return 0 ;; esac
    case $main_ids in
        *" $service:"*) ;;
        *) main_ids="$main_ids $service:$(systemctl show -p MainPID -- "$service" | sed -n 's/^MainPID=//p') " ;;
    esac
    case $main_ids in *" $service:$1 "*) ;; *) return 1 ;; esac
}
# shellcheck disable=SC3013
is_of_host() { # ID
    process_user=$(uid "$1")
    # A user can start sudo through a link with any name.
    if [ "$process_user" = 0 ]; then [ ! -u "/proc/$1/exe" ]; return; fi
    [ -n "$owner" ] || owner=$(stat -L -c %u -- "$directory") || owner=0
    if [ "$process_user" = "$owner" ]; then return 0; fi
    [ -z "$is_of_user" ] || return 1
    # Without a user namespace, only root can start a container, as the kubelet does for a static pod with runAsUser.
    if [ ! "/proc/$1/root" -ef / ] && ! has_own_namespace "$1" user; then return 0; fi
    is_service "$1"
}
# Compares the kernel's lists of mounts. A path below /proc/ID/root would not do, because a symbolic link there leads to the host's files.
having_mounted() { # ID...
    [ $# -gt 0 ] && [ -d "$directory" ] || return 0
    lists=$(printf '/proc/%s/mountinfo\n' "$@")
    real=$(cd -P -- "$directory" && pwd -P | sed 's/\\/\\134/g; s/ /\\040/g') longest=0 disk= path=
    while read -r _ _ device root point _; do
        case $real/ in "${point%/}"/*) ;; *) continue ;; esac
        [ ${#point} -lt $longest ] || longest=${#point} disk=$device path=${root%/}${real#"${point%/}"}
    done < /proc/self/mountinfo
    set -- -e " $disk $path/" -e " $disk / "
    while [ "${path%/*}" != "$path" ]; do
        set -- "$@" -e " $disk $path "
        path=${path%/*}
    done
    timeout 2 grep -lF "$@" $lists | cut -d/ -f3
}
having_opened() { # ID...
    [ $# -gt 0 ] && [ -f "$directory/member/snap/db" ] || return 0
    timeout 2 find -L $(printf '/proc/%s/fd\n' "$@") -maxdepth 1 -samefile "$directory/member/snap/db" -exec echo {} \; | cut -d/ -f3
}
# Sets $program. Linux shortens a process name to 15 characters.
has_name() { # ID NAME...
    read -r comm < "/proc/$1/comm" || return 1
    shift
    for program; do
        case $program in "$comm") return 0 ;; "$comm"*) [ ${#comm} != 15 ] || return 0 ;; esac
    done
    return 1
}
processes_of() ( # DIRECTORY NAME...
    directory=$1 of_host= workloads= of_users= owner= main_ids= printed=
    shift
    for process in /proc/[0-9]*; do
        id=${process#/proc/}
        has_name "$id" "$@" || continue
        # A component that does not use the host's network belongs to another cluster. An etcd could still write to the data.
        if [ "$program" != etcd ] && has_own_namespace "$id" net; then continue; fi
        read_cgroup "$id"
        if [ -n "$pod" ]; then workloads="$workloads $id"
        # Any user can create namespaces, and then still has all mounts of the host. So the mounts of a user's process mean nothing.
        elif ! is_of_host "$id"; then of_users="$of_users $id"
        elif has_own_namespace "$id" net; then workloads="$workloads $id"
        else of_host="$of_host $id"; fi
    done
    for id in $of_host $(having_mounted $workloads || :) $(having_opened $workloads $of_users || :); do
        case $printed in *" $id "*) continue ;; esac
        printed="$printed $id "
        has_name "$id" "$@" || continue
        # The command line of a process that exits is empty. The shell drops the NUL characters between the words.
        words=
        IFS= read -r words < "/proc/$id/cmdline" || [ -n "$words" ] || continue
        case $comm:$words in "$program":* | *:*"$program"*) echo "$id" ;; esac
    done
) 2>/dev/null
# shellcheck disable=SC3013
has_database() { # ID DIRECTORY
    for descriptor in "/proc/$1/fd/"*; do
        if [ "$descriptor" -ef "$2/member/snap/db" ]; then return 0; fi
    done
    return 1
}
# Whether the path of the directory means something else to the process than to the host.
# shellcheck disable=SC3013
has_other_view() { [ -e "$2" ] && [ ! "/proc/$1/root$2" -ef "$2" ]; }
mode=${1:-} started=$(date +%s)
part=$folder/new.$(uname -n).part
revision= size= sha256= is_leader= is_stopped=
end() {
    trap - EXIT HUP INT TERM
    [ "$mode" != "$leader_test" ] || exit 1
    printf '%s\n' "$2"
    [ "$1" = 0 ] || record_failure
    rm -rf -- "$part"*
    {
        printf 'time|%s\ncode|%s\nreason|%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$1" "$2"
        printf 'revision|%s\nsize|%s\nsha256|%s\n' "$revision" "$size" "$sha256"
    } > "$status.part"
    sync -- "$status.part"
    mv -f -- "$status.part" "$status"
    [ -z "$is_stopped" ] || exit 1

    # Earlier backups are copied even if this run took no backup, for example because etcd is down.
    trap 'rm -rf -- "$part"*; exit 1' HUP INT TERM
    copy_queued || { [ "$1" != 0 ] || record_failure; exit 1; }
    # If the record cannot be written, the other hosts take a backup too.
    [ "$1" != 0 ] || [ -z "$is_leader" ] || etcdctl put "$record_key" "$leader $started" > /dev/null || :
    exit "$1"
}
# After a failure on the leader, delete the record so that the other hosts take a backup.
record_failure() { [ -z "$is_leader" ] || etcdctl del "$record_key" > /dev/null || :; }
etcdctl() { confined '' "$tool" "$@"; }
# mount has the reason in its first line, and etcdctl in its last one, after log lines in JSON.
failure() {
    printf '%s\n' "$output" | grep . | sed '$!{/^{/d;}' | sed '1!{$!d;}; s/^ *//' | cut -c1-500 | paste -s -d ' ' - | tr -d '\n'
    if is_enforcing; then printf ' (%s)' "$selinux_hint"; fi
}
# The values become file names and arithmetic expressions, in which bash would run commands.
field() { printf '%s\n' "$output" | sed -n "s/^\"$1\" : //p" | grep -xE '[0-9]{1,20}|true|false' | head -n 1; }

trap 'end 1 "the backup exited early; see journalctl -u etcdha-backup"' EXIT
trap 'is_stopped=yes; end 1 "the backup was stopped before it finished"' HUP INT TERM
mkdir -p -- "$folder"
cd -- "$folder"

# Take etcdctl only from a process of root or of the data's owner that has the member's data open.
owner=$(stat -L -c %u -- "$data") || owner=0
is_running= roots=
for etcd in $(processes_of "$data" etcd); do
    has_database "$etcd" "$data" || continue
    is_running=yes
    case $(uid "$etcd") in 0 | "$owner") ;; *) continue ;; esac
    # In a user namespace, the owner of the data can mount a program of their own, which would then get the client key.
    has_own_namespace "$etcd" user || roots="$roots /proc/$etcd/root"
done
[ -n "$is_running" ] || end 1 'etcd is not running on this host'
# A member that runs as a service has its tools on the host.
for tool in $(for root in $roots ''; do echo "$root/usr/local/bin/etcdctl"; done) /usr/bin/etcdctl /opt/bin/etcdctl; do
    [ ! -x "$tool" ] || break
done
[ -x "$tool" ] || end 1 'etcdctl is neither in /usr/local/bin beside etcd, nor in /usr/bin or /opt/bin on the host'

[ -n "$client" ] || end 1 'the host has no client certificate for etcd'
# etcdctl 3.3 and older use the v2 API by default. etcdctl 3.6 and newer warn about the variable.
export ETCDCTL_API=3
case $(etcdctl version 2>/dev/null) in
    *'etcdctl version: 3.'[0-3].*) ;;
    *) unset ETCDCTL_API ;;
esac
export LC_ALL=C ETCDCTL_ENDPOINTS="$endpoint" ETCDCTL_CACERT="$ca_file"
export ETCDCTL_CERT="$client" ETCDCTL_KEY="$client_key"
output=$(etcdctl endpoint status --write-out=fields 2>&1) || end 1 "$(failure)"
leader=$(field Leader)
[ "$leader" != "$(field MemberID)" ] || is_leader=yes
if [ "$mode" = "$leader_test" ]; then trap - EXIT; [ -n "$is_leader" ] && exit 0 || exit 1; fi
cluster=$(printf %x "$(field ClusterID)")

stored_uid() { etcdctl get "$uid_key" --print-value-only "$@" 2>/dev/null; }
# The UID that an import gives a cluster without a record and without a key (ClusterUid.Derive). The first three groups are reversed.
derived_uid() {
    ca_sha256=$(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/{/-END/q;/-BEGIN/!p;}' "$ca_file" | tr -d ' \r' | base64 -d | sha256sum)
    hash=$(printf '%s %s' "$cluster" "${ca_sha256%% *}" | sha256sum)
    echo "$hash" | sed -E 's/^(..)(..)(..)(..)(..)(..)(..)(..)/\4\3\2\1-\6\5-\8\7-/; s/^(.{23})(.{12}).*/\1-\2/'
}
# Finds the cluster's UID and timeline. The evidence is read before the cluster's revision, so that it cannot be ahead of a healthy
# cluster.
identify() {
    known=$(print_records '') is_uid_known=yes
    cluster_uid=$(printf '%s\n' "$known" | sed -n "s/^$cluster \([^ ]*\) .*/\1/p")
    if [ -z "$cluster_uid" ] && stored=$(stored_uid --consistency=s | grep -m 1 -xE '[0-9a-f-]{36}'); then
        # A restore by hand can bring the key of another cluster, which the host's other records do not have.
        case $known in '' | *" $stored "*) cluster_uid=$stored ;; esac
    fi
    [ -n "$cluster_uid" ] || cluster_uid=$(derived_uid) is_uid_known=
    # shellcheck disable=SC2034 # timeline.sh reads it.
    evidence=$(
        printf '%s\n' "$known" | while read -r id owner r t k; do
            [ "$r" != 0 ] || k=false
            [ "$owner" != "$cluster_uid" ] || echo "$r ${t:-$id} ${k:-true}"
        done
        list_backups | cut -d' ' -f1-3
    )
    # Only a linearizable read shows that this member is up to date.
    if [ "$leader" = 0 ] || ! stored=$(stored_uid); then
        leader=0
        stored=$(stored_uid --consistency=s) || stored=$cluster_uid
    fi
    output=$(etcdctl endpoint status --write-out=fields 2>&1) || end 1 "$(failure)"
    current=$(field Revision)
    [ -n "$current" ] || end 1 'etcdctl printed no revision'
    with_leader=true with_key=true
    [ "$leader" != 0 ] || with_leader=false
    [ "$stored" = "$cluster_uid" ] || with_key=false
    find_timeline
    # A break is recorded at once, because the revision can catch up. A derived UID must not replace the records of another one.
    if [ $with_leader = true ] && { [ -n "$is_uid_known" ] || [ -z "$known" ]; } && { [ $with_key = true ] || is_open "$timeline"; }; then
        # Without its disk, etcd serves other data than the cluster's.
        if is_open "$timeline" || ! lacks_disk; then save_record "$cluster" "$cluster_uid" "$current" "$timeline" $with_key; fi
    fi
}

if [ "$leader" != 0 ] && [ -z "$is_leader" ]; then
    [ "$(field IsLearner)" != true ] || end 0 'this member is a learner'
    # Any host may be the leader's after a break, so each one keeps its record up to date.
    identify
    # With a time of day, all timers fire together. Only a backup since that time counts, with a margin for clock differences.
    due=$((started - (started - ${time_of_day:-0}) % interval))
    [ -z "$time_of_day" ] || max_age=$((started - due + 300))
    while :; do
        # The read is linearizable. If it fails, this member may be behind, so treat it like a member without a leader.
        record=$(etcdctl get "$record_key" --print-value-only) || leader=0
        taken=${record#"$leader "}
        case $taken in '' | *[!0-9]* | 0*) taken=0 ;; esac
        age=$((started - taken))
        # A record from the future comes from a wrong clock, and does not count.
        [ "$age" -lt -300 ] || [ "$age" -gt "$max_age" ] || end 0 'the leader is on another host, which has taken a recent backup'
        # Wait for the leader's host, unless it has no record because its last backup failed.
        [ -n "$time_of_day" ] && [ "$taken" != 0 ] && [ "$(date +%s)" -lt $((due + leader_time)) ] || break
        sleep 5
    done
fi
identify
revision=$current
size=$(field DBSize)

# Do not fill the disk, because etcd stops when its disk is full.
free=$(($(stat -f -c '%a * %S' .)))
[ "$free" -gt $((2 * size + reserve)) ] || end 1 "only $free bytes are free in $folder, for a database of $size bytes"

time=$(date -u +%Y-%m-%dT%H:%M:%SZ)
name=$cluster-$(echo "$time" | tr -d :)-r$revision.db
# Root never opens a file that etcdctl has written, because it could be a link to any other file.
rm -rf -- "$part.in"
mkdir -- "$part.in"
mkdir -m 777 -- "$part.in/work"
output=$(confined "$part.in/work" "$tool" snapshot save snapshot.db 2>&1) || end 1 "$(failure)"
output=$(confined "$part.in/work" cat snapshot.db 2>&1 > "$part") || end 1 "$(failure)"
rm -rf -- "$part.in"
size=$(stat -c %s "$part")
[ "$(head -c -32 "$part" | sha256sum | cut -c1-64)" = "$(tail -c 32 "$part" | od -An -v -tx1 | tr -d ' \n')" ] ||
    end 1 'the snapshot does not match the checksum that etcd sent'
sha256=$(sha256sum < "$part" | cut -c1-64)
echo "$cluster_uid $with_leader $with_key $timeline" > "${name%.db}.info"
sync -- "$part" "${name%.db}.info"
mv -f -- "$part" "$name"
sync -- .

prune
enqueue || end 1 "saved $name, but could not queue the backup for the copy command; see journalctl -u etcdha-backup"
! is_open "$timeline" || end 0 "saved $name after a break in the cluster's history; run Get-EtcdCluster"
[ $with_leader = true ] || end 0 "saved $name without a leader, so its data may be outdated"
end 0 "saved $name"
