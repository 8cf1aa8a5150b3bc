# shellcheck shell=sh disable=SC2154
# Prints addresses at which other members may run. Needs $port (the peer port), $data (the data directory) and $reads_data.
# Needs the function is_shared.

# A peer keeps connecting to a member that is down, or that has another cluster ID.
hex_port=$(printf '%04X' "$port")
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | sed -n "s/^ *[0-9]*: [0-9A-F]*:$hex_port \([0-9A-F]*\):.*/socket|\1/p" | sort -u | head -n 32
{ cat /proc/net/nf_conntrack || timeout 5 conntrack -L -p tcp --dport "$port"; } 2>/dev/null \
    | sed -n "s/.* src=\([^ ]*\) dst=[^ ]* sport=[0-9]* dport=$port .*/connected|\1/p" | sort -u | head -n 32
[ -n "$reads_data" ] || exit 0

# Peer URLs are plain text, so they are also found in a damaged file, and in the copies that kubeadm and people make.
if is_shared "${data%/*}"; then neighbors=; else neighbors='*'; fi
urls_in() { # LABEL FILE...
    label=$1
    shift
    for file; do
        shift
        [ ! -f "$file" ] || set -- "$@" "$file"
    done
    timeout 20 cat -- "$@" /dev/null 2>/dev/null \
        | LC_ALL=C tr -s '\000' '\n' | LC_ALL=C grep -aoE "https?://[][A-Za-z0-9.:-]+:$port" \
        | sort | uniq -c | sort -rn | head -n 32 | sed "s/^ *[0-9]* /$label|/"
}
# A raft snapshot has the members, but no Kubernetes objects. The log and the database also have whatever a Pod's author has written.
# Older kubeadm releases put their copy into a subfolder with the name of the data directory.
urls_in member-url "$data"$neighbors/member*/snap/*.snap \
    /etc/kubernetes/tmp/kubeadm-backup-etcd-*/member/snap/*.snap /etc/kubernetes/tmp/kubeadm-backup-etcd-*/*/member/snap/*.snap
urls_in url "$data"$neighbors/member*/wal/*.wal "$data"$neighbors/member*/snap/db

# The other API servers know all nodes. A load balancer may first choose this node's, which is down.
sed -n 's/^ *server: *\(https:[^ ]*\).*/endpoint|\1/p' /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf 2>/dev/null || :
if [ -r /etc/kubernetes/admin.conf ] && command -v kubectl >/dev/null; then
    for _ in 1 2; do
        pods=$(timeout 4 kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw \
            '/api/v1/namespaces/kube-system/pods?labelSelector=component%3Detcd' 2>/dev/null) && break
    done
    printf '%s\n' "$pods" | grep -o '"hostIP":"[^"]*' | sed 's/.*"/node|/' | head -n 32
fi
