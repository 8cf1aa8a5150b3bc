# shellcheck shell=bash disable=SC2154,SC2034
# The stand-in kubelet's static pods. They behave as those of real kubelets were observed to, and podman runs the containers. The kubelet
# script sources this file, and provides STATE, pod_path, log and the YAML functions.
#
# A running pod has the folder $STATE/pods/NAMESPACE_NAME, which survives a restart of the unit:
#   uid        the pod's uid; a manifest with another uid is another pod, and the old pod is stopped first
#   play.yaml  the manifest, adapted for podman
#   run        the number of restarts
#   processes  one line per container: its process ID and its container ID
#   starting   the pod's uid, while its containers are being started
#   errors     what podman wrote to standard error at the last start

declare -A text=()   # file → its content at the last read
declare -A fault=()  # file → why it is not a valid pod; empty if it is valid
declare -A good=()   # file → its last valid content
declare -A pod=()    # file → the pod that it defines
declare -A uid=()    # file → that pod's uid
declare -A wanted=() # pod → the file that defines it
declare -A due=()    # pod → the time of its next step
declare -A known=()  # pod → set if this kubelet process has had its manifest, so that a worker holds the pod's name
now=0 next_list=0 next_complaint=0
node=${HOSTNAME,,}

# The delays are in milliseconds, and grace is in seconds. The real pace was measured with a real kubelet, minus the time that podman itself
# takes. replace_after is the retry of a pod whose name its predecessor still holds (pkg/kubelet/pod_workers.go, allowPodStart).
set_pace() {
    local KUBELET_PACE=fast
    # shellcheck source=/dev/null
    [ ! -e /etc/default/kubelet-standin ] || . /etc/default/kubelet-standin
    case $KUBELET_PACE in
        real) start_after=500 stop_after=1000 replace_after=11500 list_every=20000 restart_after=10000 grace=30 ;;
        *) start_after=0 stop_after=0 replace_after=0 list_every=1000 restart_after=1000 grace=3 ;;
    esac
}

tell_time() { now=${EPOCHREALTIME/[.,]/} now=${now%???}; }

# One round of the kubelet's loop. It starts no program unless there is something to do.
sync_pods() {
    local name
    tell_time
    set_pace
    read_folder
    for name in "$STATE"/pods/*/uid; do
        [ ! -e "$name" ] || { name=${name%/uid} && keep_or_end "${name##*/}"; }
    done
    for name in "${!wanted[@]}"; do
        [ -e "$STATE/pods/$name/uid" ] || is_backing_off "$name" || ! is_due "$name" "$start_after" || start_pod "$name" 0
    done
}

# Every regular file is a manifest, whatever its extension, unless its name starts with a dot. If two files define the same pod, the last
# one wins. A file that became invalid keeps its pod until the next listing of the folder, which a real kubelet does every 20 s.
read_folder() {
    local file content is_list='' is_loud=''
    [ "$now" -lt "$next_list" ] || is_list=1 next_list=$((now + list_every))
    [ "$now" -lt "$next_complaint" ] || is_loud=1 next_complaint=$((now + 20000))
    [ -z "$is_loud" ] || [ -d "$pod_path" ] ||
        log E file.go:110 "\"Unable to read config path\" err=\"path does not exist, ignoring\" path=\"$pod_path\""
    wanted=()
    for file in "$pod_path"/*; do
        [ -f "$file" ] || continue
        { IFS= read -r -d '' content <"$file"; } 2>/dev/null
        [ "${text[$file]-never read}" = "$content" ] || read_manifest "$file" "$content"
        if [ -n "$is_list" ] && [ -n "${fault[$file]}" ]; then
            [ -z "$is_loud${pod[$file]-}" ] || log E file.go:187 "\"Could not process manifest file\" err=\"${fault[$file]}\" path=\"$file\""
            pod[$file]=''
        fi
        [ -z "${pod[$file]-}" ] || wanted[${pod[$file]}]=$file
    done
}

read_manifest() { # FILE CONTENT
    local settings name namespace
    text[$1]=$2
    fault[$1]=$(fault_of "$1" "$2")
    if [ -n "${fault[$1]}" ]; then
        log E file_linux.go:62 "\"Unable to process watch event\" err=\"can't process config file \\\"$1\\\": ${fault[$1]}\""
        return
    fi
    settings=$(flatten_yaml /dev/stdin <<<"$2")
    name=$(setting metadata.name) namespace=$(setting metadata.namespace)
    good[$1]=$2
    pod[$1]=${namespace:-default}_$name
    # The uid depends on the file's path and on the object, so a comment does not change it.
    uid[$1]=$({ echo "$node $1"; sed -e '/^ *#/d' -e '/^ *$/d' <<<"$2"; } | md5sum | cut -c1-32)
}

RFC_1123="a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"

# Prints the kubelet's error for an invalid manifest, and nothing for a valid one.
fault_of() { # FILE CONTENT
    local settings errors name
    # podman parses YAML with the same Go package as the kubelet. Removing a pod that does not exist makes podman parse the file.
    # shellcheck disable=SC2001  # the pattern matches one line of many
    errors=$(sed 's/^  name: .*/  name: read-only/' <<<"$2" | podman kube down - 2>&1 >/dev/null | grep -o 'yaml: .*' | head -n 1)
    settings=$(flatten_yaml /dev/stdin <<<"$2")
    for name in kind apiVersion; do
        [ -n "$errors" ] || [ -n "$(setting $name)" ] || errors="Object '${name/k/K}' is missing in '$(head -n 1 <<<"${2:-null}")'"
    done
    [ -n "$errors" ] || [ "$(setting apiVersion) $(setting kind)" = 'v1 Pod' ] ||
        errors="no kind \\\"$(setting kind)\\\" is registered for version \\\"$(setting apiVersion)\\\" in scheme \\\"pkg/api/legacyscheme/scheme.go:30\\\""
    [ -z "$errors" ] || { echo "$1: couldn't parse as pod($errors), please check config file"; return; }
    name=$(setting metadata.name)
    [ -n "$name" ] || { echo "invalid pod: name is needed for the pod"; return; }
    is_name "$name-$node" || { echo "invalid pod: metadata.name: Invalid value: \\\"$name-$node\\\": $RFC_1123"; return; }
    grep -Eq '^ *(- )?image: *[^ ]' <<<"$2" || echo 'invalid pod: spec.containers: Required value'
}

is_name() { [[ ${#1} -le 253 && $1 =~ ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$ ]]; }

# is_due POD DELAY: succeeds once the delay has passed since the first call.
is_due() {
    due[$1]=${due[$1]:-$((now + $2))}
    [ "$now" -ge "${due[$1]}" ] || return 1
    due[$1]=''
}

keep_or_end() { # POD
    local file=${wanted[$1]-} runs
    read -r runs <"$STATE/pods/$1/uid"
    if [ -n "$file" ] && [ "${uid[$file]}" = "$runs" ]; then
        due[$1]='' known[$1]=1
        restart_ended "$1"
    elif is_due "$1" "$stop_after"; then
        end_pod "$1"
        tell_time
        ended[$runs]=${ended[$runs]:-$now} restart_at[$runs]=''
        [ -z "$file" ] || [ -z "${known[$1]-}" ] || due[$1]=$((now + replace_after))
        known[$1]=''
    fi
}

# Restarts a pod whose container has exited, with a new container.
restart_ended() { # POD
    local restarts id=${uid[${wanted[$1]}]}
    ! all_run "$STATE/pods/$1" || return 0
    ended[$id]=${ended[$id]:-$now}
    ! is_backing_off "$1" || return 0
    read -r restarts <"$STATE/pods/$1/run"
    start_pod "$1" $((restarts + 1))
}

# The crash back-off: a pod that exited restarts at once, then after 10 s, 20 s, … 5 min. As in the real kubelet, the back-off belongs to
# the pod's uid, so moving the manifest out and in counts as a crash. It is reset after 10 min without a restart, and when the kubelet
# restarts. $STATE/back-off/UID holds the number of restarts and the time of the last one, so that a test can inject a high number.
declare -A ended=()      # uid → when its container exited
declare -A restart_at=() # uid → when its back-off is over
declare -A crashes=()    # uid → the restarts that count for this back-off
rm -rf "$STATE/back-off"
mkdir -p "$STATE/back-off"

is_backing_off() { # POD
    local id=${uid[${wanted[$1]}]} count=0 last=0 seconds duration
    [ -n "${ended[$id]-}" ] || return 1
    if [ -z "${restart_at[$id]-}" ]; then
        [ ! -s "$STATE/back-off/$id" ] || read -r count last <"$STATE/back-off/$id"
        [ $((ended[$id] - last)) -le $((60 * restart_after)) ] || count=0
        seconds=$((count == 0 ? 0 : count > 5 ? 300 : 10 << (count - 1)))
        duration=$((seconds / 60))m$((seconds % 60))s
        crashes[$id]=$count restart_at[$id]=$((ended[$id] + seconds * restart_after / 10))
        [ "$now" -ge "${restart_at[$id]}" ] ||
            log_start_error "$1" CrashLoopBackOff "back-off ${duration#0m} restarting failed container=${1#*_} pod=${1#*_}-${node}_${1%%_*}($id)"
    fi
    [ "$now" -lt "${restart_at[$id]}" ]
}

# pkg/kubelet/pod_workers.go has logged with fields since 1.21.
log_start_error() { # POD REASON MESSAGE
    local name=${1#*_} namespace=${1%%_*} id=${uid[${wanted[$1]}]} error
    error="failed to \"StartContainer\" for \"$name\" with $2: \"$3\""
    if [ "$MINOR" -lt 21 ]; then
        log E pod_workers.go:191 "Error syncing pod $id (\"$name-${node}_$namespace($id)\"), skipping: $error"
    else
        log E pod_workers.go:1301 "\"Error syncing pod, skipping\" err=\"${error//\"/\\\"}\" pod=\"$namespace/$name-$node\" podUID=\"$id\""
    fi
}

count_restart() { # UID
    [ -z "${ended[$1]-}" ] || echo "$((crashes[$1] + 1)) $now" >"$STATE/back-off/$1"
    ended[$1]='' restart_at[$1]=''
}

all_run() { # FOLDER
    local process
    [ -s "$1/processes" ] || return 1
    while read -r process _; do
        [ -d "/proc/$process" ] || return 1
    done <"$1/processes"
}

# A pod's processes run in their own scope, so that a restart of the kubelet leaves them running.
in_scope() { systemd-run --quiet --scope --slice=kubepods.slice "$@"; }

start_pod() { # POD RESTARTS
    local folder=$STATE/pods/$1 file=${wanted[$1]}
    [ "$2" != 0 ] || log I kubelet.go:2446 "\"SyncLoop ADD\" source=\"file\" pods=[\"${1%%_*}/${1#*_}-$node\"]"
    mkdir -p "$folder" "/var/lib/kubelet/pods/${uid[$file]}"
    known[$1]=1
    count_restart "${uid[$file]}"
    if [ -e "$folder/starting" ] && [ "$(<"$folder/starting")" = "${uid[$file]}" ]; then
        # The kubelet was restarted during this start. A real kubelet keeps the containers that it finds, so only wait for podman.
        flock "$folder/starting" true
    else
        start_containers "$1"
    fi
    echo "$2" >"$folder/run"
    note_containers "$1" "$2"
    echo "${uid[$file]}" >"$folder/uid"
    rm "$folder/starting"
}

start_containers() { # POD
    local folder=$STATE/pods/$1 file=${wanted[$1]} reason=RunContainerError
    keep_logs "$1"
    # podman would restart a container at once and forever, so restarts are left to this script. podman passes a probe's URL to a shell, so
    # each & in the URL is escaped.
    sed -e '/^  restartPolicy:/d' -e 's/^spec:$/&\n  restartPolicy: Never/' -e '/^ *path: .*[?]/s/&/\\&/g' <<<"${good[$file]}" >"$folder/play.yaml"
    echo "${uid[$file]}" >"$folder/starting"
    awk '$1 == "image:" { print $2 }' "$folder/play.yaml" | xargs -r -n 1 /usr/lib/etcdha-lab/images-of-runtime pull >/dev/null ||
        reason=ErrImagePull
    in_scope flock --close "$folder/starting" podman kube play --replace "$folder/play.yaml" >/dev/null 2>"$folder/errors" ||
        log_start_error "$1" "$reason" "$(tail -n 1 "$folder/errors")"
}

end_pod() { # POD
    local process id
    # Send the signal directly, because podman is slow to do so. A container that has exited has process ID 0, and kill would send the
    # signal to this script's process group.
    while read -r process _; do [ "$process" = 0 ] || kill -TERM "$process" 2>/dev/null; done <"$STATE/pods/$1/processes"
    log I kubelet.go:2462 "\"SyncLoop REMOVE\" source=\"file\" pods=[\"${1%%_*}/${1#*_}-$node\"]"
    # A real runtime finishes a removal although the kubelet is restarted. The lock makes the next kubelet wait for that.
    in_scope flock --close "$STATE/pods/$1/uid" podman pod rm --force --time "$grace" "${1#*_}" >/dev/null 2>&1
    read -r id <"$STATE/pods/$1/uid"
    rm -rf "${STATE:?}/pods/$1" "/var/lib/kubelet/pods/${id:?}" /var/log/pods/"${1%%_*}_${1#*_}-${node}"_*
    forget_logs
}

# podman deletes the log of a container that it replaces. A real kubelet keeps the log of the previous run, so copy that log.
keep_logs() { # POD
    local log_file
    for log_file in /var/log/pods/"${1%%_*}_${1#*_}-${node}"_*/*/*.log; do
        if [ -L "$log_file" ]; then cp --remove-destination "$(readlink -f "$log_file")" "$log_file" 2>/dev/null; else rm -f "$log_file"; fi
    done
}

forget_logs() {
    find -L /var/log/containers /var/log/pods -type l -delete 2>/dev/null
    find /var/log/pods -mindepth 1 -type d -empty -delete 2>/dev/null
}

# Records the containers' processes, and links their logs from the paths that a real kubelet uses.
note_containers() { # POD RESTARTS
    local folder=$STATE/pods/$1 logs id name process log_file
    logs=/var/log/pods/${1%%_*}_${1#*_}-${node}_${uid[${wanted[$1]}]}
    mkdir -p /var/log/containers
    for id in $(podman ps --all --quiet --no-trunc --filter "pod=${1#*_}"); do
        read -r name process log_file < <(podman inspect --format '{{.Name}} {{.State.Pid}} {{.HostConfig.LogConfig.Path}}' "$id")
        [[ $name != *-infra ]] || continue
        podman update --health-on-failure=kill "$id" >/dev/null 2>&1
        echo "$process $id"
        name=${name#"${1#*_}-"}
        mkdir -p "$logs/$name"
        ln -sf "$log_file" "$logs/$name/$2.log"
        ln -sf "$logs/$name/$2.log" "/var/log/containers/${1#*_}-${node}_${1%%_*}_$name-$id.log"
    done >"$folder/processes"
    forget_logs
}
