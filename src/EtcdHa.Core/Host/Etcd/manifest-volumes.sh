# shellcheck shell=sh disable=SC2086
# "volumes DATA_DIRECTORY MANIFEST STOPPED_MANIFEST" describes each host path that the manifest could use for etcd's data or configuration.
# Needs the functions same_file, is_absent and config_of. ManifestVolumes.cs reads the output.

describe() {
    if same_file "$1" "$data"; then printf 'volume-same|%s\n' "$1"
    elif [ -d "$1" ]; then
        for wal in "$1"/member/wal/*.wal; do ! is_absent "$wal" || printf 'volume-empty|%s\n' "$1"; done
    elif [ -f "$1" ]; then printf 'volume-config|%s|%s\n' "$1" "$(config_of "$1")"
    fi
}
words_of() (
    set -f
    separators=$(printf ' \t\r\042\047\134:=,;[]{}()#&|<>*?$')
    left=2000
    while { IFS= read -r line || [ -n "$line" ]; } && [ $((left -= 1)) -gt 0 ]; do
        IFS=$separators
        printf '%s\n' $line
    done < "$1"
)
volumes() {
    data=$1 manifest=$2 roots= subpaths= paths= previous=
    [ -f "$manifest" ] || manifest=$3
    [ -f "$manifest" ] || return 0
    for word in $(words_of "$manifest"); do
        case $word in - | value) continue ;; esac
        case $previous:$word in
            path:/*) roots="$roots $word" ;;
            subPath:*) subpaths="$subpaths /$word" ;;
            *-data-dir:* | *-config-file:* | ETCD_DATA_DIR:* | ETCD_CONFIG_FILE:*) paths="$paths /${word#/}" ;;
        esac
        previous=$word
    done
    for root in $roots; do for subpath in '' $subpaths; do for rest in $paths; do
        describe "$root$subpath"
        while [ -n "$rest" ]; do
            describe "$root$subpath$rest"
            rest=${rest#/}
            rest=${rest#"${rest%%/*}"}
        done
    done; done; done
}
