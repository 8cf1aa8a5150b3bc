# shellcheck shell=sh disable=SC2154,SC2046
# Stops etcd by moving $manifest to $out, and waits up to $wait_seconds. Needs data-aside.sh and end-processes.sh.
# $stopped_data is the data directory, and $stopped_etcds lists the member's processes as PID:START. $is_node is empty unless the host is
# a Kubernetes node. etcd counts as stopped after $calm_polls polls in a row without it. Exit code 79 is MoveAsideScript.StillRunning.
# Like the kubelet, the script kills a process that has used up its grace period.
# If etcd has nothing left to save, $idle_port is its client port in hex. It is then killed a second after it has closed that port, which
# shows that its shutdown has begun.

back() {
    trap '' HUP INT PIPE TERM
    trap - EXIT
    [ ! -e "$out" ] || { mv -T -- "$out" "$manifest"; sync -- "${manifest%/*}/"; }
    trap - HUP INT PIPE TERM
}
back_at_end() { trap back EXIT; trap "trap '' HUP INT PIPE TERM; exit 143" HUP INT PIPE TERM; }
still_running() { for known in $stopped_etcds; do ! runs "$known" || echo "${known%:*}"; done; }
back_at_end
aside "$manifest" "$out"
if [ -n "$is_node" ]; then
    forget_pods
    signal TERM $(holding_data "$stopped_data") $(still_running)
fi
uptime() { read -r seconds rest < /proc/uptime; echo "${seconds%.*}"; }
has_closed_port() { [ -n "$idle_port" ] && ! grep -qs ":$idle_port 0*:0000 0A " /proc/net/tcp /proc/net/tcp6; }
began=$(uptime)
deadline=$((began + wait_seconds))
calm=0 closed=0
while :; do
    if runs $stopped_etcds || in_use "$stopped_data"; then
        calm=0
        [ -z "$is_node" ] || [ "$(uptime)" -lt $((began + 30)) ] || signal KILL $(holding_data "$stopped_data")
        if has_closed_port; then closed=$((closed + 1)); fi
        if [ "$closed" -gt 4 ]; then signal KILL $(still_running); fi
        [ "$(uptime)" -lt "$deadline" ] || { print_data_user "$stopped_data"; exit 79; }
    else
        calm=$((calm + 1))
        [ "$calm" -lt "$calm_polls" ] || break
    fi
    sleep 0.25
done
trap - EXIT HUP INT PIPE TERM
