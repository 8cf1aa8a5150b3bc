# shellcheck shell=sh disable=SC2154
# Removes the lock by force, and prints its holder. Needs lock-functions.sh. HostLockScript.cs names the exit codes.

[ -e "$lock" ] || exit 0
meant=$(field "$lock" run) || :
exec 8>>/run/etcdha/step
take 8 || busy=1
open_mutex
[ -e "$lock" ] || exit 0
now
print_holder
[ -z "${busy-}" ] && [ "$(field "$lock" run)" = "$meant" ] || exit 90
rm -f -- "$lock"
