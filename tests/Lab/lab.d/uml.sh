# shellcheck shell=bash
# The uml driver: each host runs User-Mode Linux, with its own kernel and disk. It is slower, and a power cut loses unsynced writes.

UML_MEMORY=${ETCDHA_LAB_UML_MEMORY:-768M}

# Two more layers: the kernel from the hosts' Debian suite, and a disk image of the root file system.
uml_kernel_dir() { echo "$LAB_HOME/umlkernel-$(hash_of lab.d/uml.sh "$LAB_SUITE")"; }
uml_disk_dir() { echo "$LAB_HOME/umldisk-$(hash_of lab.d/uml.sh "$(basename "$ROOTFS")")"; }

uml_prepare() {
    local kernel disk
    [ -c /dev/net/tun ] || die "the driver uml needs /dev/net/tun, which this machine lacks"
    install_tools mke2fs:e2fsprogs
    [ ! -e "$LAB_STATE/uml" ] || return 0
    kernel=$(uml_kernel_dir) disk=$(uml_disk_dir)
    if [ ! -d "$kernel" ] || [ ! -d "$disk" ]; then
        need_debian
        export MIRROR KEYRING LAB_HOME ROOTFS
        ensure_layer umlkernel "$kernel"
        ensure_layer umldisk "$disk"
    fi
    touch "$kernel" "$disk"
    echo "$kernel $disk" >"$LAB_STATE/uml"
}

build_umlkernel() {
    fetch_packages "$LAB_SUITE" "$1/fetch" user-mode-linux
    cp "$1/fetch/all/usr/bin/linux.uml" "$1/linux"
    mkdir "$1/modules"
    cp -a "$1"/fetch/all/usr/lib/uml/modules/* "$1/modules/"
    rm -rf "$1/fetch"
}

build_umldisk() {
    local tree=$1/tree
    mkdir "$1"
    cp -a "$ROOTFS" "$tree"
    mkdir -p "$tree/lib/modules"
    cp -a "$(uml_kernel_dir)"/modules/* "$tree/lib/modules/"
    chroot "$tree" depmod -a "$(ls "$(uml_kernel_dir)/modules")"
    truncate -s 4G "$1/base.ext4"
    mke2fs -q -t ext4 -m 0 -L root -E lazy_itable_init=0,lazy_journal_init=0 -d "$tree" "$1/base.ext4"
    rm -rf "$tree"
}

uml_plug() { # HOST
    unplug "$1"
    ip -n "$LAB_NETNS" tuntap add dev "$(cable "$1")" mode tap
    # UML drops oversized frames, so large uploads would hang without this limit.
    ip -n "$LAB_NETNS" link set "$(cable "$1")" gso_max_size 1500 gso_max_segs 1
    ip -n "$LAB_NETNS" link set "$(cable "$1")" master br0 up
}

# The seed becomes a second disk, which the host unpacks onto its first disk at the first boot.
uml_create() { # HOST
    [ -e "$(machine_dir "$1")/seed.tar" ] || tar -C "$(machine_dir "$1")/seed" -cf "$(machine_dir "$1")/seed.tar" .
}

# Runs in the launcher's process, in its own mount namespace, and becomes the host's kernel. It uses a chroot, because the kernel program
# needs the libc of its own suite. After a power cut, the copy-on-write file holds the state of the disk.
launch_uml() { # HOST
    local machine=/mnt/machines/$LAB_NETNS/$1 root kernel disk
    root=$(cat "$LAB_STATE/rootfs")
    read -r kernel disk <"$LAB_STATE/uml"
    join_cgroup "$1"
    mount --bind "$LAB_HOME" "$root/mnt"
    mount --rbind /dev "$root/dev"
    mount -t proc proc "$root/proc"
    exec nsenter --net="/run/netns/$LAB_NETNS" chroot "$root" env -i HOME="$machine" TMPDIR=/dev/shm PATH=/usr/bin \
        UML_KERNEL="/mnt/$(basename "$kernel")/linux" /usr/lib/etcdha-lab/uml-power mem="$UML_MEMORY" umid="$1" uml_dir="$machine/" \
        ubd0="$machine/disk.cow,/mnt/$(basename "$disk")/base.ext4" ubd1r="$machine/seed.tar" root=/dev/ubda rw \
        "vec0:transport=tap,ifname=$(cable "$1"),depth=128,mac=$(host_mac "$1")" \
        con0=null,fd:1 con=null ssl=null systemd.hostname="$1" systemd.show_status=false quiet
}

uml_off() { LAB_USER=ubuntu ssh_to "$1" sudo -n systemctl poweroff </dev/null >/dev/null 2>&1 || true; }

# Kills all processes at once, so the data that the host's kernel has not written to the disk is lost.
uml_cut() { end_cgroup "$1"; }
