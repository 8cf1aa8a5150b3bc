#!/bin/bash
# The manual procedures that the module is compared with, and the faults of the scenarios. Run `rivals.sh FUNCTION` in the folder of a
# LabCluster. A timed function prints its duration in milliseconds. HOSTS is a list of NAME=ADDRESS.
# shellcheck disable=SC2029,SC2153  # remote commands are expanded here on purpose; HOSTS comes from the environment
set -eu
read -ra hosts <<<"$HOSTS"
names=("${hosts[@]%=*}") addresses=("${hosts[@]#*=}")
first=${names[0]}
pki=etcd-staging/$first/pki
root=$(cat "${ETCDHA_LAB_STATE-}/rootfs" 2>/dev/null || true)
manifest=/etc/kubernetes/manifests/etcd.yaml
endpoints=$(printf 'https://%s:2379,' "${addresses[@]}")
endpoints=${endpoints%,}

ssh() { command ssh -F ssh_config "$@"; }
scp() { command scp -F ssh_config -qr "$@"; }

timed() {
    local start=${EPOCHREALTIME/[.,]/}
    "$@" >&2
    echo $(((${EPOCHREALTIME/[.,]/} - start) / 1000))
}

on_all() { # COMMAND [INPUT-FILE]
    local name job jobs=()
    for name in "${names[@]}"; do
        ssh "$name" "sudo sh -ec '$1'" <"${2:-/dev/null}" &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
}

etcdctl() {
    "$root/usr/lib/etcdha-lab/etcdctl" --cacert "$pki/etcd/ca.crt" --cert "$pki/etcd/peer.crt" --key "$pki/etcd/peer.key" "$@"
}

listens() { (: <>"/dev/tcp/$1/2379") 2>/dev/null; }

# etcdctl itself would wait a whole second after a refused connection.
healthy() {
    local address
    for address in "${addresses[@]}"; do
        until listens "$address"; do sleep 0.02; done
    done
    until etcdctl --endpoints "$endpoints" endpoint health; do :; done
}

await_health() { healthy >&2; }

reset() {
    on_all /usr/lib/etcdha-lab/reset >&2
    rm -rf etcd-staging
}

health() { timed etcdctl --endpoints "https://${addresses[0]}:2379" endpoint health --cluster; }

fill() { # MEGABYTES
    for key in $(seq "$1"); do
        head -c 1000000 /dev/urandom | etcdctl --endpoints "https://${addresses[0]}:2379" put "$1-$key" >/dev/null
    done
}

restart_member() { # NAME=ADDRESS SED-EXPRESSION
    ssh "${1%=*}" "sudo sh -ec 'sed \"$2\" $manifest >/etc/kubernetes/new; mv /etc/kubernetes/new $manifest'"
    while listens "${1#*=}"; do sleep 0.02; done
    healthy
}

# A new cluster has no clients, so neither the module nor the rival waits for a stable cluster between these restarts.
disable_bootstrap() {
    # The guide has created the certificates on the first host.
    ssh "$first" 'sudo tar c -C /etc/kubernetes pki' | tar x -C "etcd-staging/$first"
    timed disable_bootstrap_on_each
}

disable_bootstrap_on_each() {
    local host
    for host in "${hosts[@]}"; do restart_member "$host" s/initial-cluster-state=new/initial-cluster-state=existing/; done
}

roll() { timed change_flag_on_each; }

change_flag_on_each() {
    local host
    for host in "${hosts[@]}"; do
        restart_member "$host" 's/snapshot-count=/&1/'
        stable
    done
}

# Returns when the cluster has been healthy for 5 s, as the quorum guard does. No check starts so late that it would prolong the wait.
stable() {
    local since=${EPOCHREALTIME/[.,]/} left
    while left=$((since + 5000000 - ${EPOCHREALTIME/[.,]/})) && ((left > 500000)); do
        sleep 0.25
        etcdctl --endpoints "$endpoints" endpoint health || { healthy; since=${EPOCHREALTIME/[.,]/}; }
    done
    ((left <= 0)) || sleep "${left}e-6"
}

# Writes until the file "done" exists. Prints the longest time between two acknowledged writes.
longest_write_gap() {
    local now last longest=0
    last=${EPOCHREALTIME/[.,]/}
    while :; do
        etcdctl --endpoints "$endpoints" --command-timeout 500ms put gap "$last" >/dev/null 2>&1 || continue
        now=${EPOCHREALTIME/[.,]/}
        longest=$((now - last > longest ? now - last : longest)) last=$now
        if rm 'done' 2>/dev/null; then break; fi
    done
    echo $((longest / 1000))
}

remove_backups() { rm -rf backups; }

backup() {
    timed save_and_verify
    rm rival.db
}

save_and_verify() {
    etcdctl --endpoints "https://${addresses[0]}:2379" snapshot save rival.db
    "${ETCDHA_TEST_NEWEST_ETCD%/*}/etcdutl" snapshot status rival.db
}

stop_etcd="mv $manifest /etc/kubernetes/stopped.yaml; while pgrep -x etcd >/dev/null; do sleep 0.02; done"
start_etcd="mv /etc/kubernetes/stopped.yaml $manifest"

# The lab's disks are in memory, so data that an earlier round moved aside is deleted too.
delete_old_data() { on_all 'rm -rf /var/lib/etcd.* /var/lib/etcd/member.* /var/lib/snapshot.db'; }

lose_data() {
    on_all "$stop_etcd; rm -rf /var/lib/etcd/*"
    delete_old_data
}

# The data is deleted too, because a restore is refused while a majority could be started again.
stop_members() { # NAME…
    local name
    for name; do ssh "$name" "sudo sh -ec '$stop_etcd; rm -rf /var/lib/etcd/member'"; done
    await_election "$@"
}

cut_power() { # NAME…
    local name
    for name; do "$ETCDHA_LAB_COMMAND" cut "$name" >&2; done
    await_election "$@"
}

# An operator arrives after the survivors have elected a leader, or have noticed that they cannot.
await_election() { # LOST-NAME…
    local host
    for host in "${hosts[@]}"; do
        [[ " $* " != *" ${host%=*} "* ]] || continue
        if (($# * 2 < ${#hosts[@]})); then
            until etcdctl --endpoints "https://${host#*=}:2379" --command-timeout 1s endpoint health >&2; do :; done
        else
            until etcdctl --endpoints "https://${host#*=}:2379" endpoint status -w fields | grep -q '^"Leader" : 0$'; do sleep 0.1; done
        fi
    done
}

restore_power() { # NAME…
    local name
    remove_route "$@"
    for name; do "$ETCDHA_LAB_COMMAND" on "$name" >&2; done
}

# With a fixed ARP entry, packets are sent and nobody answers, as behind a router or a firewall.
drop_packets() { set_neighbors 'replace lladdr 02:00:00:00:00:ff nud permanent' "$@"; }

# Without an ARP entry, a connection fails with "No route to host" when the kernel gives up the lookup, after about 3 s.
remove_route() { set_neighbors 'flush nud all' "$@"; }

set_neighbors() { # IP-NEIGH-COMMAND DEAD-NAME…
    local command host name
    read -ra command <<<"$1"
    shift
    for host in "${hosts[@]}"; do
        [[ " $* " == *" ${host%=*} "* ]] || continue
        ip neigh "${command[@]}" to "${host#*=}" dev br0
        for name in "${names[@]}"; do
            [[ " $* " == *" $name "* ]] || ip -n "$ETCDHA_LAB_NETNS-$name" neigh "${command[@]}" to "${host#*=}" dev eth0
        done
    done
}

# The rival keeps the cluster's initial-cluster-token, so that the module still recognizes the cluster in the next round.
restore() {
    lose_data
    timed restore_lost
}

restore_lost() {
    upload_snapshot
    restore_and_start
}

roll_back() {
    delete_old_data
    upload_snapshot
    on_all "$stop_etcd; mv /var/lib/etcd/member /var/lib/etcd/member.old"
    restore_and_start >&2
}

upload_snapshot() { on_all 'cat >/var/lib/snapshot.db' backups/snapshot.db; }

restore_and_start() {
    on_all "podman run --rm --network none -v /var/lib:/var/lib \$(sed -n \"s/.* image: //p\" /etc/kubernetes/stopped.yaml) \
        etcdutl snapshot restore /var/lib/snapshot.db --data-dir /var/lib/etcd.new \
        \$(grep -oE -e \"--(name|initial-cluster|initial-cluster-token|initial-advertise-peer-urls)=.*\" /etc/kubernetes/stopped.yaml)
        mv /var/lib/etcd.new/member /var/lib/etcd/"

    # Members that start together wait 14 s for each other in etcd's initial corruption check. The rival knows how to avoid that.
    for name in "${names[@]}"; do
        ssh "$name" "sudo $start_etcd; until ss -Hltn | grep -q :2381; do sleep 0.02; done"
    done
    healthy
}

# Follows the kubeadm guide as root on the first host. The kubeadm configurations are prepared.
guide() {
    local kubeadm
    kubeadm=$(find_kubeadm)
    for name in "${names[@]}"; do ssh "$name" 'test -e /opt/kubeadm || sudo install /dev/stdin /opt/kubeadm' <"$kubeadm"; done
    cp "$0" .
    tar c . | ssh "$first" 'sudo tar x -C /srv'
    ssh "$first" "sudo env -C /srv HOSTS='$HOSTS' bash rivals.sh timed follow_guide"
}

# `lab fetch real` downloads the kubeadm of the lab's Kubernetes version.
find_kubeadm() {
    local minor
    minor=$(sed -En 's/^kubernetesVersion: v([0-9]+\.[0-9]+).*/\1/p' "$ETCDHA_LAB_TOPOLOGY")
    compgen -G "${ETCDHA_LAB_KUBERNETES:-$ETCDHA_LAB_HOME/conda/$minor.*/bin}/kubeadm" | grep -m1 . ||
        { echo "kubeadm $minor was not found. Run: tests/Lab/lab fetch real" >&2; return 1; }
}

follow_guide() {
    local host name
    pki=/etc/kubernetes/pki
    for name in "${names[@]}"; do configure_kubelet "$name"; done
    certificate etcd-ca "${hosts[0]}"
    for host in "${hosts[@]:1}" "${hosts[0]}"; do
        find $pki -not -name ca.crt -not -name ca.key -type f -delete
        for name in etcd-server etcd-peer etcd-healthcheck-client apiserver-etcd-client; do certificate $name "$host"; done
        cp -R $pki "etcd-staging/${host%=*}/"
        rm "etcd-staging/${host%=*}/pki/etcd/ca.key"
    done
    for name in "${names[@]:1}"; do
        scp "etcd-staging/$name"/* "$name:"
        as_root "$name" <<<'chown -R root:root pki; mv pki /etc/kubernetes/'
    done
    for name in "${names[@]}"; do as_root "$name" <<<'/opt/kubeadm init phase etcd local --config=kubeadmcfg.yaml'; done
    healthy
}

as_root() { if [ "$1" = "$first" ]; then env -C "etcd-staging/$1" sh -e; else ssh "$1" sudo sh -e; fi; }

configure_kubelet() { # NAME
    as_root "$1" <<'SCRIPT'
mkdir -p /etc/kubernetes/manifests /etc/systemd/system/kubelet.service.d
cd /etc/systemd/system/kubelet.service.d
cat >kubelet.conf <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  webhook:
    enabled: false
authorization:
  mode: AlwaysAllow
cgroupDriver: systemd
staticPodPath: /etc/kubernetes/manifests
END
printf '[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=%s\n' "$PWD/kubelet.conf" >20-etcd-service-manager.conf
systemctl daemon-reload
systemctl restart kubelet
SCRIPT
}

certificate() { # KUBEADM'S-NAME NAME=ADDRESS
    /opt/kubeadm init phase certs "$1" --config="etcd-staging/${2%=*}/kubeadmcfg.yaml"
}

"$@"
