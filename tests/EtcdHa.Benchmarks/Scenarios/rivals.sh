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
    reset_workstation
}

reset_workstation() { rm -rf etcd-staging etcd.yaml; }

health() { timed etcdctl --endpoints "https://${addresses[0]}:2379" endpoint health --cluster; }

# A member keeps its newest 5000 writes in memory and in its log, and the lab's disks are in memory too. So one local etcd takes the
# writes, and the cluster is restored from its snapshot. The writes leave free pages, which count toward the quota until they are
# defragmented.
fill_by() { # FUNCTION [ARGUMENT]
    local url=http://127.0.0.1:23790 programs=${ETCDHA_TEST_NEWEST_ETCD%/*}
    mkdir -p backups
    etcdctl --endpoints "https://${addresses[0]}:2379" snapshot save backups/snapshot.db
    "$programs/etcdutl" snapshot restore backups/snapshot.db --data-dir filled
    "$programs/etcd" --data-dir filled --listen-client-urls $url --advertise-client-urls $url --unsafe-no-fsync --log-level error \
        --quota-backend-bytes $((8 << 30)) &
    trap 'kill $!' EXIT
    until "$programs/etcdctl" --endpoints $url endpoint health; do :; done
    "$@" >/dev/null
    "$programs/etcdctl" --endpoints $url --command-timeout 10m defrag
    "$programs/etcdctl" --endpoints $url snapshot save backups/snapshot.db
    trap - EXIT
    kill $!
    wait $! || :
    rm -r filled
    restore
} >&2

put_megabytes() { # COUNT
    local key
    for key in $(seq "$1"); do head -c 1000000 /dev/urandom | "$programs/etcdctl" --endpoints "$url" put "$1-$key"; done
}

# 20,000 small objects, and then a few large ones. The database has about 46 MB.
put_objects() {
    local namespace
    for namespace in $(seq 200); do
        # The empty lines separate the conditions and the two lists of requests.
        {
            echo
            head -c 127500 /dev/urandom | base64 -w 1700 | nl -w 1 -s ' ' | sed "s,^,put /registry/pods/team-$namespace/web-,"
            printf '\n\n'
        } | "$programs/etcdctl" --endpoints "$url" txn
    done
    put_megabytes 5
}

fill() { fill_by put_megabytes "$1"; } # MEGABYTES

fill_with_objects() { fill_by put_objects; }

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

roll() { timed change_each 's/snapshot-count=/&1/'; }

upgrade() { timed change_each "s/etcd:.*/etcd:$(sed -n 's/^imageTag: //p' "$ETCDHA_LAB_TOPOLOGY")/"; }

use_image() { # TAG
    on_all "/usr/lib/etcdha-lab/import-images etcd/$1" >&2
    sed -i "s/^imageTag:.*/imageTag: $1/" etcd.yaml
}

change_each() { # SED-EXPRESSION
    local host
    for host in "${hosts[@]}"; do
        [ "$host" = "${hosts[0]}" ] || stable
        restart_member "$host" "$1"
    done
}

# Watches the client ports until the file "done" exists. The file "outages" gets one line for each time that a port was closed.
record_outages() {
    local address now pause
    local -A closed_at=()
    : >outages

    # Nothing writes to this pipe, so `read -t` sleeps without starting a process.
    exec {pause}<> <(:)
    until [ -e 'done' ]; do
        for address in "${addresses[@]}"; do
            now=${EPOCHREALTIME/[.,]/}
            if ! { : <>"/dev/tcp/$address/2379"; } 2>/dev/null; then
                closed_at[$address]=${closed_at[$address]:-$now}
            elif [ -n "${closed_at[$address]-}" ]; then
                echo $(((now - closed_at[$address]) / 1000)) >>outages
                closed_at[$address]=''
            fi
        done
        read -r -t 0.1 -u "$pause" || :
    done
    rm 'done'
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

# Prints the commands that turn /var/lib/snapshot.db into the data of a stopped member.
restore_data() { # ETCDUTL-ARGUMENT…
    cat <<SCRIPT
image=\$(sed -n "s/.* image: //p" /etc/kubernetes/stopped.yaml)
run="podman run --rm --network none -v /var/lib:/var/lib \$image"
command -v podman || run="ctr -n k8s.io run --rm --mount type=bind,src=/var/lib,dst=/var/lib,options=rbind:rw \$image restore"
\$run etcdutl snapshot restore /var/lib/snapshot.db --data-dir /var/lib/etcd.new \
    \$(grep -oE -e "--(name|initial-cluster|initial-cluster-token|initial-advertise-peer-urls)=.*" /etc/kubernetes/stopped.yaml) $*
mv /var/lib/etcd.new/member /var/lib/etcd/
SCRIPT
}

restore_and_start() { # ETCDUTL-ARGUMENT…
    on_all "$(restore_data "$@")"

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

# The functions below are for hosts with real Kubernetes. The file "nodes" lists the control plane nodes.

on() { ssh "$1" "sudo sh -ec '$2'"; } # NAME COMMAND

kubectl() { "$(dirname "$(find_kubeadm)")/kubectl" --kubeconfig admin.conf --cache-dir kube-cache --request-timeout 5s "$@"; }

# The lab has no images of kube-proxy and CoreDNS. The ignored checks are about the machine.
run_kubeadm() { # NAME COMMAND
    on "$1" "/usr/lib/etcdha-lab/import-images control-plane; $2 --ignore-preflight-errors=ImagePull,SystemVerification,NumCPU,Swap"
    echo "$1" >>nodes
}

init_control_plane() { # NAME
    on "$1" 'cat >/root/kubeadm-config.yaml' <kubeadm-config.yaml
    run_kubeadm "$1" 'kubeadm init --config /root/kubeadm-config.yaml --skip-phases=addon'
    on "$1" 'cat /etc/kubernetes/admin.conf' >admin.conf
}

init_external() { # NAME
    sed -i "s/^kubernetesVersion:.*/kubernetesVersion: $(on "$1" 'kubeadm version -o short')/" kubeadm-config.yaml
    init_control_plane "$1"
} >&2

init_stacked() { # NAME…
    local name key
    cat >kubeadm-config.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(on "$1" 'kubeadm version -o short')
controlPlaneEndpoint: ${addresses[0]}:6443
etcd: {local: {imageTag: $(sed -n 's/^imageTag: //p' "$ETCDHA_LAB_TOPOLOGY")}}
END
    init_control_plane "$1"
    for name in "${@:2}"; do
        key=$(on "$1" 'kubeadm init phase upload-certs --upload-certs --config /root/kubeadm-config.yaml' | tail -n 1)
        run_kubeadm "$name" "$(on "$1" "kubeadm token create --print-join-command --certificate-key $key")"
    done
} >&2

create_object() { kubectl create configmap "$1" >&2; }

# The control plane nodes, and the hosts of external etcd.
used_hosts() {
    grep -qx "$first" nodes || printf '%s\n' "${names[@]}"
    cat nodes
}

components='etcd|kube-apiserver|kube-controller|kube-scheduler'
halt="systemctl stop kubelet; while pkill -KILL -x \"$components\"; do sleep 0.1; done"
state='etc/kubernetes var/lib/etcd var/lib/etcdha'

save_state() {
    local name
    tar cf workstation.tar etcd.yaml etcd-staging
    for name in $(used_hosts); do on "$name" "$halt"; done
    for name in $(used_hosts); do on "$name" "tar c --ignore-failed-read -C / $state" >"$name.tar"; done
}

# Returns when every kubelet has reached its API server, and the controllers run.
rewind_state() {
    local name
    rm -rf etcd-staging
    tar xf workstation.tar
    for name in $(used_hosts); do
        "$ETCDHA_LAB_COMMAND" on "$name"
        on "$name" "$halt; cd /; rm -rf $state var/lib/etcd.* var/lib/snapshot.db; tar x" <"$name.tar"
    done
    for name in $(used_hosts); do on "$name" 'systemctl start kubelet'; done
    for name in $(<nodes); do
        on "$name" "$(await_kubelet_log 'Watching apiserver'); until [ \$(pgrep -cx \"kube-.*\") = 3 ]; do sleep 0.5; done"
    done
    until kubectl get --raw /readyz; do sleep 0.5; done
} >&2

await_kubelet_log() { # PATTERN [COMMAND]
    echo "until journalctl -q _PID=\$(systemctl show -p MainPID --value kubelet) | grep -q \"$1\"; do ${2:-:}; sleep 0.5; done"
}

# An operator arrives some minutes after the fault. By then, the API server has failed its probes, and waits in the crash back-off.
await_operator() { on "$first" "$(await_kubelet_log 'back-off 40s.*container=kube-apiserver' 'pkill -KILL -x kube-apiserver || :')"; }

damage_database() {
    on "$first" 'pkill -KILL -x etcd; dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc'
    await_operator
} >&2

lose_two_nodes() {
    local name
    for name in "${names[@]:1}"; do "$ETCDHA_LAB_COMMAND" cut "$name"; done
    await_operator
} >&2

kubectl_works() { # NEW-NAME
    local list
    kubectl create configmap "$1" && list=$(kubectl get configmaps --output name) &&
        [[ $list == *"/$1"* && $list == */saved* && $list != */discarded* ]]
}

# Tries kubectl until the file "done" exists. Prints the time until the first success after which it has not failed again.
time_until_kubectl_works() {
    local start=${EPOCHREALTIME/[.,]/} since='' try
    for try in $(seq 1200); do
        if kubectl_works "probe-$try" >/dev/null 2>&1; then since=${since:-${EPOCHREALTIME/[.,]/}}; else since=''; fi
        if [ -n "$since" ] && rm 'done' 2>/dev/null; then
            echo $(((since - start) / 1000))
            return
        fi
        sleep 0.5
    done
    return 1
}

# Kubernetes documentation, "Restoring an etcd cluster": stop the API servers, restore etcd, start the API servers, and restart the
# scheduler, the controller manager and the kubelet. etcd's documentation, "Disaster recovery", adds the revision bump.
stop_control_plane='mv /etc/kubernetes/manifests/kube-*.yaml /etc/kubernetes; while pgrep -x "kube-.*" >/dev/null; do sleep 0.1; done'
start_control_plane='mv /etc/kubernetes/kube-*.yaml /etc/kubernetes/manifests; systemctl restart kubelet'
keep_old_data='mv /var/lib/etcd/member /var/lib/etcd/member.old'
bump='--bump-revision 1000000000 --mark-compacted'

restore_node() {
    on "$first" "cat >/var/lib/snapshot.db
        $stop_control_plane; $stop_etcd; $keep_old_data
        $(restore_data "$bump")
        $start_etcd; $start_control_plane" <backups/snapshot.db
} >&2

# The first node's manifest lists only that node.
restore_survivor() {
    on "$first" "$stop_control_plane; $stop_etcd; cp /var/lib/etcd/member/snap/db /var/lib/snapshot.db; $keep_old_data
        $(restore_data "$bump" --skip-hash-check)
        $start_etcd; $start_control_plane"
} >&2

roll_back_external() {
    upload_snapshot
    on "$(<nodes)" "$stop_control_plane"
    on_all "$stop_etcd; $keep_old_data"
    restore_and_start "$bump"
    on "$(<nodes)" "$start_control_plane"
} >&2

"$@"
