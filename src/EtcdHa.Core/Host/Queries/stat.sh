# shellcheck shell=sh disable=SC2154,SC2046,SC2088
# "stat_paths PATH..." prints the kind, owner, mode, time and checksum of each path. StatScript.cs reads the output.
# Needs $home and $newline.

stat_paths() {
    kinds= stats= sums= left=$#
    while [ "$left" -gt 0 ]; do
        case $1 in '~') p=$home ;; '~/'*) p=$home/${1#'~/'} ;; *) p=$1 ;; esac
        shift; left=$((left - 1))
        if [ -d "$p" ]; then kinds="$kinds directory"; set -- "$@" "$p/."
        elif [ -f "$p" ] && [ ! -L "$p" ]; then kinds="$kinds file"; set -- "$@" "$p"
        elif [ -e "$p" ] || [ -L "$p" ]; then kinds="$kinds other"; set -- "$@" "$p"
        else kinds="$kinds absent"; fi
    done
    [ $# -eq 0 ] || stats=$(stat -c '%U:%G:%u:%g|%a|%Y' -- "$@")$newline
    for kind in $kinds; do
        [ "$kind" != absent ] || continue
        p=$1; shift
        [ "$kind" != file ] || set -- "$@" "$p"
    done
    files=$#
    if [ "$files" -gt 0 ]; then
        sums=$(sha256sum -- "$@")
        set -- $(printf '%s\n' "$sums" | while read -r sum _; do printf '%s\n' "${sum#\\}"; done)
    fi
    [ $# -eq "$files" ] || exit 74
    for kind in $kinds; do
        case $kind in
            absent) echo 'path|absent||||'; continue ;;
            file) sum=$1; shift ;;
            *) sum= ;;
        esac
        printf 'path|%s|%s|%s\n' "$kind" "${stats%%"$newline"*}" "$sum"
        stats=${stats#*"$newline"}
    done
}
