# shellcheck shell=bash
# The nspawn driver: each host is a systemd-nspawn container. It is fast. The hosts share the machine's kernel, so a power cut loses no
# unsynced write, unlike with the uml driver.

# The hosts' disks are in memory, because members on one slow disk would wait for each other. A power cut loses no data here anyway.
nspawn_prepare() {
    install_tools systemd-nspawn:systemd-container mountpoint:util-linux
    mkdir -p "$LAB_MACHINES"
    mountpoint -q "$LAB_MACHINES" || mount -t tmpfs -o mode=0755,size=75% "$LAB_NETNS" "$LAB_MACHINES"
}

nspawn_plug() { plug_veth "$1"; }

# The disk is an overlay on the root file system. The container runtime gets a plain directory, because its own overlay cannot be on another
# overlay.
nspawn_create() { # HOST
    local machine
    machine=$(machine_dir "$1")
    [ ! -d "$machine/disk" ] || return 0
    rm -rf "$machine/disk.partial"
    mkdir -p "$machine/disk.partial"/{root,work}
    cp -a "$machine/seed" "$machine/disk.partial/upper"
    if lab_is_real; then
        mkdir "$machine/disk.partial/containers"
    else
        copy_storage "$ROOTFS/var/lib/containers" "$machine/disk.partial/containers"
    fi
    mv "$machine/disk.partial" "$machine/disk"
}

# Copies podman's storage. All hosts share the image files through hard links, because nothing modifies those files in place.
copy_storage() { # FROM TO
    local part shared=$LAB_MACHINES/images
    [ -d "$shared" ] || { cp -a "$1/storage/overlay" "$shared.partial" && mv "$shared.partial" "$shared"; }
    mkdir -p "$2/storage"
    for part in "$1"/storage/* "$1"/storage/.[!.]*; do
        case ${part##*/} in
            overlay) cp -a --link "$shared" "$2/storage/overlay" ;;
            *) [ ! -e "$part" ] || cp -a "$part" "$2/storage/" ;;
        esac
    done
}

# Runs in the launcher's process, in its own mount namespace. With --keep-unit, nspawn exits with 133 when the host reboots, and the caller
# must start it again.
# On cgroup v2, a cgroup with a process of its own cannot pass controllers to its children. nspawn moves itself to a child of the cgroup
# in which it starts, so the launcher waits in a sibling of that cgroup.
launch_nspawn() { # HOST
    local disk layers status=133 storage=/var/lib/containers unified=1 boot=()
    disk=$(machine_dir "$1")/disk layers=$(cat "$LAB_STATE/rootfs")
    join_cgroup "$1/launcher"
    if lab_is_real; then
        layers=$(cat "$LAB_STATE/kubernetes"):$layers storage=/var/lib/containerd
        join_controllers "$1"
        # Where the machine has its controllers in cgroup v1, a host with cgroup v2 would have none.
        [ -z "$(controller_roots)" ] || unified=0 boot=(SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 systemd.unified_cgroup_hierarchy=0)
    fi
    # nspawn creates locks and mount points for machined, although the host is not registered. A tmpfs makes them disappear with the host.
    mkdir -p /run/systemd/nspawn
    mount -t tmpfs tmpfs /run/systemd/nspawn
    mount -t overlay overlay -o "lowerdir=$layers,upperdir=$disk/upper,workdir=$disk/work" "$disk/root"
    export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=$unified SYSTEMD_NSPAWN_API_VFS_WRITABLE=network
    while [ $status -eq 133 ]; do
        status=0
        end_cgroup "$1/machine" # after a reboot, the old cgroup passes controllers on, and so accepts no process
        (
            join_cgroup "$1/machine"
            exec systemd-nspawn --quiet --boot --directory="$disk/root" --machine="$1" --hostname="$1" \
                --register=no --keep-unit --capability=all --system-call-filter='keyctl add_key request_key bpf' \
                --network-namespace-path="/run/netns/$(host_netns "$1")" --bind="$disk/containers:$storage" \
                --kill-signal=SIGRTMIN+4 --resolv-conf=off --timezone=off --link-journal=no --console=read-only "${boot[@]}"
        ) || status=$?
    done
}

# On SIGTERM, nspawn sends the --kill-signal to the host, whose systemd then powers off.
nspawn_off() { # HOST
    local pid
    pid=$(nspawn_pid "$1")
    [ -z "$pid" ] || kill -TERM "$pid"
}

nspawn_cut() { # HOST
    local pid
    unplug "$1"
    pid=$(nspawn_pid "$1")
    # The only child of nspawn is the host's init process. When it dies, the kernel kills all other processes of the host.
    # shellcheck disable=SC2046  # a list of numbers
    [ -z "$pid" ] || kill -KILL $(cat "/proc/$pid/task/$pid/children") 2>/dev/null || true
}

# Prints the process ID of nspawn itself. Its helpers have higher IDs, and have exited once the host runs.
nspawn_pid() { # HOST
    local pid
    for pid in $(cgroup_pids "$1"); do
        [ "$(readlink "/proc/$pid/exe" 2>/dev/null)" != "$(command -v systemd-nspawn)" ] || { echo "$pid"; return; }
    done
}
