# shellcheck shell=bash
# The names, paths, messages and locks that all parts of the lab use.
# shellcheck disable=SC2034  # the other parts use them

LAB_NETNS=${ETCDHA_LAB_NETNS:-etcdha}                      # the lab's name; another name starts a second lab
LAB_HOME=${ETCDHA_LAB_HOME:-/var/cache/etcdha-lab}         # the cache: root file systems, and the hosts' disks
# The keys and settings that tests read. `down` deletes them.
LAB_STATE=${ETCDHA_LAB_STATE:-/run/etcdha-lab${ETCDHA_LAB_NETNS:+-$ETCDHA_LAB_NETNS}}
LAB_MACHINES=$LAB_HOME/machines/$LAB_NETNS
LAB_SUITE=trixie                                           # the hosts' Debian; its podman 5.4 supports named probe ports
LAB_MAX_HOSTS=9

# Progress goes to standard error, so that it does not mix with the output of `lab env` and `lab exec`.
say() { printf 'lab %4ds  %s\n' "$SECONDS" "$*" >&2; }
die() { printf 'lab: %s\n' "$*" >&2; exit 1; }

need_root() {
    [ "$(id -u)" -eq 0 ] || die "needs root (namespaces, mounts, cgroups); run it as root"
}

# Only one command changes a lab at a time, and only one lab builds at a time. Child processes close the descriptors 8 and 9, because an
# orphan of a killed `lab up` would otherwise hold the lock and block `lab down`.
take_lock() {
    mkdir -p "$LAB_HOME"
    exec 9>"$LAB_HOME/lock-$LAB_NETNS"
    flock -n 9 && return
    say "waiting for another lab command to end"
    flock -w 300 9 || die "another lab command has run for 300 s; end it and try again"
}

with_build_lock() {
    local status=0
    exec 8>"$LAB_HOME/lock"
    flock -n 8 || { say "waiting for another lab's build" && flock -w 600 8; } || die "another lab's build has run for 600 s"
    "$@" || status=$?
    exec 8>&-
    return $status
}

# try_for SECONDS COMMAND…: repeats the command until it succeeds. Fails at the timeout.
try_for() {
    local end=$((SECONDS + $1))
    shift
    until "$@"; do
        [ $SECONDS -lt $end ] || return 1
        sleep 0.1
    done
}

# hash_of PATH [WORD…]: prints a cache key from the content of the files below PATH, and from the words.
hash_of() {
    { cd "$LAB_DIR" && find "$1" -type f -print0 | sort -z | xargs -0 sha256sum; printf '%s\n' "$@"; } | sha256sum | cut -c1-16
}
