# shellcheck shell=sh disable=SC2154,SC2086
# "etcds DATA_DIRECTORY" prints one line for each etcd process. EtcdProcess.cs reads the output.
# Needs $newline, processes.sh, and the functions mentions, config_of and same_file.

configured() {
    variables='NAME|DATA_DIR|WAL_DIR|CONFIG_FILE|LISTEN_PEER_URLS|LISTEN_CLIENT_URLS|INITIAL_ADVERTISE_PEER_URLS|INITIAL_CLUSTER'
    variables="$variables|QUOTA_BACKEND_BYTES|FORCE_NEW_CLUSTER|ADVERTISE_CLIENT_URLS|INITIAL_CLUSTER_TOKEN"
    variables="$variables|LISTEN_METRICS_URLS|(PEER_)?(CERT|KEY|TRUSTED_CA)_FILE"
    environment=$({ tr '\000\n' '\n ' < "$process/environ"; } 2>/dev/null |
        grep -E "^ETCD_($variables)=" | tr '\n' '\037') || environment=
    file=$(printf '%s\n' "$arguments$environment" | tr '\037' '\n' |
        sed -n -e 's/^--*config-file=//p' -e '/^--*config-file$/{' -e n -e p -e '}' -e 's/^ETCD_CONFIG_FILE=//p' | head -n 1)
    case $file in '') return 0 ;; /*) file=$process/root$file ;; *) file=$process/cwd/$file ;; esac
    config=$(config_of "$file")
}
other_data() {
    links=$(ls -l "$process/fd/" 2>/dev/null) || :
    case $links in *'/member/snap/db (deleted)'*) holds=deleted ;; esac
    folder=$(printf '%s\n' "$links" | sed -n 's,.* -> \(/.*/member\)/snap/db$,\1,p' | head -n 1)
    if [ -n "$folder" ] && [ -d "$process/root$folder" ] && ! same_file "$process/root$folder" "$data/member"; then
        holds=other
        case $folder in *'|'*) ;; *) ! same_file "$process/root$folder" "$folder" || holds=${folder%/member} ;; esac
    fi
}
listeners() {
    sed -n 's/^ *[^ ]* [^ ]*:\([0-9A-F]*\) [^ ]* 0A [^ ]* [^ ]* [^ ]* *[0-9]* *[0-9]* \([0-9]*\) .*/\1:\2/p' \
        /proc/net/tcp /proc/net/tcp6 2>/dev/null || :
}
container_in() (
    set -f
    IFS=/-
    while read -r line; do
        case $line in *"$2"*) ;; *) continue ;; esac
        found=
        for word in ${line#*"$2"}; do
            word=${word%%[!0-9a-f]*}
            [ "${#word}" != 64 ] || found=$word
        done
        [ -z "$found" ] || { echo "$found"; break; }
    done < "$1"
) 2>/dev/null
etcds() {
    data=$1
    for id in $(processes_of "$data" etcd); do
        process=/proc/$id
        { read -r stat < "$process/stat"; } 2>/dev/null || continue
        set -- ${stat##*) }
        [ $# -ge 20 ] && [ "$1" != Z ] || continue
        started=${20}
        arguments=$({ tr '\000\n' '\037 ' < "$process/cmdline"; } 2>/dev/null) || continue
        [ -n "$arguments" ] || continue
        environment= config=
        case $arguments in *-config-file*) configured ;; *) if mentions "$process/environ" ETCD_; then configured; fi ;; esac
        open=$newline$(stat -L -c %F:%i:%d -- "$process/fd/"* 2>/dev/null) || :
        holds=
        if is_workload "$id"; then holds=mounted; elif has_other_view "$id" "$data"; then holds=hidden; fi
        if has_database "$id" "$data"; then holds=yes; else other_data; fi
        ports=
        for socket in $(listeners); do
            case $open in *"${newline}socket:${socket#*:}:"*) ports="$ports ${socket%:*}" ;; esac
        done
        container=$(container_in "$process/cgroup" :) || container=
        if [ -z "$container" ] && [ -e "$process/root/run/.containerenv" ]; then
            container=$(container_in "$process/mountinfo" /overlay-containers/) || container=
        fi
        printf 'etcd|%s|%s|%s|%s|%s|%s\036%s\036%s\n' \
            "$id" "$started" "$container" "$holds" "${ports# }" "$arguments" "$environment" "$config"
        printf 'etcd-place|%s|%s|%s\n' "$id" "$service" "${pod:+$(pod_name)}"
        if [ -z "$service" ] && grep -qsE 'pod[0-9a-f]{32}' "$process/cgroup"; then printf 'etcd-static-pod|%s\n' "$id"; fi
    done
}
