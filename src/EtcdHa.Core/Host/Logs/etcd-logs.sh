# shellcheck shell=sh
# Finds and prints the log files of etcd's containers. ContainerLog.cs reads the output.
# A file is identified by the time of its first record, because the kubelet renames and compresses the files.

# The UID of a static pod has no dashes. Other pods on a Kubernetes node can also have a container named etcd.
# Set $log_container to read another static pod.
log_container=etcd
etcd_logs() {
    find -L /var/log/pods -path "*/$log_container/*.log*" ! -path "*-????-????-????-????????????/$log_container/*" ! -name '*.tmp' \
        -type f "$@" 2>/dev/null || :
}
newest_logs() {
    count=$1; shift
    etcd_logs -name '*.log' "$@" | xargs -r ls -1trL 2>/dev/null | tail -n "$count"
}
# The kubelet deletes the logs of a pod that it stops. A file that is open can still be read.
keep_log_open() {
    held=$(newest_logs 1)
    { command exec 7< "$held"; } 2>/dev/null || held=
}
# Docker rotates the file to which the kubelet's link points.
all_logs() {
    [ -z "${held-}" ] || printf '%s|%s\n' /dev/fd/7 "$held"
    etcd_logs | while IFS= read -r link; do
        printf '%s|%s\n' "$link" "$link"
        [ -L "$link" ] || continue
        for rotated in "$(readlink -f "$link")".[0-9]*; do
            [ ! -f "$rotated" ] || printf '%s|%s\n' "$rotated" "$link"
        done
    done
}
# Sets $id.
record_time() { # RECORD
    case $1 in
        '{'*) id=${1##*'"time":"'}; id=${id%%'"'*} ;;
        *) id=${1%% *} ;;
    esac
}
from_byte() {
    case $file in
        *.gz) gzip -dc < /dev/fd/8 | tail -c "+$1" ;;
        *) tail -c "+$1" /dev/fd/8 ;;
    esac
}
# "print_logs LIMIT ID=OFFSET..." prints a header for each file, and at most LIMIT bytes after its offset. The offset "end" skips a file.
# The last row of a file is its incomplete record, or is empty.
print_logs() {
    limit=$1; shift
    offsets=" $* " seen=' '
    all_logs | while IFS='|' read -r file name; do
        command exec 8< "$file" || continue
        case $file in
            *.gz) first=$(from_byte 1 | head -n 1) kind=compressed ;;
            *) IFS= read -r first < /dev/fd/8 || continue; kind=plain ;;
        esac
        record_time "$first"
        case $id in '' | *[!0-9TZ:.+-]*) id=inode$(stat -L -c %i /dev/fd/8) ;; esac
        case $seen in *" $id "*) continue ;; esac
        seen="$seen$id " offset=0
        case $offsets in *" $id="*) offset=${offsets#*" $id="}; offset=${offset%% *} ;; esac
        [ "$offset" != end ] || continue
        if [ "$kind" = plain ]; then size=$(stat -L -c %s /dev/fd/8); else size=$(from_byte 1 | wc -c); fi
        printf 'log-file|%s|%s|%s|%s|%s\n' "$id" "$offset" "$size" "$kind" "$name"
        if [ "$limit" -gt 0 ] && [ "$size" -gt "$offset" ]; then
            { from_byte $((offset + 1)) | head -c "$limit"; echo; } | sed 's/^/log-record|/'
        fi
    done 2>/dev/null
}
