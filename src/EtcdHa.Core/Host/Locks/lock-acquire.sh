# shellcheck shell=sh disable=SC2154,SC2034
# Takes the host's lock, or exits with one of the codes in HostLockScript.cs.
# Needs $held, $seen and lock-functions.sh.

earlier() {
    [ -f "$journal" ] && [ "$(field "$journal" run)" != "$run" ] || return 0
    print_file earlier "$journal"
    sed -n 's/^stage|//p' "$journal" | sort -u | while IFS= read -r dir; do rm -rf -- "$dir"/.etcdha.*; done
    printf 'noted|%s|%s\n' "$clock" "$run" | write_journal
    keep_journal
}
begin() {
    command -v flock >/dev/null || exit 94
    [ -d /run/etcdha ] && [ -d /var/lib/etcdha/runs ] || mkdir -p /run/etcdha /var/lib/etcdha/runs
    busy=
    exec 8>>/run/etcdha/step
    if [ "$held" = 1 ]; then take 8 || exit 93; else take 8 4 || busy=1; fi
    open_mutex
    now
    holder=$(field "$lock" run)
    if [ "$holder" = "$run" ]; then
        since=$(field "$lock" since)
    else
        if [ "$held" = 1 ]; then print_holder; exit 91; fi
        if [ -n "$holder" ] && { [ -n "$busy" ] || is_alive; }; then print_holder; exit 90; fi
        [ -z "$busy" ] || exit 93
        if [ "$seen" != any ] && changes && [ "$seen" != "$changes" ]; then exit 92; fi
        since=$clock
        earlier
        [ ! -f "/var/lib/etcdha/runs/$run" ] || mv -f -- "/var/lib/etcdha/runs/$run" "$journal"
    fi
    [ -z "$busy" ] || take 8 || exit 93
    write_lock
    exec 9>&-
}
begin
