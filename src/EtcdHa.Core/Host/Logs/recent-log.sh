# shellcheck shell=sh disable=SC2154
# Prints the warnings, starts, stops and elections at the end of etcd's log. RecentLog.cs reads the output.
# Needs the function value_after. A service also needs etcd_journal and processes.sh.

# Keeps the last lines of each kind, so that a flood of one warning hides no other. Each line gets the container's restart count.
noteworthy() {
    LC_ALL=C awk -v keep=20 '
        /^==> .* <==$/ { restarts = $0; sub(/.*\//, "", restarts); restarts += 0; next }
        {
            if (match($0, /starting an etcd server|etcd Version: |ready to serve client requests|received [a-z ]*signal/) ||
                match($0, /elected leader|changed leader|MsgTimeoutNow|slow fdatasync|sync duration of/) ||
                match($0, /x509: |bad certificate|does not match any/)) {
                kind = substr($0, RSTART, RLENGTH)
            } else if (match($0, /"level\\?":\\?"(warn|error)| [WE] \| |\t(warn|error)\t/)) {
                kind = substr($0, index($0, "\"msg") ? index($0, "\"msg") : RSTART, 36)
                gsub(/[0-9a-f]/, "", kind)
                if (!(kind in count) && ++kinds > 40) next
            } else next
            line[kind, count[kind]++ % keep] = (restarts + 0) "|" substr($0, 1, 4000)
        }
        END { for (key in line) print "recent-log|" line[key]; print "recent-log-read|" }'
}
host_time() {
    value_after /proc/stat 'btime '
    read -r up _ < /proc/uptime
    echo "host-time|$((value + ${up%.*}))"
}
# The UID of a static pod has no dashes.
of_pod() {
    set --
    for file in /var/log/pods/*/etcd/*.log /var/log/pods/*/etcd/*.log.*[0-9]; do
        case $file in *-????-????-????-????????????/etcd/*) continue ;; esac
        [ ! -f "$file" ] || set -- "$@" "$file"
    done
    [ $# = 0 ] || tail -v -c 2097152 -- "$@" | noteworthy
}
of_service() {
    etcd_journal --since -15min -n 10000 -o short-iso |
        sed -E 's/^([^ ]*) [^ ]* [^ ]*: /\1 stderr F /' | noteworthy
}
# systemd counts only its own restarts, since the last start by hand.
service_restarts() { # DATA_DIRECTORY
    for id in $(processes_of "$1" etcd); do
        read_cgroup "$id"
        [ -z "$service" ] || printf 'service-restarts|%s|%s\n' "$id" "$(systemctl show -p NRestarts --value -- "$service")"
    done
}
