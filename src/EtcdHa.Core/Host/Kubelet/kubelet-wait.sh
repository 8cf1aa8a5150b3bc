# shellcheck shell=sh disable=SC2154
# Waits until the restarted kubelet is up. Prints its journal and exits with 70 if it is not.
# With $hopeless=1, the wait ends when the kubelet has exited once.
# Needs $name, $wait, $hopeless, $since, $wait_for and the functions uptime, listening, show_units and unit.

journal() { journalctl "$@" --since "@$since" --no-pager -q -o cat 2>/dev/null || :; }
process() {
    shown=$(systemctl show -p MainPID -p SubState -- "$name")
    case $shown in *SubState=running*) shown=${shown#*MainPID=}; echo "${shown%%[!0-9]*}" ;; esac
}
await_start() {
    for _ in 1 2 3 4 5; do
        case $(journal "_PID=${now:-0}") in *'Starting Kubelet Plugin Manager'*) break ;; esac
        sleep 0.15
    done
}
is_up() {
    listening || return 1
    [ "$wait_for" = port ] || await_start
    before=$now wait_for=start
    now=$(process)
    [ -n "$now" ] && [ "$now" = "$before" ]
}
now=$(process)
uptime
deadline=$((up + wait + 1))
until sleep 0.05; is_up; do
    uptime
    [ "$up" -ge "$deadline" ] || { [ "$hopeless" = 1 ] && [ -z "$(process)" ]; } || continue
    own=$(journal -n 60 "_SYSTEMD_UNIT=$name")
    if [ -n "$own" ]; then printf '%s\n' "$own"; else journal -n 60 -u "$name"; fi
    exit 70
done
show_units "$name"
unit "$name"
