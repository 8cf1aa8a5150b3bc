# shellcheck shell=sh disable=SC2154
# The functions with which backup.sh copies backups to other storage. BackupCopy.cs adds the function copy_problem and these variables:
# $copy_command, $copy_timeout, $credentials, $certificate, $topology, $json_names, $secret_pattern, $manifest and $manifest_name.
# The callers test the result of these functions, which disables "set -e". The functions therefore check every command.

# Only the snapshot of a copy is encrypted. The removed words and the image's digest only look like secrets.
may_copy_manifest() {
    [ -f "$manifest" ] || return 1
    [ -z "$certificate" ] || ! sed -E 's/(initial.cluster|auth).token|@sha256//Ig' -- "$manifest" | grep -qiE -e "$secret_pattern"
}

# Saves the files that describe the new backup in the queue. They stay there until the backup has been copied.
enqueue() {
    entry=$queue/.new
    json_uid="\"$cluster_uid\"" json_key=null
    [ "$with_key" = false ] || json_key=$json_uid
    rm -rf -- "$entry" && mkdir -p -- "$entry/manifests" &&
        printf '%sclusterId: "%s"\nclusterUid: %s\n' "$topology" "$cluster" "$json_uid" > "$entry/topology.yaml" &&
        cat -- "$ca_file" > "$entry/ca.crt" &&
        { ! may_copy_manifest || cat -- "$manifest" > "$entry/manifests/$manifest_name"; } &&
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
    # With pipefail, a command such as "rclone copy | logger" fails if rclone fails. Without bash, copy_problem allows no pipeline.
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
