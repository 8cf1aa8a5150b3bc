# shellcheck shell=sh
# A kubelet that has not reached an API server since its start ignores the removal of a static pod, and keeps restarting its containers
# (kubelet: deletePod, "sources aren't ready"). A restart makes it forget the pod, but it then leaves the containers running.
# On a Kubernetes node, a script that has moved a manifest away therefore restarts the kubelet, and ends the processes itself.
# Needs processes.sh.

forget_pods() { systemctl try-restart -- kubelet.service; }

holding_data() { # DIRECTORY
    for id in $(processes_of "$1" etcd); do
        if has_database "$id" "$1"; then echo "$id"; fi
    done
}

signal() { # NAME ID...
    signal_name=$1
    shift
    [ $# -eq 0 ] || kill -s "$signal_name" "$@" 2>/dev/null || :
}
