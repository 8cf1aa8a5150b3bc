# shellcheck shell=sh disable=SC2154
# Reads and writes the records of ClusterRecord.cs, for the workstation and for the backup timer. ClusterRecord.cs adds the variables
# $records, $node_kubeconfig and $node_ca.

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
