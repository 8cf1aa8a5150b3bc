# shellcheck shell=sh disable=SC2154
# Prints the end of the log of the static pod $log_container. Needs etcd-logs.sh.
# Reads the two newest log files, because a container that has just restarted has logged little. A file that has not changed for 10
# minutes does not explain a current failure.

date '+log-time|%s'
newest_logs 2 -mmin -10 | while IFS= read -r log; do
    first=
    IFS= read -r first < "$log" || :
    record_time "$first"
    printf 'log-start|%s\n' "$id"
    tail -c 32768 -- "$log" | sed "s/^/$log_container-log|/"
    echo
done
