# shellcheck shell=sh disable=SC2154,SC2086,SC2034
# "show_units UNIT..." queries systemd once, so that all values describe the same moment. The values can be secret, and are not printed.
# "property UNIT NAME" then sets $values to the lines of a property, and $value to the first line. The properties are kept in variables,
# because a search in a long string takes quadratic time in dash.
# "unit UNIT" prints the state of a unit. StatScript.cs reads the output. The start time is rounded up, so that a file that was written
# before the process started never appears to be newer than the process.
# Needs $newline and the function value_after.

show_units() {
    unit_names=$* number=1 is_complete=
    shown=$(TZ=UTC systemctl show -p LoadState -p ActiveState -p SubState -p UnitFileState -p MainPID -p FragmentPath \
        -p ExecStart -p Environment -p EnvironmentFiles -p NeedDaemonReload -p NextElapseUSecRealtime -- "$@")
    while IFS='=' read -r key value; do
        # An empty line separates the units, but can also be part of ExecStart, which systemd prints before LoadState.
        [ "$key" != LoadState ] || is_complete=yes
        case $key in
            '') [ -z "$is_complete" ] || number=$((number + 1)); is_complete= ;;
            *[!A-Za-z]*) ;;
            *) eval "unit_${number}_$key=\${unit_${number}_$key-}\$value\$newline" ;;
        esac
    done <<END
$shown
END
}
property() {
    number=1
    for unit_name in $unit_names; do
        [ "$unit_name" != "$1" ] || break
        number=$((number + 1))
    done
    eval "values=\${unit_${number}_$2-}"
    value=${values%%"$newline"*}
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
