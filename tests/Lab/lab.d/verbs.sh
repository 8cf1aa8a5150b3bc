# shellcheck shell=bash
# The commands of the lab script.

# Root in a container usually lacks some of these rights. Each check uses its own namespaces, and leaves nothing behind.
verb_check() {
    local capability root
    unshare --mount --net --pid --uts --ipc --fork --mount-proc true 2>/dev/null || die "this machine does not allow new namespaces"
    for capability in 12:NET_ADMIN 18:SYS_CHROOT 19:SYS_PTRACE; do
        has_capability "${capability%:*}" || die "root lacks the capability ${capability#*:} on this machine"
    done
    unshare --mount sh -ec 'mount -t tmpfs tmpfs /tmp; cd /tmp; mknod null c 1 3; : >null' 2>/dev/null ||
        die "this machine does not allow new mounts and device files"
    unshare --mount sh -ec 'mount -t tmpfs tmpfs /tmp; cd /tmp; mkdir a b c d; mount -t overlay overlay -o lowerdir=a,upperdir=b,workdir=c d' 2>/dev/null ||
        die "this machine does not allow overlay mounts"
    [ -n "$(cgroup_roots)" ] || die "this machine has no cgroup file system"
    for root in $(cgroup_roots); do
        [ -w "$root" ] || die "this machine does not allow new cgroups in $root"
    done
}

has_capability() { # NUMBER, from linux/capability.h
    ((0x$(awk '$1 == "CapEff:" { print $2 }' /proc/self/status) >> $1 & 1))
}

verb_up() {
    local count='' driver='' kubelet='' running
    while [ $# -gt 0 ]; do
        case $1 in
            --hosts) count=${2:?--hosts needs a number}; shift 2 ;;
            --driver) driver=${2:?--driver needs a name}; shift 2 ;;
            --kubelet) kubelet=${2:?--kubelet needs a value}; need_kubelet_setting "$kubelet"; shift 2 ;;
            *) die "lab up: unknown option $1" ;;
        esac
    done
    take_lock
    running=$(lab_driver || true)
    driver=${driver:-${ETCDHA_LAB_DRIVER:-${running:-nspawn}}}
    count=${count:-$(lab_hosts | wc -l)}
    [ "$count" != 0 ] || count=3
    [[ $count =~ ^[1-9]$ ]] || die "--hosts takes 1 to $LAB_MAX_HOSTS"
    case $driver in nspawn | uml) ;; *) die "no driver $driver; there are nspawn and uml" ;; esac
    [ -z "$running" ] || [ "$running" = "$driver" ] || die "the lab is up with driver $running; first: lab down"
    kubelet=${kubelet:-$(lab_kubelet)}
    [ -z "$(lab_hosts)" ] || [ "$kubelet" = "$(lab_kubelet)" ] || die "the lab is up with kubelet $(lab_kubelet); first: lab down"
    if up_is_complete "$count"; then
        write_topology
        say "all $count hosts are up"
        return
    fi
    bring_up "$count" "$driver" "$kubelet"
    write_topology
    say "$count hosts answer ssh"
}

# Copies topology.yaml, with the paths, the image tag and the Kubernetes version of this lab.
write_topology() {
    local tag
    tag=$(sed -n 's,^registry\.k8s\.io/etcd:\(3\.5\..*\),\1,p' "$(cat "$LAB_STATE/rootfs")/usr/lib/etcdha-lab/images" | sort -V | tail -n 1)
    sed -e /yaml-language-server/d -e "s,/run/etcdha-lab/,$LAB_STATE/,g" -e "s,^imageTag: .*,imageTag: $tag," "$LAB_DIR/topology.yaml" >"$LAB_STATE/topology.yaml"
    ! lab_is_real || sed -i "s,^kubernetesVersion: .*,kubernetesVersion: $(cat "$(cat "$LAB_STATE/kubernetes")/usr/lib/etcdha-lab/kubernetes-version")," "$LAB_STATE/topology.yaml"
}

# Succeeds if enough hosts are already up, and all hosts accept an SSH login.
up_is_complete() { # COUNT
    local host
    [ "$(lab_hosts | wc -l)" -ge "$1" ] && [ -e "$LAB_STATE/complete" ] || return 1
    for host in $(lab_hosts); do
        host_is_on "$host" && ssh_answers "$host" || return 1
    done
}

bring_up() { # COUNT DRIVER KUBELET
    local host number hosts=()
    install_tools ip:iproute2 nsenter:util-linux ssh:openssh-client nft:nftables perl:perl-base strace:strace tmux:tmux haproxy:haproxy \
        wirefilter:vde-wirefilter vde_plug:vdeplug dnsmasq:dnsmasq-base openssl:openssl
    end_cgroup build
    pick_rootfs
    "$2_prepare"
    mkdir -p "$LAB_STATE"
    echo "$2" >"$LAB_STATE/driver"
    chmod 0700 "$LAB_STATE"
    [ -n "$(lab_hosts)" ] || pick_kubelet "$3"
    make_credentials
    network_up
    for ((number = 0; number < $1; number++)); do hosts+=("infra$number"); done
    # Keep the existing hosts, because they may run members. Removing hosts takes `down` and `up`.
    for host in $(lab_hosts); do [[ " ${hosts[*]} " == *" $host "* ]] || hosts+=("$host"); done
    printf '%s\n' "${hosts[@]}" >"$LAB_STATE/hosts"
    for host in "${hosts[@]}"; do
        host_is_on "$host" || power_on "$host"
    done
    publish_keys
    for host in "${hosts[@]}"; do wait_for_ssh "$host"; done
    touch "$LAB_STATE/complete"
}

power_on() { # HOST
    say "starting $1 ($(host_address "$1"))"
    mkdir -p "$(machine_dir "$1")"
    [ -d "$(machine_dir "$1")/seed" ] || make_seed "$1"
    "$(lab_driver)_create" "$1"
    start_host "$1"
}

# A running lab keeps the root file system that it was started with, even if these scripts change.
pick_rootfs() {
    ROOTFS=$(cat "$LAB_STATE/rootfs" 2>/dev/null || true)
    [ -d "$ROOTFS" ] && return
    ensure_rootfs
    mkdir -p "$LAB_STATE"
    echo "$ROOTFS" >"$LAB_STATE/rootfs"
}

# Each lab gets one new client key for all users of all hosts, and one new password.
make_credentials() {
    [ -e "$LAB_STATE/id_ed25519" ] || ssh-keygen -q -t ed25519 -N '' -C "etcdha lab" -f "$LAB_STATE/id_ed25519"
    [ -e "$LAB_STATE/operator-password" ] ||
        (umask 077 && LC_ALL=C tr -dc a-z0-9 </dev/urandom 2>/dev/null | head -c 16 >"$LAB_STATE/operator-password") || true
}

verb_fetch() {
    [ "${1:-}" != wine ] || { fetch_wine; return; }
    [ "${1:-}" != s3 ] || { fetch_s3; return; }
    [ "${1:-}" != ubuntu ] || { fetch_ubuntu; return; }
    need_kubelet_setting "${1:-real}"
    take_lock
    ensure_kubernetes_programs "${1:-real}" # first, so that a missing source fails before the slow build of the root file system
    ensure_rootfs
    ensure_kubernetes "${1:-real}" >/dev/null
}

verb_fetched() {
    if [ "${1:-}" = ubuntu ]; then [ -d "$(ubuntu_dir)" ]; else [ -d "$(kubernetes_dir "${1:-real}" 2>/dev/null)" ]; fi
}

# Works inside `lab exec` too, if `lab fetch` ran before: the lab's network reaches no package mirror.
verb_reinstall() {
    need_lab
    need_kubelet_setting "${1:-}"
    [ "$(lab_driver)" = nspawn ] || die "lab reinstall needs the nspawn driver"
    take_lock
    pick_kubelet "$1"
    reinstall_hosts
}

# Each step is a process of its own, because bash ignores `set -e` in a condition. The second reinstall removes the probe's pod.
verb_try() {
    local log=$LAB_STATE/kubelet.log
    need_lab
    need_kubelet_setting "${1:-}"
    if { "$LAB_DIR/lab" reinstall "$1" && "$LAB_DIR/lab" __probe && "$LAB_DIR/lab" reinstall "$1"; } &>"$log"; then return; fi
    echo "Using the stand-in kubelet, because the real kubelet did not start on this machine. See $log."
    verb_reinstall stand-in
}

# A kubelet can run although it cannot start any container, so the probe waits for a pod.
probe_kubelet() {
    { tar -C "$LAB_DIR/selftest.d" -c kubelet.conf | ssh_to infra0 sudo -n tar -C /run -x; } &&
        run_script infra0 probe-kubelet
}

reinstall_hosts() {
    local host
    pick_rootfs
    inside_network nft flush ruleset
    end_delay
    end_company
    for host in $(lab_hosts); do
        unplug "$host"
        close_shared_ssh "$host"
        end_cgroup "$host"
        rm -rf "$(machine_dir "$host")/disk"
        power_on "$host"
    done
    write_topology
    for host in $(lab_hosts); do wait_for_ssh "$host"; done
}

verb_down() {
    local host ns
    [ $# -eq 0 ] || [ "$*" = --purge ] || die "lab down: unknown option $*"
    take_lock
    for host in $(lab_hosts); do close_shared_ssh "$host"; done
    end_cgroup
    for ns in /run/netns/"$LAB_NETNS"-infra*; do
        [ ! -e "$ns" ] || remove_netns "$(basename "$ns")"
    done
    network_down
    ! mountpoint -q "$LAB_MACHINES" || umount "$LAB_MACHINES"
    rm -rf "$LAB_MACHINES" "$LAB_STATE" "$LAB_HOME"/*".$LAB_NETNS.partial"*
    rmdir "$LAB_HOME/machines" 2>/dev/null || true
    [ "${1:-}" != --purge ] || with_build_lock purge_cache
    say "the lab is down"
}

purge_cache() {
    [ ! -d "$LAB_HOME/machines" ] || die "the cache stays: another lab is up ($(ls "$LAB_HOME/machines"))"
    rm -rf "$LAB_HOME"
}

verb_status() {
    local host power answer
    need_lab
    for host in $(lab_hosts); do
        power=off answer=-
        if host_is_on "$host"; then
            power=on answer=no
            ssh_answers "$host" && answer=ssh
        fi
        printf '%-8s %-10s %-12s %-4s %s\n' "$host" "$(host_address "$host")" "$(host_address6 "$host")" "$power" "$answer"
    done
}

verb_off() {
    need_host "${1:-}"
    take_lock
    host_is_on "$1" || { say "$1 is off"; return; }
    close_shared_ssh "$1"
    "$(lab_driver)_off" "$1"
    try_for 60 host_is_off "$1" || die "$1 did not shut down within 60 s; lab cut $1 takes its power"
    end_cgroup "$1"
    unplug "$1"
    say "$1 is off"
}

verb_cut() {
    need_host "${1:-}"
    take_lock
    unplug "$1"
    "$(lab_driver)_cut" "$1"
    close_shared_ssh "$1"
    try_for 10 host_is_off "$1" || true
    end_cgroup "$1"
    say "$1 has lost its power"
}

verb_on() {
    need_host "${1:-}"
    take_lock
    host_is_on "$1" || start_host "$1"
    wait_for_ssh "$1"
    say "$1 answers ssh"
}

verb_ssh() {
    need_host "${1:-}"
    ssh_to "$@"
}

verb_exec() {
    local settings
    need_lab
    [ $# -gt 0 ] || die "lab exec: which command?"
    mapfile -t settings < <(lab_settings)
    export "${settings[@]}"
    inside_network "$@"
}

# Starts PowerShell inside the lab's network, with a prompt or with the given arguments. The checkout is on the module path.
verb_pwsh() {
    local pwsh
    need_lab
    built ../../bin EtcdHa.dll >/dev/null
    mkdir -p "$LAB_STATE/modules"
    ln -sfn "$(realpath "$LAB_DIR/../..")" "$LAB_STATE/modules/EtcdHa"
    # Build pwsh outside the lab's network, because the first build downloads it. Then run it directly, so that it receives signals.
    pwsh=$(dotnet build "$LAB_DIR/../pwsh" -nodeReuse:false -target:Build -getProperty:TargetPath)
    [ $# -gt 0 ] || set -- -NoLogo -NoExit -Command 'Import-Module EtcdHa'
    PSModulePath=$LAB_STATE/modules verb_exec dotnet exec "$pwsh" "$@"
}

built() { # FOLDER FILE
    find "$LAB_DIR/$1" -name "$2" -print -quit 2>/dev/null | grep . || die "$2 is not built; first: dotnet build"
}

# Runs a command under the health checks and writes of ClusterWatch.cs, and prints their report afterwards.
verb_watch() {
    local staging=${1:-} tests
    { [ -d "$staging" ] && [ "${2:-}" = -- ] && [ $# -gt 2 ]; } || die "lab watch: a cluster's staging folder, --, a command"
    tests=$(built EtcdHa.Lab.Tests/bin EtcdHa.Lab.Tests.dll)
    verb_exec dotnet exec "$tests" watch "$staging" "${@:3}"
}

# Sets the delays of the stand-in kubelets: those of a real kubelet, or short ones for fast tests.
verb_pace() {
    local host
    need_lab
    case ${1:-} in fast | real) ;; *) die "lab pace: fast or real" ;; esac
    for host in $(lab_hosts); do
        LAB_USER=ubuntu ssh_to "$host" "echo KUBELET_PACE=$1 | sudo -n tee /etc/default/kubelet-standin" </dev/null >/dev/null
    done
}

verb_throttle() {
    local host quota=max
    need_lab
    [[ ${1:-} =~ ^([1-9][0-9]?|off)$ ]] || die "lab throttle: 1 to 99 percent of a processor, or off"
    [ "$1" = off ] || quota=${1}000
    for host in $(lab_hosts); do
        ! host_is_on "$host" || limit_cpu "$host" "$quota"
    done
}

verb_delay() {
    need_lab
    [[ ${1:-} =~ ^([1-9][0-9]{0,3}|off)$ ]] || die "lab delay: the milliseconds of a round trip, or off"
    take_lock
    end_delay
    [ "$1" = off ] || start_delay "$1"
}

verb_env() {
    local line
    lab_settings | while IFS= read -r line; do printf '%s=%q\n' "${line%%=*}" "${line#*=}"; done
}

lab_settings() {
    local host members=() members6=()
    for host in $(lab_hosts); do
        members+=("$host=$(host_address "$host")")
        members6+=("$host=$(host_address6 "$host")")
    done
    cat <<LINES
ETCDHA_LAB=1
ETCDHA_LAB_COMMAND=$LAB_DIR/lab
ETCDHA_LAB_STATE=$LAB_STATE
ETCDHA_LAB_HOME=$LAB_HOME
ETCDHA_LAB_NETNS=$LAB_NETNS
ETCDHA_LAB_DRIVER=$(lab_driver || true)
ETCDHA_LAB_KUBELET=$(lab_kubelet)
ETCDHA_LAB_HOSTS=${members[*]}
ETCDHA_LAB_HOSTS6=${members6[*]}
ETCDHA_LAB_TOPOLOGY=$LAB_STATE/topology.yaml
ETCDHA_LAB_KEY=$LAB_STATE/id_ed25519
ETCDHA_LAB_KNOWN_HOSTS=$LAB_STATE/known_hosts
ETCDHA_LAB_SSH_CONFIG=$LAB_STATE/ssh_config
ETCDHA_LAB_OPERATOR_PASSWORD_FILE=$LAB_STATE/operator-password
ETCDHA_TEST_ETCD=$(find "$(images_dir)" -path '*/3.4.*/bin/etcd' -print -quit 2>/dev/null)
ETCDHA_TEST_NEWEST_ETCD=$(find "$(images_dir)" -path '*/bin/etcd' 2>/dev/null | sort -V | tail -n 1)
ETCDHA_LAB_IMAGES=$(xargs <"$(cat "$LAB_STATE/rootfs" 2>/dev/null)/usr/lib/etcdha-lab/images" 2>/dev/null || true)
LINES
}

# strace follows the listening sshd and its new children, so connections that are already open are not recorded.
verb_trace() {
    local pid listener='' dir
    need_host "${1:-}"
    [ "$(lab_driver)" = nspawn ] || die "lab trace needs the nspawn driver"
    for pid in $(cgroup_pids "$1"); do
        ! grep -qas '^sshd: .*\[listener\]' "/proc/$pid/cmdline" || listener=$pid
    done
    [ -n "$listener" ] || die "sshd is not running on $1"
    dir=$(machine_dir "$1")
    (join_cgroup trace && exec strace -f -qq -z -e trace=execve -e signal=none -o "$dir/trace" -p "$listener") \
        </dev/null &>"$dir/trace.log" &
    echo $! >"$dir/trace.pid"
    while grep -q '^TracerPid:.0$' "/proc/$listener/status"; do
        kill -0 $! 2>/dev/null || die "strace failed: $(cat "$dir/trace.log")"
        sleep 0.05
    done
}

verb_traced() {
    local dir tracer
    need_host "${1:-}"
    dir=$(machine_dir "$1")
    tracer=$(cat "$dir/trace.pid")
    rm "$dir/trace.pid"
    kill "$tracer"
    while grep -qas strace "/proc/$tracer/cmdline"; do sleep 0.05; done
    sed -n 's,^[0-9 ]*execve("\([^"]*\)".*,\1,p' "$dir/trace"
}

verb_stall() {
    local pid etcd=''
    need_host "${1:-}"
    [ "$(lab_driver)" = nspawn ] || die "lab stall needs the nspawn driver"
    for pid in $(cgroup_pids "$1"); do
        ! grep -qsx etcd "/proc/$pid/comm" || etcd=$pid
    done
    [ -n "$etcd" ] || die "etcd is not running on $1"
    timeout "${2:?seconds}" strace -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=1100000 -p "$etcd" || [ $? = 124 ]
}

verb_tools() {
    [ $# -eq 0 ] || die "lab tools: unknown option $1"
    take_lock
    install_test_tools
}

verb_reset() {
    local host jobs=()
    need_lab
    take_lock
    ! lab_is_real || { reinstall_hosts; return; }
    write_topology # removes the ID of the previous cluster
    inside_network nft flush ruleset
    end_delay
    for host in $(lab_hosts); do
        host_is_on "$host" || start_host "$host"
        ip -n "$LAB_NETNS" link set "$(cable "$host")" up
    done
    for host in $(lab_hosts); do
        { reset_host "$host" 2>/dev/null || { wait_for_ssh "$host" && reset_host "$host"; }; } &
        jobs+=($!)
    done
    for host in "${jobs[@]}"; do
        wait "$host" || die "a host could not be reset; lab down and lab up make all new"
    done
    say "the hosts are as before the procedure"
}

reset_host() { LAB_USER=ubuntu LAB_SSH_SOCKET=$(shared_ssh "$1") ssh_to "$1" sudo -n /usr/lib/etcdha-lab/reset </dev/null; }
