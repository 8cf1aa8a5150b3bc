# shellcheck shell=bash
# Profiles give running hosts the properties of other distributions. Each profile is a script in scripts/.

ubuntu_dir() { echo "$LAB_HOME/ubuntu-$(hash_of lab.d/profiles.sh)"; }

fetch_ubuntu() {
    mkdir -p "$LAB_HOME"
    need_debian
    export MIRROR KEYRING LAB_HOME
    ensure_layer ubuntu "$(ubuntu_dir)"
}

# sid's versions are closer to those of Ubuntu 26.04 than the versions of the hosts' own suite.
build_ubuntu() { # DIRECTORY
    fetch_packages sid "$1" sudo-rs rust-coreutils libc6
}

verb_profile() {
    local host
    case ${1:-} in
        ubuntu | hardened) ;;
        company) apply_company; return ;;
        *) die "lab profile: ubuntu, hardened or company" ;;
    esac
    [ "$1" != ubuntu ] || [ -d "$(ubuntu_dir)" ] || die "first, outside lab exec: lab fetch ubuntu"
    for host in "${@:2}"; do
        need_host "$host"
        if [ "$1" = ubuntu ]; then
            tar -C "$(ubuntu_dir)/all" -c usr/bin usr/lib | ssh_to "$host" 'sudo -n mkdir /opt/ubuntu && sudo -n tar -C /opt/ubuntu -x'
        fi
        run_script "$host" "$1"
    done
}

run_script() { # HOST SCRIPT [ARGUMENT…]
    ssh_to "$1" sudo -n sh -eu -s "${@:3}" <"$LAB_DIR/scripts/$2"
}
