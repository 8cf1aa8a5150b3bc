#!/bin/bash
# The manual procedures that the module is compared with. Run `rivals.sh FUNCTION` in the folder of a LabCluster. A timed function prints
# its duration in milliseconds.
# HOSTS is a list of NAME=ADDRESS. KUBEADM is the path of kubeadm, or empty. ALGORITHM is the key algorithm, as kubeadm names it.
# shellcheck disable=SC2029,SC2153  # remote commands are expanded here on purpose; HOSTS comes from the environment
set -eu
read -ra hosts <<<"$HOSTS"
names=("${hosts[@]%=*}") addresses=("${hosts[@]#*=}")
first=${names[0]}
pki=etcd-staging/$first/pki
root=$(cat "${ETCDHA_LAB_STATE-}/rootfs" 2>/dev/null || true)
manifest=/etc/kubernetes/manifests/etcd.yaml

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
    ${launcher-} "$root/usr/lib/etcdha-lab/etcdctl" --cacert "$pki/etcd/ca.crt" --cert "$pki/etcd/peer.crt" --key "$pki/etcd/peer.key" "$@"
}

listens() { (: <>"/dev/tcp/$1/2379") 2>/dev/null; }

# etcdctl itself would wait a whole second after a refused connection.
healthy() {
    local address endpoints=''
    for address in "${addresses[@]}"; do
        until listens "$address"; do sleep 0.02; done
        endpoints+=,https://$address:2379
    done
    until etcdctl --endpoints "${endpoints#,}" endpoint health; do :; done
}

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

# The baseline: the time that the hosts themselves need. All files are in place, and only the manifest remains to be moved.
floor() {
    for name in "${names[@]}"; do
        ssh "$name" 'sudo systemctl stop kubelet; sudo tee /etc/kubernetes/etcd.yaml >/dev/null' <"etcd-staging/$name/etcd.yaml"
    done
    timed start_all
}

start_all() {
    on_all "systemctl restart kubelet; mv /etc/kubernetes/etcd.yaml $manifest"
    healthy
}

# Changes one flag on each member in turn, and waits 5 s between members, as the quorum guard does.
roll() { timed restart_each; }

restart_each() {
    local host
    for host in "${hosts[@]}"; do
        [ "$host" = "${hosts[0]}" ] || sleep 5
        ssh "${host%=*}" "sudo sh -ec 'sed s/snapshot-count=/\&1/ $manifest >/etc/kubernetes/new; mv /etc/kubernetes/new $manifest'"
        while listens "${host#*=}"; do sleep 0.02; done
        healthy
    done
}

# Writes until the file "done" exists. Prints the longest time between two acknowledged writes.
longest_write_gap() {
    local endpoints now last longest=0
    endpoints=$(printf 'https://%s:2379,' "${addresses[@]}")
    last=${EPOCHREALTIME/[.,]/}
    while :; do
        etcdctl --endpoints "${endpoints%,}" --command-timeout 500ms put gap "$last" >/dev/null 2>&1 || continue
        now=${EPOCHREALTIME/[.,]/}
        longest=$((now - last > longest ? now - last : longest)) last=$now
        if rm 'done' 2>/dev/null; then break; fi
    done
    echo $((longest / 1000))
}

longest_write_gap_with_watches() {
    local address watchers=()
    for address in "${addresses[@]}"; do
        launcher='exec' etcdctl --endpoints "https://$address:2379" watch none &>/dev/null &
        watchers+=($!)
    done
    longest_write_gap
    kill "${watchers[@]}" 2>/dev/null || :
}

remove_backups() { rm -rf backups; }

backup() {
    timed etcdctl --endpoints "https://${addresses[0]}:2379" snapshot save rival.db
    rm rival.db
}

stop_etcd="mv $manifest /etc/kubernetes/stopped.yaml; while pgrep -x etcd >/dev/null; do sleep 0.02; done"
start_etcd="mv /etc/kubernetes/stopped.yaml $manifest"

# The lab's disks are in memory, so data that an earlier round moved aside is deleted too.
delete_old_data() { on_all 'rm -rf /var/lib/etcd.* /var/lib/etcd/member.* /var/lib/snapshot.db'; }

lose_data() {
    on_all "$stop_etcd; rm -rf /var/lib/etcd/*"
    delete_old_data
}

# etcd refuses a change of members until its peers have been connected for 5 s.
lose_last_member() {
    sleep 6
    ssh "${names[-1]}" "sudo sh -ec '$stop_etcd; rm -rf /var/lib/etcd/member'"
    delete_old_data
}

# The last member is replaced as in etcd's guide.
replace() {
    lose_last_member
    timed replace_last
}

save_and_replace() {
    lose_last_member
    timed save_and_replace_last
    rm rival.db
}

save_and_replace_last() {
    etcdctl --endpoints "https://${addresses[0]}:2379" snapshot save rival.db
    replace_last
}

replace_last() {
    local endpoint=https://${addresses[0]}:2379 name=${names[-1]} id
    id=$(etcdctl --endpoints "$endpoint" member list | grep " $name," | cut -d, -f1)
    until etcdctl --endpoints "$endpoint" member remove "$id"; do sleep 0.2; done
    until etcdctl --endpoints "$endpoint" member add "$name" --peer-urls "https://${addresses[-1]}:2380"; do sleep 0.2; done
    ssh "$name" "sudo sh -ec 'sed -i s/initial-cluster-state=new/initial-cluster-state=existing/ /etc/kubernetes/stopped.yaml; $start_etcd'"
    healthy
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

# Copies each member's files as in the kubeadm guide, and then reads their checksums.
copy() { timed copy_each; }

copy_each() {
    for name in "${names[@]}"; do
        scp "etcd-staging/$name"/* "$name:"
        ssh "$name" 'sudo chown -R root:root pki; sudo mkdir -p /etc/kubernetes; sudo mv pki /etc/kubernetes/'
        ssh "$name" 'sha256sum kubeadmcfg.yaml; sudo find /etc/kubernetes/pki -type f -exec sha256sum {} +'
    done
}

# Follows the kubeadm guide as root on the first host. The kubeadm configurations are prepared, and without kubeadm the manifests too.
page() {
    for name in "${names[@]}"; do
        [ -z "$KUBEADM" ] || ssh "$name" 'test -e /opt/kubeadm || sudo install /dev/stdin /opt/kubeadm' <"$KUBEADM"
    done
    cp "$0" .
    tar c . | ssh "$first" 'sudo tar x -C /srv'
    ssh "$first" "sudo env -C /srv HOSTS='$HOSTS' KUBEADM=${KUBEADM:+/opt/kubeadm} ALGORITHM=$ALGORITHM bash rivals.sh timed follow_page"
}

follow_page() {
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
    for name in "${names[@]}"; do
        if [ -n "$KUBEADM" ]; then as_root "$name" <<<"$KUBEADM init phase etcd local --config=kubeadmcfg.yaml"
        else as_root "$name" <<<"mv etcd.yaml $manifest"; fi
    done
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
    [ -z "$KUBEADM" ] || { "$KUBEADM" init phase certs "$1" --config="etcd-staging/${2%=*}/kubeadmcfg.yaml"; return; }
    local file=$pki/${1/#etcd-/etcd/} options=(-newkey rsa:2048)
    [ "$ALGORITHM" = RSA-2048 ] || options=(-newkey ec -pkeyopt ec_paramgen_curve:P-256)
    [ "$1" = etcd-ca ] || options+=(-CA "$pki/etcd/ca.crt" -CAkey "$pki/etcd/ca.key" -addext "subjectAltName=IP:${2#*=},IP:127.0.0.1")
    mkdir -p "$pki/etcd"
    openssl req -x509 -nodes -subj "/CN=$1" -keyout "$file.key" -out "$file.crt" "${options[@]}"
}

"$@"
