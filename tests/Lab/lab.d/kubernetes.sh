# shellcheck shell=bash
# Real Kubernetes: a second layer over the hosts' root file system, with kubelet, kubeadm, kubectl, containerd and runc.
# A lab's KUBELET setting is "stand-in", "real" (the default version, or the programs in ETCDHA_LAB_KUBERNETES) or a version such as 1.17.5.

# The newest Kubernetes whose default etcd, 3.5, Debian carries.
KUBERNETES_DEFAULT=1.33.4
KUBERNETES_NODE='kubelet kubeadm kubectl'
KUBERNETES_CONTROL_PLANE='kube-apiserver kube-controller-manager kube-scheduler'

lab_kubelet() { cat "$LAB_STATE/kubelet" 2>/dev/null || echo stand-in; }
lab_is_real() { [ "$(lab_kubelet)" != stand-in ]; }

need_kubelet_setting() {
    [[ $1 =~ ^(stand-in|real|1\.[0-9]+\.[0-9]+)$ ]] || die "--kubelet takes stand-in, real or a version such as $KUBERNETES_DEFAULT"
}

# The folder with the programs of a setting.
kubernetes_programs() { # KUBELET
    if [ "$1" = real ] && [ -n "${ETCDHA_LAB_KUBERNETES:-}" ]; then
        realpath -m "$ETCDHA_LAB_KUBERNETES"
    else
        echo "$LAB_HOME/conda/${1/#real/$KUBERNETES_DEFAULT}/bin"
    fi
}

# The reason for a failure is one line, which build.ps1 shows when it falls back to the stand-in.
ensure_kubernetes_programs() { # KUBELET
    local programs program
    programs=$(kubernetes_programs "$1")
    [[ $programs != "$LAB_HOME"/conda/* ]] || [ -d "$programs" ] || with_build_lock download_kubernetes "${programs%/bin}"
    for program in $KUBERNETES_NODE $KUBERNETES_CONTROL_PLANE; do
        [ -x "$programs/$program" ] || die "$programs has no $program"
    done
}

download_kubernetes() { # DIRECTORY
    local conda version=${1##*/}
    [ ! -d "$1" ] || return 0
    conda=$(command -v micromamba || command -v conda) ||
        die "neither micromamba nor conda is on the PATH, and ETCDHA_LAB_KUBERNETES names no folder"
    say "installing Kubernetes $version from conda-forge"
    rm -rf "$1.partial"
    timeout 600 "$conda" create --yes --quiet --prefix "$1.partial" --override-channels --channel conda-forge --no-deps \
        kubernetes-{node,server,client}="$version" 8>&- 9>&- </dev/null >>"$LAB_HOME/conda.log" 2>&1 ||
        die "${conda##*/} could not install Kubernetes $version; see $LAB_HOME/conda.log"
    mv "$1.partial" "$1"
}

kubernetes_dir() { # KUBELET
    echo "$LAB_HOME/kubernetes-$(hash_of lab.d/kubernetes.sh "$(hash_of kubernetes)" "$(images_dir)" \
        "$(stat -L -c '%n %s %Y' "$(kubernetes_programs "$1")/kubelet")")"
}

# Prints the layer's directory, after building the layer if it is missing.
ensure_kubernetes() { # KUBELET
    local layer
    ensure_kubernetes_programs "$1"
    layer=$(kubernetes_dir "$1")
    if [ ! -d "$layer" ]; then
        need_debian
        KUBERNETES_PROGRAMS=$(kubernetes_programs "$1")
        export MIRROR KEYRING LAB_HOME KUBERNETES_PROGRAMS
        ensure_layer kubernetes "$layer" >&2
    fi
    touch "$layer"
    echo "$layer"
}

build_kubernetes() { # DIRECTORY
    local program version share=$1/usr/lib/etcdha-lab
    version=$("$KUBERNETES_PROGRAMS/kubelet" --version | cut -d' ' -f2)
    fetch_packages "$LAB_SUITE" "$1/fetch" containerd runc
    cp -a "$1/fetch/all/usr" "$1/"
    rm -rf "${1:?}"/{fetch,usr/share}
    cp -a --no-preserve=ownership "$LAB_DIR/kubernetes/." "$1/"
    for program in $KUBERNETES_NODE; do
        install -m 0755 "$KUBERNETES_PROGRAMS/$program" "$1/usr/bin/"
    done
    echo "$version" >"$share/kubernetes-version"

    # A character device 0:0 hides the file of the layer below.
    mknod "$1/usr/bin/podman" c 0 0
    mknod "$1/usr/bin/crictl" c 0 0
    mkdir -p "$1/etc/systemd/system/multi-user.target.wants"
    ln -s /dev/null "$1/etc/systemd/system/etcdha-lab-runtime.socket"
    ln -s /usr/lib/systemd/system/{containerd,etcdha-lab-images}.service "$1/etc/systemd/system/multi-user.target.wants/"
    build_image_archives "$share/archives" "$version"
}

# The images have no shell, like the published ones.
build_image_archives() { # DIRECTORY VERSION
    local source program tree=$1/tree
    mkdir -p "$1"/{etcd,control-plane}
    for source in "$(images_dir)"/*; do
        cp -a "$source" "$tree"
        rm -r "${tree:?}"/{bin,usr/bin}
        image_archive "$tree" "$1/etcd/${source##*/}.tar" '"etcd"' {registry.k8s.io,k8s.gcr.io}/etcd:"${source##*/}"
    done
    install -D "$(base_dir)/usr/bin/catatonit" "$tree/usr/local/bin/catatonit"
    image_archive "$tree" "$1/pause.tar" '"catatonit","-P"' registry.k8s.io/pause:3.10
    for program in $KUBERNETES_CONTROL_PLANE; do
        install -D "$KUBERNETES_PROGRAMS/$program" "$tree/usr/local/bin/$program"
        copy_libc "$(base_dir)/usr/lib" "$tree"
        image_archive "$tree" "$1/control-plane/$program.tar" "\"$program\"" "registry.k8s.io/$program:$2"
    done
}

# Turns a tree into an archive in the format of `docker save`, and removes the tree.
image_archive() { # TREE ARCHIVE COMMAND NAME…
    local parts=$1.parts names
    mkdir "$parts"
    tar -C "$1" -cf "$parts/layer.tar" .
    printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=/usr/local/bin"],"Cmd":[%s]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
        "$(dpkg --print-architecture)" "$3" "$(sha256sum <"$parts/layer.tar" | cut -c1-64)" >"$parts/config.json"
    printf -v names '"%s",' "${@:4}"
    printf '[{"Config":"config.json","RepoTags":[%s],"Layers":["layer.tar"]}]' "${names%,}" >"$parts/manifest.json"
    tar -C "$parts" -cf "$2" manifest.json config.json layer.tar
    rm -rf "$1" "$parts"
}

# pick_kubelet KUBELET: the setting that hosts boot with from now on.
pick_kubelet() {
    local layer=''
    [ "$1" = stand-in ] || [ "$(lab_driver)" = nspawn ] || die "a real kubelet needs the nspawn driver"
    [ "$1" = stand-in ] || layer=$(ensure_kubernetes "$1") || exit 1
    echo "$layer" >"$LAB_STATE/kubernetes"
    echo "$1" >"$LAB_STATE/kubelet"
}
