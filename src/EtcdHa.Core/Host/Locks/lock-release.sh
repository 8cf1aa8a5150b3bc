# shellcheck shell=sh disable=SC2154
# Ends the journal with $ending, and removes the lock of $run. Needs lock-functions.sh. HostLockScript.cs names the exit codes.

exec 8>>/run/etcdha/step
take 8 || exit 93
open_mutex
[ "$(field "$lock" run)" = "$run" ] || exit 91
now
printf '%send|%s\n' "${ending:+$ending|
}" "$clock" | write_journal
last='done'
while IFS='|' read -r name _; do case $name in step | 'done' | stopped) last=$name ;; esac; done < "$journal"
[ "$last" != 'done' ] || keep_journal
rm -f -- "$lock"
