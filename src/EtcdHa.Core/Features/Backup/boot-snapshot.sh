# shellcheck shell=sh disable=SC2154
# Restores snapshot.db in the current directory, starts a private etcd with it, and prints its version, hash and number of keys.
# Needs $timeout (seconds) and $skip_hash_check (empty or 1). Sets $pid for the exit trap. SnapshotBoot.cs reads the output.

for name in $(env | sed -n 's/^\(ETCD[A-Z0-9_]*\)=.*/\1/p'); do unset "$name"; done
ETCDCTL_API=3 ETCDCTL_ENDPOINTS=unix://clients:0
export ETCDCTL_API ETCDCTL_ENDPOINTS
peers=http://127.0.0.1:0
set -- --name=boot --data-dir=data --initial-cluster="boot=$peers" --initial-cluster-token=boot \
    --initial-advertise-peer-urls="$peers"
calm='nice -n 19 ionice -c 3'
$calm ./tool snapshot restore snapshot.db "$@" ${skip_hash_check:+--skip-hash-check} >&2
$calm timeout -k 10 "$timeout" ./server "$@" --listen-peer-urls="$peers" --quota-backend-bytes=-1 \
    --heartbeat-interval=10 --election-timeout=100 \
    --listen-client-urls="$ETCDCTL_ENDPOINTS" --advertise-client-urls="$ETCDCTL_ENDPOINTS" >log 2>&1 &
pid=$!
for _ in 1 2 3 4 5 6 7 8 9 10; do [ -S clients:0 ] || sleep 0.05; done
tries=120
until tool_output=$(./client alarm disarm 2>&1); do
    kill -0 "$pid" 2>/dev/null || { tail -n 3 log >&2; exit 1; }
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || { printf '%s\n' "$tool_output" >&2; exit 1; }
    sleep 0.2
done
ETCDCTL_COMMAND_TIMEOUT=10m
export ETCDCTL_COMMAND_TIMEOUT
keys=$(./client get '' --from-key --limit=1 --keys-only -w fields)
hash=$(./client endpoint hashkv -w json)
./client put etcdha/boot written >/dev/null
printf 'version|%s\nhash|%s\n' "$(./server --version | sed -n 's/^etcd Version: //p')" "$hash"
printf '%s\n' "$keys" | sed -n 's/^"Count" : /keys|/p'
