# shellcheck shell=sh
# A kubelet that has not reached an API server since its start ignores the removal of a static pod, and keeps restarting its containers
# (kubelet: deletePod, "sources aren't ready"). A restart makes it forget the pod, but it then leaves the containers running.
# On a Kubernetes node, a script that has moved a manifest away therefore restarts the kubelet, and ends the processes itself.

forget_pods() { systemctl try-restart -- kubelet.service; }

# Prints the IDs of the processes with one of these names that use the host's network. Linux shortens a process name to 15
# characters, so the command line must have the full name.
on_host_network() { # NAME...
    for process in /proc/[0-9]*; do
        { read -r comm < "$process/comm"; } 2>/dev/null || continue
        for program; do
            [ "$comm" = "$program" ] || { [ ${#comm} = 15 ] && [ "${program#"$comm"}" != "$program" ]; } || continue
            grep -qsaF -e "$program" "$process/cmdline" || continue
            [ "$(readlink "$process/ns/net")" != "$(readlink /proc/self/ns/net)" ] || echo "${process#/proc/}"
        done
    done
}

# Prints the IDs of the etcd processes that have a data directory's database open. An etcd in a workload pod can have the same flags.
holding_data() { # DIRECTORY
    database=$(stat -L -c %i:%d -- "$1/member/snap/db" 2>/dev/null) || return 0
    for id in $(on_host_network etcd); do
        case " $(stat -L -c %i:%d -- /proc/"$id"/fd/* 2>/dev/null | tr '\n' ' ')" in *" $database "*) echo "$id" ;; esac
    done
}

signal() { # NAME ID...
    signal_name=$1
    shift
    [ $# -eq 0 ] || kill -s "$signal_name" "$@" 2>/dev/null || :
}
