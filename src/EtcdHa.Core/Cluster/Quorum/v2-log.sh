# shellcheck shell=sh disable=SC2154
# Prints a line if a member may replay a v2 request of etcd 3.5 at its next start. Needs its directories, $data and $wal.

# The names start with the term and the index, so the last snapshot is the newest.
for snapshot in "$data"/member/snap/*.snap; do :; done

# The cluster version reaches 3.6 only after the last start of etcd 3.5, so no v2 request follows such a snapshot.
if LC_ALL=C grep -qsE '"Path":"/0/version"[^}]*"Value":"3\.[6-9]\.' "$snapshot"; then exit 0; fi
if LC_ALL=C grep -qsE '/0/members/[0-9a-f]+/attributes' "$wal"/*.wal; then echo 'v2-log|'; fi
