# shellcheck shell=sh disable=SC2046,SC2086
# The only scan for etcd and the components of the control plane. Needs the function uid.
# Any Pod and any user can give a process any name and any arguments. "processes_of DIRECTORY NAME..." therefore prints the ID of a process
# with one of these names only if it is the host's own (is_of_host), or has opened etcd's database in the directory. A Pod, and a process
# of the host's with its own network, count if they have mounted the directory.
# DIRECTORY is etcd's data directory, or else /etc/kubernetes. The host's own processes come first.
# No program is started for each of the other processes, and none of their files is opened, because there may be thousands of them.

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
