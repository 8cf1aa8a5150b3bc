# shellcheck shell=sh disable=SC2154,SC2046
# Moves the manifests of the components $names from the folders $sources to $stopped, and waits until their processes have exited.
# The script polls twice a second. It sends SIGTERM at poll $term_at and SIGKILL from poll $kill_at, and fails at poll $fail_at.
# Needs $kubernetes (kubeadm's folder), $outside, data-aside.sh and end-processes.sh.

processes() { processes_of "$kubernetes" $names; }
mkdir -p -- "$stopped"
for name in $names; do
    for from in $sources; do
        [ -e "$from/$name.yaml" ] || continue
        aside "$stopped/$name.yaml" "$outside/$name.yaml.$stamp"
        aside "$from/$name.yaml" "$stopped/$name.yaml"
    done
done
tries=0
while :; do
    [ "$tries" -ne "$term_at" ] || { forget_pods; signal TERM $(processes); }
    [ -n "$(processes)" ] || break
    tries=$((tries + 1))
    [ "$tries" -lt "$kill_at" ] || signal KILL $(processes)
    [ "$tries" -lt "$fail_at" ] || { echo 'the control plane processes keep running' >&2; exit 1; }
    sleep 0.5
done
