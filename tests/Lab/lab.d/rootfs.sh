# shellcheck shell=bash
# The hosts' root file system, in cached layers: Debian (base), the etcd images, and both together with the files of host/.

BASE_MASKED='etcd.service podman.service podman.socket podman-restart.service podman-auto-update.service
    podman-auto-update.timer podman-clean-transient.service apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer
    e2scrub_all.timer fstrim.timer console-getty.service getty@.service getty.target serial-getty@.service
    dev-hugepages.mount sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount systemd-binfmt.service
    e2scrub_reap.service systemd-pstore.service systemd-networkd-wait-online.service nftables.service ssh.socket sshd-keygen.service systemd-firstboot.service'

# No lab host needs these generators, and they cost about a third of every daemon-reload.
MASKED_GENERATORS='podman-system systemd-debug systemd-getty systemd-gpt-auto systemd-hibernate-resume systemd-rc-local
    systemd-ssh systemd-system-update systemd-sysv systemd-tpm2'

rootfs_dir() {
    echo "$LAB_HOME/rootfs-$(hash_of lab.d/rootfs.sh "$(hash_of host)" "$(base_dir)" "$(images_dir)")"
}

# Sets ROOTFS, and builds the missing layers. A layer gets its final name only when it is complete.
ensure_rootfs() {
    local base images
    base=$(base_dir) images=$(images_dir) ROOTFS=$(rootfs_dir)
    if [ ! -d "$ROOTFS" ]; then
        install_tools mmdebstrap:mmdebstrap
        need_debian
        export MIRROR KEYRING LAB_HOME
        ensure_layer base "$base"
        ensure_layer images "$images"
        ensure_layer rootfs "$ROOTFS"
    fi
    touch "$base" "$images" "$ROOTFS" 2>/dev/null || true
    forget_old_layers
}

ensure_layer() { # STAGE DIRECTORY
    [ -d "$2" ] || with_build_lock build_layer "$@"
}

build_layer() { # STAGE DIRECTORY
    local partial=$2.$LAB_NETNS.partial
    [ ! -d "$2" ] || return 0
    say "making $(basename "$2")"
    rm -rf "$partial"
    in_build_box "$1" "$partial"
    mv "$partial" "$2"
}

# Deletes the layers that have not been used for a week, such as those of earlier versions of these scripts.
forget_old_layers() {
    find "$LAB_HOME" -mindepth 1 -maxdepth 1 -name '*-????????????????' -mtime +6 -exec rm -rf {} +
}

build_rootfs() {
    cp -a "$(base_dir)" "$1"
    cp -a --no-preserve=ownership "$LAB_DIR/host/." "$1/"
    chmod 0440 "$1/etc/sudoers.d/etcdha-lab"
    mount_for_chroot "$1"
    settle_identity "$1"
    settle_users "$1"
    settle_units "$1"
    # Tests use etcdctl, but it must not be on the PATH, because a real host does not have it.
    mv "$1"/usr/bin/etcdctl "$1"/usr/lib/etcdha-lab/
    rm -f "$1"/usr/bin/etcdutl
    import_images "$1"
    # These files make systemd skip its update services at the first boot.
    touch "$1/etc/.updated" "$1/var/.updated"
}

# Runs in the mount namespace of in_build_box. The root must be a mount point, because podman remounts it. /dev/shm is private, because
# podman leaves a lock there.
mount_for_chroot() {
    mount --bind "$1" "$1"
    mount -t proc proc "$1/proc"
    mount --rbind /sys "$1/sys"
    mount --rbind /dev "$1/dev"
    mount -t tmpfs tmpfs "$1/dev/shm"
    mount -t tmpfs tmpfs "$1/run"
}

# Removes the files that differ between hosts, which come from each host's seed, and the machine's own host name and resolver.
settle_identity() {
    rm -f "$1"/etc/ssh/ssh_host_* "$1"/etc/hostname
    : >"$1/etc/machine-id"
    : >"$1/etc/fstab"
    rm -f "$1/etc/resolv.conf" && : >"$1/etc/resolv.conf"
    rm -rf "$1/var/lib/etcd" "$1/var/log/journal"
}

# A lingering user's service manager starts at boot, so logins need not wait for it. Only ubuntu lingers, because each manager adds seconds
# to the boot of a slow host.
settle_users() {
    local user
    mkdir -p "$1/var/lib/systemd/linger"
    for user in ubuntu operator; do
        chroot "$1" groupadd --force "$user"
        # adm may read the journal, as the first user of a cloud image may.
        chroot "$1" useradd --create-home --shell /bin/bash --gid "$user" --groups adm "$user"
        mkdir -m 0700 "$1/home/$user/.ssh"
        chroot "$1" chown "$user:$user" "/home/$user/.ssh"
    done
    : >"$1/var/lib/systemd/linger/ubuntu"
}

settle_units() {
    local unit generator
    for unit in $BASE_MASKED; do
        ln -sf /dev/null "$1/etc/systemd/system/$unit"
    done
    chroot "$1" systemctl --quiet enable ssh.service kubelet.service etcdha-lab-runtime.socket \
        etcdha-lab-seed.service
    mkdir -p "$1/etc/systemd/system-generators"
    for generator in $MASKED_GENERATORS; do
        ln -sf /dev/null "$1/etc/systemd/system-generators/$generator-generator"
    done
    chroot "$1" systemctl --quiet set-default multi-user.target
}

# Imports the images into the hosts' podman storage, in the chroot of build_rootfs.
import_images() { # ROOTFS
    local tree
    for tree in "$(images_dir)"/*; do
        tar -C "$tree" -c . | quiet_podman "$1" import --quiet --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' \
            --change 'CMD ["etcd"]' - "registry.k8s.io/etcd:$(basename "$tree")" >/dev/null
        # Manifests for Kubernetes before 1.25 use this repository.
        quiet_podman "$1" tag "registry.k8s.io/etcd:$(basename "$tree")" "k8s.gcr.io/etcd:$(basename "$tree")"
    done
    tar -C "$1/usr/bin" -c catatonit | quiet_podman "$1" import --quiet \
        --change 'ENTRYPOINT ["/catatonit","-P"]' - registry.k8s.io/pause:3.10 >/dev/null
    quiet_podman "$1" images --format '{{.Repository}}:{{.Tag}}' | sort >"$1/usr/lib/etcdha-lab/images"
}

quiet_podman() { PODMAN_IGNORE_CGROUPSV1_WARNING=1 chroot "$1" podman "${@:2}"; }
