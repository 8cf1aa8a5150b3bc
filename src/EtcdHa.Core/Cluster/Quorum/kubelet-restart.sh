# shellcheck shell=sh disable=SC2086
# "restart_unless_changed" restarts the kubelet, unless something that it needs for its start has changed. It then prints "kept|REASON".
# "knows_start" tests whether systemd has recorded when the kubelet started. Without that, no change can be found.
# "has_begun_pod FOLDER" tests whether the kubelet has begun to start a pod since the last change in its manifest folder.
# "is_starting_pod FOLDER" tests whether that change is recent, and the kubelet has yet to begin the pod, or has only just begun it.
# The unit's properties can be secret, and are not printed.

set -f
unit=$(systemctl show -p MainPID -p NeedDaemonReload -p FragmentPath -p DropInPaths -p ExecStartPre -p ExecStart -p Environment \
    -p EnvironmentFiles -- kubelet.service)
pid=${unit#*MainPID=}
pid=${pid%%[!0-9]*}
arguments=$({ tr '\000=' '  ' < "/proc/$pid/cmdline"; } 2>/dev/null) || arguments=

# systemd creates this link when it starts the unit. Its time is from the same clock as that of the files, and as precise.
started=/run/systemd/units/invocation:kubelet.service

root=/var/lib/kubelet certificates=/var/lib/kubelet/pki config='' required=$(readlink "/proc/$pid/exe" 2>/dev/null || :) previous=
for word in $arguments; do
    case $previous in
        --root-dir) root=$word ;;
        --cert-dir) certificates=$word ;;
        --config) config=$word required="$required $word" ;;
        --config-dir | --*-file | --*-config) required="$required $word" ;;
    esac
    previous=$word
done

knows_start() { [ -n "$arguments" ] && [ -L "$started" ]; }

begun_pods() { find "$root/pods" -mindepth 1 -maxdepth 1 -newer "$1" 2>/dev/null || :; }
has_begun_pod() { [ -n "$(begun_pods "$1")" ]; }
age_of() { echo $(($(date +%s) - $(stat -c %Y -- "$1"))); }
is_starting_pod() {
    [ -d "$root/pods" ] && [ "$(age_of "$1")" -lt 40 ] || return 1
    for pod in $(begun_pods "$1"); do [ "$(age_of "$pod")" -lt 5 ] || return 1; done
}

# Adds the unit's files to $required, and the text from which systemd takes the kubelet's arguments to $sources.
list_unit_files() {
    sources=$unit
    while IFS='=' read -r key value; do
        case $key in
            FragmentPath | DropInPaths) required="$required $value" ;;
            ExecStart | ExecStartPre) value=${value#*path=}; required="$required ${value%% *}" ;;
            EnvironmentFiles)
                file=${value%% *}
                case $value in *ignore_errors=yes*) [ -e "$file" ] || continue ;; esac
                required="$required $file" sources="$sources $(cat -- "$file" 2>/dev/null || :)"
                ;;
        esac
    done <<END
$unit
END

    # The time of a folder shows that a drop-in was deleted.
    for folder in /etc /run /usr/lib; do
        [ ! -d "$folder/systemd/system/kubelet.service.d" ] || required="$required $folder/systemd/system/kubelet.service.d"
    done
}

# Prints each link on the way to a file, because a link can be changed to point to an older file.
links_to() {
    while [ -n "$1" ] && [ "$1" != "${1%/*}" ]; do
        [ ! -L "$1" ] || echo "$1"
        set -- "${1%/*}"
    done
}

# The kubelet exits at its start if one of these files is damaged. It writes them itself before it opens the socket for device plugins
# (pkg/kubelet/cm/container_manager_linux.go, Start).
changed_state() {
    written=/var/lib/kubelet/device-plugins/kubelet.sock
    [ -e "$written" ] || written=$started
    find "$certificates" "$root/cpu_manager_state" "$root/memory_manager_state" "$root/dra_manager_state" -cnewer "$written" 2>/dev/null || :
}

print_change() {
    knows_start || return 0
    case $unit in *NeedDaemonReload=no*) ;; *) echo 'systemd has not loaded its current unit'; return ;; esac
    list_unit_files
    settings=$([ -z "$config" ] || cat -- "$config" 2>/dev/null || :)
    required="$required $(printf '%s\n' "$settings" | sed -nE "s/^[^#]*File\"?: *[\"']?(\/[^\"', ]*).*/\1/p")"
    links=
    for file in $required; do
        [ -e "$file" ] || { echo "$file is missing"; return; }
        links="$links $(links_to "$file")"
    done

    # Unlike the modification time, the change time cannot be set by a package manager or by cp -p.
    # shellcheck disable=SC2046
    changed=$(find $links $(readlink -f -- $required) -cnewer "$started" 2>/dev/null) || { echo 'its files cannot be checked'; return; }
    changed="$changed $(changed_state)"
    for file in $changed; do echo "$file has changed since its start"; return; done

    # A deleted folder of drop-ins, or a deleted optional environment file, leaves no time to compare.
    for word in ${arguments#*kubelet }; do
        case $sources in *"$word"*) ;; *) echo 'its unit no longer has all of its arguments'; return ;; esac
    done

    if { read -r _ && read -r _; } < /proc/swaps; then
        case "$arguments $settings" in *'--fail-swap-on false'* | *'failSwapOn: false'*) ;; *) echo 'swap is on' ;; esac
    fi 2>/dev/null
}

restart_unless_changed() {
    change=$(print_change)
    if [ -n "$change" ]; then printf 'kept|%s\n' "$change"; else systemctl restart -- kubelet.service; fi
}
