# shellcheck shell=sh disable=SC2154
# Restores snapshot.db in the current directory, starts a private etcd with it, and prints its version, hash and number of keys.
# Needs EtcdTools.Functions, $tool, $timeout (seconds) and $skip_hash_check (empty or 1). Sets $pid and $watcher for the exit trap.
# SnapshotBoot.cs reads the output.

# The containers must not take the disk or the memory from the member on this host, and they do not inherit this shell's priority.
lower_priority() {
    find_contained .
    for process in $contained; do
        echo 1000 > "/proc/$process/oom_score_adj"
        for task in "/proc/$process"/task/*; do set -- "$@" "${task##*/}"; done
    done
    [ $# -eq 0 ] || { renice -n 19 -p "$@"; ionice -c 3 -p "$@"; }
}
(
    left=$((timeout * 2))
    while [ "$left" -gt 0 ] && [ -f snapshot.db ]; do lower_priority || :; left=$((left - 1)); sleep 0.5; done
) >/dev/null 2>&1 3<&- &
# shellcheck disable=SC2034
watcher=$!

clients=unix://clients:0
client() { run etcdctl --endpoints="$clients" "$@"; }
peers=http://127.0.0.1:0
set -- --name=boot --data-dir=data --initial-cluster="boot=$peers" --initial-cluster-token=boot \
    --initial-advertise-peer-urls="$peers"
run "$tool" snapshot restore snapshot.db "$@" ${skip_hash_check:+--skip-hash-check} >&2
serve "$timeout" "$work/server" "$@" --listen-peer-urls="$peers" --quota-backend-bytes=-1 \
    --heartbeat-interval=10 --election-timeout=100 \
    --listen-client-urls="$clients" --advertise-client-urls="$clients" >log 2>&1 &
pid=$!
for _ in 1 2 3 4 5 6 7 8 9 10; do [ -S clients:0 ] || sleep 0.05; done
tries=120
until tool_output=$(client alarm disarm 2>&1); do
    kill -0 "$pid" 2>/dev/null || { tail -n 3 log >&2; exit 1; }
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || { printf '%s\n' "$tool_output" >&2; exit 1; }
    sleep 0.2
done
keys=$(client --command-timeout=10m get '' --from-key --limit=1 --keys-only -w fields)
hash=$(client --command-timeout=10m endpoint hashkv -w json)
client --command-timeout=10m put etcdha/boot written >/dev/null
printf 'version|%s\nhash|%s\n' "$(run "$work/server" --version | sed -n 's/^etcd Version: //p')" "$hash"
printf '%s\n' "$keys" | sed -n 's/^"Count" : /keys|/p'
