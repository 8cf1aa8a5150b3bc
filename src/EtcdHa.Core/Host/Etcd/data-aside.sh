# shellcheck shell=sh
# Functions that move etcd's data aside, and check whether processes are still running. Needs processes.sh and the function aside.
# "data_aside DIRECTORY LOG" moves the "member" folder into a new sibling of the data directory, or renames it in place if the data
# directory is a mount point or a link. The data directory itself never moves. LOG, the write-ahead log directory, is renamed if it is
# outside "member". The data is in use if a process holds the flock on its database, if an etcd has opened or mounted it, or if the
# host's own etcd sees it and has it on its command line.
# "runs PID:START..." checks whether any of these processes is still running.

stamp=$(date -u +%Y%m%dT%H%M%SZ)
is_mount() { cut -d' ' -f5 /proc/self/mountinfo | grep -Fxq -e "$(cd -- "$1" && pwd -P)"; }
runs() {
    for etcd; do
        { stat=$(cat "/proc/${etcd%:*}/stat"); } 2>/dev/null || continue
        set -- ${stat##*) }
        if [ "$1" != Z ] && [ "${20}" = "${etcd#*:}" ]; then return 0; fi
    done
    return 1
}
in_use() {
    for id in $(processes_of "$1" etcd); do
        read_cgroup "$id"
        data_user="process $id${pod:+, Pod $(pod_name)}"
        if is_workload "$id" || has_database "$id" "$1"; then return 0; fi
        if has_other_view "$id" "$1"; then continue; fi
        if { tr '\000' '\n' < "/proc/$id/cmdline"; } 2>/dev/null | sed 's/^--*data-dir=//' | grep -Fxq -e "$1"; then return 0; fi
    done
    data_user=
    [ -f "$1/member/snap/db" ] || return 1
    ! flock -n "$1/member/snap/db" true
}
print_data_user() { if in_use "$1" && [ -n "$data_user" ]; then printf 'data-user|%s\n' "$data_user"; fi; }
require_unused() { if in_use "$1"; then print_data_user "$1"; echo "etcd uses $1 ($data_user)" >&2; exit 78; fi; }
data_aside() {
    [ -d "$1/member" ] || return 0
    require_unused "$1"
    case $2 in "$1"/member/*) ;; *) aside "$2" "$2.$stamp" ;; esac
    if [ -L "$1" ] || is_mount "$1"; then aside "$1/member" "$1/member.$stamp"
    else mkdir -p -- "$1.$stamp"; aside "$1/member" "$1.$stamp/member"; fi
}
