# shellcheck shell=sh disable=SC2154
# Functions for a host's lock and journal. HostLockScript.cs describes both, and the exit codes.
# Needs $run, $owner, $pid, $command, $cluster, $expiry and the function changes.

lock=/run/etcdha/lock journal=/var/lib/etcdha/run
take() { tries=${2:-40}; until flock -n "$1"; do tries=$((tries - 1)); [ "$tries" -gt 0 ] || return 1; sleep 0.25; done; }
now() { read -r up rest < /proc/uptime; up=${up%%.*}; clock=$(date +%s); }
field() {
    [ ! -f "$1" ] || while IFS='|' read -r name value; do [ "$name" != "$2" ] || { printf '%s\n' "$value"; break; }; done < "$1"
}
print_file() { [ ! -f "$2" ] || { cat -- "$2"; echo; } | sed "s/^/$1|/"; }
count() { changes; echo "$((${changes:-0} + 1))" > /run/etcdha/changes; }
who() {
    printf 'run|%s\nowner|%s\npid|%s\ncommand|%s\n' "$run" "$owner" "$pid" "$command"
    printf 'cluster|%s\nsince|%s\n' "$cluster" "$since"
}
write_lock() { { who; printf 'beat|%s\nexpiry|%s\n' "$up" "$expiry"; } > "$lock.new"; mv -f -- "$lock.new" "$lock"; }
is_alive() { beat=$(field "$lock" beat) life=$(field "$lock" expiry); [ "$((up - ${beat:-0}))" -lt "${life:-0}" ]; }
# Only the first entry of a run must be written. A later failure would stop the work halfway, perhaps with etcd down.
write_journal() {
    if ! { if [ -f "$journal" ]; then cat "$journal" -; else cat; fi; } > "$journal.new" || ! sync -- "$journal.new"; then
        [ "${held-0}" = 1 ]
        return
    fi
    mv -f -- "$journal.new" "$journal"; sync -- /var/lib/etcdha
}
keep_journal() {
    id=$(field "$journal" run)
    case $id in '' | *[!0-9A-Za-z-]*) id=unknown ;; esac
    mv -f -- "$journal" "/var/lib/etcdha/runs/$id"; sync -- /var/lib/etcdha /var/lib/etcdha/runs
    ls -1t /var/lib/etcdha/runs | sed '1,20d' | while IFS= read -r old; do rm -f -- "/var/lib/etcdha/runs/$old"; done
}
print_holder() { printf 'now|%s|%s\n' "$clock" "$up"; print_file lock "$lock"; [ -z "${busy-}" ] || echo 'busy|'; }
open_mutex() { exec 9>>/run/etcdha/mutex; take 9 || exit 93; }
