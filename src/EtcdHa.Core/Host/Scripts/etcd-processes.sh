# shellcheck shell=sh disable=SC2154
# "etcds DATA_DIRECTORY" prints one line for each etcd process. EtcdProcess.cs reads the output.
# Needs $newline and the functions uid, config_of and same_file.

configured() {
    variables='NAME|DATA_DIR|WAL_DIR|CONFIG_FILE|LISTEN_PEER_URLS|LISTEN_CLIENT_URLS|INITIAL_ADVERTISE_PEER_URLS|INITIAL_CLUSTER'
    variables="$variables|QUOTA_BACKEND_BYTES|FORCE_NEW_CLUSTER|ADVERTISE_CLIENT_URLS|INITIAL_CLUSTER_TOKEN"
    variables="$variables|(PEER_)?(CERT|KEY|TRUSTED_CA)_FILE"
    environment=$({ tr '\000\n' '\n ' < "$process/environ"; } 2>/dev/null |
        grep -E "^ETCD_($variables)=" | tr '\n' '\037') || environment=
    file=$(printf '%s\n' "$arguments$environment" | tr '\037' '\n' |
        sed -n -e 's/^--*config-file=//p' -e '/^--*config-file$/{' -e n -e p -e '}' -e 's/^ETCD_CONFIG_FILE=//p' | head -n 1)
    case $file in '') return 0 ;; /*) file=$process/root$file ;; *) file=$process/cwd/$file ;; esac
    config=$(config_of "$file")
}
other_data() {
    folder=$(ls -l "$process/fd/" 2>/dev/null | sed -n 's,.* -> \(/.*/member\)/snap/db$,\1,p' | head -n 1)
    if [ -n "$folder" ] && [ -d "$process/root$folder" ] && ! same_file "$process/root$folder" "$data/member"; then
        holds=other
    fi
}
surroundings() {
    db_inode=$(stat -L -c %i:%d -- "$1/member/snap/db" 2>/dev/null) || db_inode=none
    owner=$(stat -L -c %u -- "$1" 2>/dev/null) || owner=0
    sockets=$(sed -n 's/^ *[^ ]* [^ ]*:\([0-9A-F]*\) [^ ]* 0A [^ ]* [^ ]* [^ ]* *[0-9]* *[0-9]* \([0-9]*\) .*/\1:\2/p' \
        /proc/net/tcp /proc/net/tcp6 2>/dev/null) || :
}
etcds() {
    data=$1 db_inode=
    for process in /proc/[0-9]*; do
        { read -r comm < "$process/comm"; } 2>/dev/null || continue
        [ "$comm" = etcd ] || continue
        [ -n "$db_inode" ] || surroundings "$data"
        case $(uid "${process#/proc/}") in 0 | "$owner") ;; *) continue ;; esac
        { read -r stat < "$process/stat"; } 2>/dev/null || continue
        set -- ${stat##*) }
        [ $# -ge 20 ] && [ "$1" != Z ] || continue
        started=${20}
        arguments=$({ tr '\000\n' '\037 ' < "$process/cmdline"; } 2>/dev/null) || continue
        [ -n "$arguments" ] || continue
        environment= config=
        if grep -qE 'ETCD_|-config-file' "$process/environ" "$process/cmdline" 2>/dev/null; then configured; fi
        open=$newline$(stat -L -c %F:%i:%d -- "$process/fd/"* 2>/dev/null) || :
        case $open$newline in *":$db_inode$newline"*) holds=yes ;; *) holds=; other_data ;; esac
        ports=
        for socket in $sockets; do
            case $open in *"${newline}socket:${socket#*:}:"*) ports="$ports ${socket%:*}" ;; esac
        done
        container=$(sed -n '/[-/][0-9a-f]\{64\}/{s/.*[-/]\([0-9a-f]\{64\}\).*/\1/p;q;}' "$process/cgroup" 2>/dev/null) || container=
        [ -n "$container" ] ||
            container=$(sed -n '/\/overlay-containers\/[0-9a-f]\{64\}\//{s/.*\/overlay-containers\/\([0-9a-f]*\).*/\1/p;q;}' \
                "$process/mountinfo" 2>/dev/null) || container=
        printf 'etcd|%s|%s|%s|%s|%s|%s\036%s\036%s\n' \
            "${process#/proc/}" "$started" "$container" "$holds" "${ports# }" "$arguments" "$environment" "$config"
    done
}
