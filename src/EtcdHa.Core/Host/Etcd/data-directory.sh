# shellcheck shell=sh disable=SC2154,SC2086
# "data_directory DATA_DIRECTORY WAL_DIRECTORY" describes a member's data. DataDirectoryState.cs reads the output.
# Needs $head_length, $manifest, $stopped_manifest, $newline, and the functions of text-functions.sh and missing-mounts.sh.

# Prints $error with the path's file system. A missing file is no failure, and etcd deletes old log files at any time.
report_failure() { # PATH
    if means_absent "$error"; then return 0; fi
    error=${error%%"$newline"*} real=$(real_path "$1") file_system='||' longest=0
    while read -r device point type _; do
        unescape
        case $real/ in "${point%/}"/*) [ ${#point} -lt $longest ] || file_system="$device|$point|$type" longest=${#point} ;; esac
    done < /proc/self/mounts
    printf 'data-error|%s|%s|%s\n' "${error##*: }" "$file_system" "$1"
}
# "test" also fails after an I/O error.
has() { # TEST PATH
    if test "$1" "$2"; then return 0; fi
    [ -e "$2" ] || can_open "$2" || report_failure "$2"
    return 1
}
data_directory() {
    missing_mounts "$1" "$2"
    if ! has -d "$1"; then echo 'data|absent'; return 0; fi
    if ! has -d "$1/member"; then echo 'data|empty'; return 0; fi
    database=$1/member/snap/db restored=$1/restore/started log=$2
    if has -f "$database"; then can_open "$database" || report_failure "$database"; fi

    # Three files are read, because a power failure can leave the newest one empty.
    set -- "$log"/*.wal
    while [ $# -gt 3 ]; do shift; done
    newest=
    for wal; do
        has -f "$wal" || continue
        newest=$wal
        if bytes=$(od -An -v -tx1 -N "$head_length" -- "$wal" 2>&1); then
            printf %s 'wal|' $bytes "$newline"
        else
            error=$bytes
            report_failure "$wal"
        fi
    done
    # A pattern also matches nothing if the directory cannot be listed.
    if [ -z "$newest" ] && [ -d "$log" ]; then error=$(ls -- "$log" 2>&1 >/dev/null) || report_failure "$log"; fi

    set --
    [ ! -f "$database" ] || set -- "$database"
    [ -z "$newest" ] || set -- "$@" "$newest"
    [ $# = 0 ] || stat -L -c 'data-file|%s|%Y|%n' -- "$@" || :
    echo 'data|member'
    [ ! -e "$manifest" ] && [ ! -e "$stopped_manifest" ] && [ -f "$database" ] || return 0
    [ ! -e "$restored" ] || return 0
    tr '\000' '\n' < "$database" | grep -ao '{"id":[0-9]*,"peerURLs":\[[^]]*\]' | sort -u | sed -n '1,256s/^/listed|/p'
}
