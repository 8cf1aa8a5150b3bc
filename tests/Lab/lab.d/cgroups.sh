# shellcheck shell=bash
# Every process of the lab starts in a cgroup. The cgroup outlives the process that created it, so `down` finds exactly the lab's processes
# even after `up` was killed.

# The hierarchies that can hold the lab's cgroup: the unified hierarchy, and the named systemd hierarchy of cgroup v1 if it exists.
cgroup_roots() {
    awk '$3 == "cgroup2" || ($3 == "cgroup" && $4 ~ /name=systemd/) { print $2 }' /proc/mounts
}

# The v1 hierarchies with controllers, which a real kubelet needs. A machine with only cgroup v2 has none.
controller_roots() {
    awk '$3 == "cgroup" && $4 !~ /name=/ { print $2 }' /proc/mounts
}

cgroup_name() { echo "etcdha-lab-$LAB_NETNS${1:+/$1}"; }

# join_cgroup NAME: moves the current process into the cgroup.
join_cgroup() {
    local root
    for root in $(cgroup_roots); do
        mkdir -p "$root/$(cgroup_name "$1")"
        echo $BASHPID >"$root/$(cgroup_name "$1")/cgroup.procs"
    done
}

# join_controllers HOST: moves the current process into the host's cgroup of every controller, so that each kubelet has its own kubepods.
join_controllers() {
    local root dir controller
    for root in $(controller_roots); do
        for dir in "$root/$(cgroup_name)" "$root/$(cgroup_name "$1")"; do
            mkdir -p "$dir"
            [ ! -e "$dir/cpuset.cpus" ] || cp "$root"/cpuset.{cpus,mems} "$dir/"
        done
        # By default, the whole lab would get the CPU share of one process.
        [ ! -e "$dir/cpu.shares" ] || echo 6144 >"$dir/../cpu.shares"
        echo $BASHPID >"$dir/cgroup.procs"
    done
    [ -z "$(controller_roots)" ] || return 0
    root=$(cgroup_roots)
    for controller in $(<"$root/cgroup.subtree_control"); do
        for dir in "$root/$(cgroup_name)" "$root/$(cgroup_name "$1")"; do
            echo "+$controller" >"$dir/cgroup.subtree_control"
        done
    done
}

# limit_cpu HOST MICROSECONDS: limits the host's processor time in each period of 100 ms. "max" removes the limit.
limit_cpu() {
    local root dir pid
    root=$(awk '$3 == "cgroup" && $4 ~ /(^|,)cpu(,|$)/ { print $2 }' /proc/mounts)
    if [ -z "$root" ]; then
        root=$(cgroup_roots)
        echo +cpu >"$root/$(cgroup_name)/cgroup.subtree_control" || die "the cpu controller is not enabled in $root"
        echo "$2 100000" >"$root/$(cgroup_name "$1")/cpu.max"
        return
    fi
    dir=$root/$(cgroup_name "$1")
    mkdir -p "$dir"
    echo "${2/max/-1}" >"$dir/cpu.cfs_quota_us"
    # A host with the stand-in kubelet has not joined the controllers. The second pass finds the processes that started during the first.
    lab_is_real || for _ in 1 2; do
        for pid in $(cgroup_pids "$1"); do echo "$pid" 2>/dev/null >"$dir/cgroup.procs" || true; done
    done
}

# cgroup_pids [NAME]: prints the processes in the cgroup and its children, from all hierarchies.
cgroup_pids() {
    local root
    for root in $(cgroup_roots); do
        [ ! -d "$root/$(cgroup_name "${1:-}")" ] ||
            find "$root/$(cgroup_name "${1:-}")" -name cgroup.procs -exec cat {} + 2>/dev/null
    done | sort -un | grep -v '^0$' || true
}

cgroup_is_empty() { [ -z "$(cgroup_pids "${1:-}")" ]; }

# end_cgroup [NAME]: kills the remaining processes of the cgroup, and removes its directories.
end_cgroup() {
    local pids root dir
    for _ in {1..50}; do
        pids=$(cgroup_pids "${1:-}")
        [ -n "$pids" ] || break
        # shellcheck disable=SC2086  # a list of numbers
        kill -KILL $pids 2>/dev/null || true
        sleep 0.1
    done
    for root in $(cgroup_roots) $(controller_roots); do
        dir=$root/$(cgroup_name "${1:-}")
        [ ! -d "$dir" ] || try_for 5 remove_cgroup_dirs "$dir" || say "left behind: $dir"
    done
}

remove_cgroup_dirs() {
    find "$1" -depth -type d -exec rmdir {} + 2>/dev/null || true
    [ ! -d "$1" ]
}

# in_build_box STAGE TARGET: runs a build stage in the lab's cgroup. Its mounts and processes disappear when it exits.
in_build_box() {
    (
        join_cgroup build
        exec 8>&- 9>&- </dev/null
        exec unshare --mount --propagation slave --pid --fork --kill-child --mount-proc \
            bash "$LAB_DIR/lab" __build "$1" "$2"
    ) || die "making $1 failed; see the lines above"
}
