# shellcheck shell=sh disable=SC2154
# "missing_mounts DATA_DIRECTORY WAL_DIRECTORY" prints the configured mounts for these directories that are not mounted.
# Needs the function value_after. MissingMount.cs reads the output.

real_path() { (cd -P -- "$1" && pwd -P) 2>/dev/null || readlink -m -- "$1" 2>/dev/null || printf '%s\n' "$1"; }
unescape() { case $point in *\\*) point=$(printf '%b' "$point") ;; esac; }
check_mount() {
    point=${1%/}
    unescape
    case $point in /?*) ;; *) return 0 ;; esac
    case $places in *"|$point/"*) ;; *) return 0 ;; esac
    [ "$3" = boot ] || [ -z "$has_log" ] || return 0
    mount_point=$(real_path "$point")
    while read -r _ _ _ _ point _; do
        unescape
        [ "$point" != "$mount_point" ] || return 0
    done < /proc/self/mountinfo
    printf 'not-mounted|%s|%s\n' "$mount_point" "$2"
}
missing_mounts() {
    places="|$1/|$2/|$(real_path "$2")/" has_log=
    for wal in "$2"/*.wal; do [ ! -e "$wal" ] || has_log=yes; done
    if [ -r /etc/fstab ]; then
        while read -r device target _ options _ || [ -n "$target" ]; do
            case $device in '#'*) continue ;; esac
            case ,$options, in *,noauto,*) when=manual ;; *) when=boot ;; esac
            check_mount "$target" /etc/fstab "$when"
        done < /etc/fstab
    fi
    for unit in /etc/systemd/system/*.mount /run/systemd/system/*.mount /usr/lib/systemd/system/*.mount; do
        name=${unit##*/} when=manual
        # systemd requires that a mount unit is named after its mount point.
        case $places in *"|/${name%%[!A-Za-z0-9]*}"*) value_after "$unit" Where= ;; *) continue ;; esac
        for link in /etc/systemd/system/*.wants/"$name" /etc/systemd/system/*.requires/"$name"; do
            [ ! -L "$link" ] || when=boot
        done
        check_mount "$value" "$unit" "$when"
    done
}
