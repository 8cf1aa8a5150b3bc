# shellcheck shell=sh disable=SC2154
# Tries to write to each path in "$@", and tests the manifest folder $manifests. WritablePathCheck.cs reads the output.
# Needs $home, and the functions nearest, last_line and as_user. At exit, the caller removes $probe with the command prefix $as.
# "env test" runs the external program, because BusyBox's built-in test always reports that root can write.

read -r id < /proc/sys/kernel/random/uuid
writable() {
    place=$(nearest "$1")
    # A probe among the kubelet's drop-ins would look like a change to them, and the kubelet could no longer be restarted to save time.
    case $place in */kubelet.service.d) if env test -w "$place"; then place=${place%/*}; fi ;; esac
    if [ "$as $place" != "${tried-}" ]; then
        probe=$place/.etcdha.$id tried="$as $place"
        try='mkdir -- "$1" || exit; printf x > "$1/probe"; code=$?; rm -rf -- "$1"; exit "$code"'
        if tool_output=$($as sh -c "$try" sh "$probe" 2>&1); then
            tool_output=
        else
            tool_output=$(printf '%s\n' "${tool_output:-failed}" | last_line)
        fi
        probe=
    fi
    printf 'writable|%s|%s\n' "$tool_output" "$2"
}
for path; do
    case $path in '~') as=as_user; writable "$home" "$path"; as= ;; *) writable "$path" "$path" ;; esac
done
if [ -d "$manifests" ]; then
    if env test -w "$manifests"; then tool_output=; else tool_output='Read-only file system'; fi
    printf 'writable|%s|%s\n' "$tool_output" "$manifests"
fi
