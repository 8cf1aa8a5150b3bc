# shellcheck shell=sh disable=SC2154,SC2086
# "show_units UNIT..." queries systemd once, so that all values describe the same moment. The values can be secret, and are not printed.
# "property UNIT NAME" then sets $value to one property of a unit, and $properties to all of them.
# "unit UNIT" prints the state of a unit. StatScript.cs reads the output. The start time is rounded up, so that a file that was written
# before the process started never appears to be newer than the process.
# Needs $newline and the function value_after.

show_units() {
    unit_names=$*
    unit_blocks=$(TZ=UTC systemctl show -p LoadState -p ActiveState -p SubState -p UnitFileState -p MainPID -p FragmentPath \
        -p ExecStart -p Environment -p EnvironmentFiles -p NeedDaemonReload -p NextElapseUSecRealtime -- "$@")
}
property() {
    properties=$unit_blocks$newline$newline
    for unit_name in $unit_names; do
        [ "$unit_name" != "$1" ] || break
        properties=${properties#*"$newline$newline"}
    done
    properties=${properties%%"$newline$newline"*}
    value=$newline$properties
    case $value in *"$newline$2="*) value=${value#*"$newline$2="}; value=${value%%"$newline"*} ;; *) value= ;; esac
}
unit() {
    printf unit
    for field in LoadState ActiveState SubState UnitFileState; do property "$1" "$field"; printf '|%s' "$value"; done
    property "$1" MainPID
    pid=$value started=0 args=
    if [ "${pid:-0}" -gt 0 ] && { read -r process < "/proc/$pid/stat"; } 2>/dev/null; then
        args=$(tr '\000\n' '\037 ' < "/proc/$pid/cmdline") || args=
        set -- ${process##*) }
        value_after /proc/stat 'btime '
        started=$((value + ${20} / 100 + 1))
    fi
    printf '|%s|%s\n' "$started" "$args"
}
