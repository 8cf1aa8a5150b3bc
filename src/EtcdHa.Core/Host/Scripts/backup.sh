# shellcheck shell=sh disable=SC2154,SC2164
# The body of the script that the backup timer runs. BackupScript.cs adds "set -eu", the functions uid, enqueue and copy_queued, and
# these variables: $endpoint, $data, $ca_file, $client, $client_key, $keep, $keep_daily, $keep_weekly, $interval, $time_of_day,
# $leader_time, $max_age, $reserve, $folder, $status, $record_key, $leader_test, $uid_key, $cluster_records and $minimum_bump.

mode=${1:-} started=$(date +%s)
part=$folder/new.$(uname -n).part
revision= size= sha256= is_leader= is_stopped=
end() {
    trap - EXIT HUP INT TERM
    [ "$mode" != "$leader_test" ] || exit 1
    printf '%s\n' "$2"
    [ "$1" = 0 ] || record_failure
    rm -rf -- "$part"*
    {
        printf 'time|%s\ncode|%s\nreason|%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$1" "$2"
        printf 'revision|%s\nsize|%s\nsha256|%s\n' "$revision" "$size" "$sha256"
    } > "$status.part"
    sync -- "$status.part"
    mv -f -- "$status.part" "$status"
    [ -z "$is_stopped" ] || exit 1

    # Earlier backups are copied even if this run took no backup, for example because etcd is down.
    trap 'rm -rf -- "$part"*; exit 1' HUP INT TERM
    copy_queued || { [ "$1" != 0 ] || record_failure; exit 1; }
    # If the record cannot be written, the other hosts take a backup too.
    [ "$1" != 0 ] || [ -z "$is_leader" ] || "$tool" put "$record_key" "$leader $started" > /dev/null || :
    exit "$1"
}
# After a failure on the leader, delete the record so that the other hosts take a backup.
record_failure() { [ -z "$is_leader" ] || "$tool" del "$record_key" > /dev/null || :; }
last() { printf '%s\n' "$output" | grep . | tail -n 1; }
field() { printf '%s\n' "$output" | sed -n "s/^\"$1\" : //p" | head -n 1; }

trap 'end 1 "the backup exited early; see journalctl -u etcdha-backup"' EXIT
trap 'is_stopped=yes; end 1 "the backup was stopped before it finished"' HUP INT TERM
mkdir -p -- "$folder"
cd -- "$folder"

# Anybody, including root in a container, can name a process etcd. Run etcdctl only from the process that has the member's data open.
owner=$(stat -L -c %u -- "$data") || owner=0
db=$(stat -L -c %i:%d -- "$data/member/snap/db") || db=none
tool=
for process in /proc/[0-9]*; do
    { read -r comm < "$process/comm"; } 2>/dev/null || continue
    [ "$comm" = etcd ] || continue
    case $(uid "${process#/proc/}") in 0 | "$owner") ;; *) continue ;; esac
    case " $(stat -L -c %i:%d -- "$process"/fd/* 2>/dev/null | tr '\n' ' ')" in
        *" $db "*) tool=$process/root/usr/local/bin/etcdctl ;;
    esac
done
[ -n "$tool" ] || end 1 'etcd is not running on this host'
# A member that runs as a service has its tools on the host.
for candidate in "$tool" /usr/bin/etcdctl /opt/bin/etcdctl; do
    tool=$candidate
    [ ! -x "$tool" ] || break
done
[ -x "$tool" ] || end 1 'etcdctl is neither in /usr/local/bin beside etcd, nor in /usr/bin or /opt/bin on the host'

[ -n "$client" ] || end 1 'the host has no client certificate for etcd'
# etcdctl 3.3 and older use the v2 API by default. etcdctl 3.6 and newer warn about the variable.
case $(ETCDCTL_API=3 "$tool" version 2>/dev/null) in
    *'etcdctl version: 3.'[0-3].*) export ETCDCTL_API=3 ;;
    *) unset ETCDCTL_API ;;
esac
export LC_ALL=C ETCDCTL_ENDPOINTS="$endpoint" ETCDCTL_CACERT="$ca_file"
export ETCDCTL_CERT="$client" ETCDCTL_KEY="$client_key"
output=$("$tool" endpoint status --write-out=fields 2>&1) || end 1 "$(last)"
leader=$(field Leader)
[ "$leader" != "$(field MemberID)" ] || is_leader=yes
if [ "$mode" = "$leader_test" ]; then trap - EXIT; [ -n "$is_leader" ] && exit 0 || exit 1; fi
cluster=$(printf %x "$(field ClusterID)")

stored_uid() { "$tool" get "$uid_key" --print-value-only "$@" 2>/dev/null; }
# Sets $r, $has_key and $is_lost for an earlier backup. Fails if the backup is from another cluster.
describe() { # FILE
    owner=- has_key= is_lost= r=${1##*-r}
    r=${r%.db}
    [ ! -f "${1%.db}.info" ] || read -r owner _ has_key is_lost < "${1%.db}.info" || :
    [ -f "$1" ] && [ "$r" -ge 0 ] 2>/dev/null && { [ "$owner" = - ] || [ "$owner" = "$cluster_uid" ]; }
}
# Finds out whether the cluster has lost data, as ClusterHistory.cs does. The evidence is read before the cluster's revision, so that
# it cannot be ahead of a healthy cluster.
check_for_loss() {
    cluster_uid=- recorded= reset= highest=0 had_key= lost_before= lost_with_key=0
    [ ! -f "$cluster_records/$cluster" ] || read -r cluster_uid recorded reset < "$cluster_records/$cluster" || :
    if [ "$cluster_uid" = - ] && stored=$(stored_uid --consistency=s | grep -xE '[0-9a-f-]{36}'); then
        # A restore by hand can bring the key of another cluster, which the host's other records do not have.
        if grep -qs "^$stored " "$cluster_records"/* || ! grep -qs . "$cluster_records"/*; then cluster_uid=$stored; fi
    fi
    for old in "$cluster"-*.db; do
        describe "$old" || continue
        if [ "$is_lost" = true ]; then
            lost_before=yes
            [ "$has_key" != true ] || [ "$r" -le "$lost_with_key" ] || lost_with_key=$r
        else
            [ "$r" -le "$highest" ] || highest=$r
            [ "$has_key" != true ] || had_key=yes
        fi
    done
    # Only a restore that bumps the revision ends a loss that a backup has recorded.
    [ "$lost_with_key" = 0 ] || [ $((lost_with_key + minimum_bump)) -le "$highest" ] || highest=$((lost_with_key + minimum_bump))
    for file in "$cluster_records"/*; do
        [ -f "$file" ] && read -r owner r _ < "$file" && [ "$owner" = "$cluster_uid" ] && [ "$r" -gt 0 ] 2>/dev/null || continue
        [ "${file##*/}" = "$cluster" ] || [ -z "$reset" ] || continue
        [ "$r" -le "$highest" ] || highest=$r
        # After a restore, the record has the revision 0 until the key has been written.
        [ "$recorded" = 0 ] || had_key=yes
    done
    # Only a linearizable read shows that this member is up to date.
    if [ "$leader" = 0 ] || ! stored=$(stored_uid); then
        leader=0
        stored=$(stored_uid --consistency=s) || stored=$cluster_uid
    fi
    output=$("$tool" endpoint status --write-out=fields 2>&1) || end 1 "$(last)"
    current=$(field Revision)
    with_leader=true with_key=false lost=false
    [ "$stored" != "$cluster_uid" ] || [ "$stored" = - ] || with_key=true
    [ "$leader" != 0 ] || with_leader=false
    [ $with_key = true ] || [ -z "$had_key" ] || lost=true
    if [ $with_leader = true ]; then
        [ "$current" -ge "$highest" ] && { [ $with_key = true ] || [ -z "$lost_before" ]; } || lost=true
    fi
}
record_revision() {
    [ $lost = false ] && [ $with_leader = true ] && [ $with_key = true ] || return 0
    mkdir -p -- "$cluster_records"
    echo "$cluster_uid $current${reset:+ $reset}" > "$cluster_records/.backup"
    sync -- "$cluster_records/.backup"
    mv -f -- "$cluster_records/.backup" "$cluster_records/$cluster"
}

if [ "$leader" != 0 ] && [ -z "$is_leader" ]; then
    [ "$(field IsLearner)" != true ] || end 0 'this member is a learner'
    # Any host may be the leader's after a data loss, so each one keeps its record up to date.
    check_for_loss
    record_revision
    # With a time of day, all timers fire together. Only a backup since that time counts, with a margin for clock differences.
    due=$((started - (started - ${time_of_day:-0}) % interval))
    [ -z "$time_of_day" ] || max_age=$((started - due + 300))
    # A follower that finds a loss takes one backup as evidence, because the revision can catch up.
    while [ $lost = false ] || [ -n "$lost_before" ]; do
        # The read is linearizable. If it fails, this member may be behind, so treat it like a member without a leader.
        record=$("$tool" get "$record_key" --print-value-only) || leader=0
        taken=${record#"$leader "}
        case $taken in '' | *[!0-9]* | 0*) taken=0 ;; esac
        age=$((started - taken))
        # A record from the future comes from a wrong clock, and does not count.
        [ "$age" -lt -300 ] || [ "$age" -gt "$max_age" ] || end 0 'the leader is on another host, which has taken a recent backup'
        # Wait for the leader's host, unless it has no record because its last backup failed.
        [ -n "$time_of_day" ] && [ "$taken" != 0 ] && [ "$(date +%s)" -lt $((due + leader_time)) ] || break
        sleep 5
    done
fi
check_for_loss
revision=$current
size=$(field DBSize)

# Do not fill the disk, because etcd stops when its disk is full.
free=$(($(stat -f -c '%a * %S' .)))
[ "$free" -gt $((2 * size + reserve)) ] || end 1 "only $free bytes are free in $folder, for a database of $size bytes"

time=$(date -u +%Y-%m-%dT%H:%M:%SZ)
name=$cluster-$(echo "$time" | tr -d :)-r$revision.db
output=$("$tool" snapshot save "$part" 2>&1) || end 1 "$(last)"
size=$(stat -c %s "$part")
[ "$(head -c -32 "$part" | sha256sum | cut -c1-64)" = "$(tail -c 32 "$part" | od -An -v -tx1 | tr -d ' \n')" ] ||
    end 1 'the snapshot does not match the checksum that etcd sent'
sha256=$(sha256sum < "$part" | cut -c1-64)
echo "$cluster_uid $with_leader $with_key $lost" > "${name%.db}.info"
sync -- "$part" "${name%.db}.info"
mv -f -- "$part" "$name"
sync -- .

# The copy command may expire older copies, so it does not get this backup.
[ $lost = false ] ||
    end 0 "saved $name, but the member has lost data; no backup is deleted, and this one is not copied; run Get-EtcdCluster"
[ "$cluster_uid" != - ] ||
    end 1 "saved $name, but the cluster's UID is unknown, so nothing is deleted or copied; run Register-EtcdBackupSchedule"
record_revision

# Keep the new backup and the backups with the highest revisions. Timestamps are not used, because the clock may have been wrong.
# Without a leader, the new backup may hold stale data, so one more backup is kept. An earlier data loss may then still be unresolved.
[ $with_leader = true ] || keep=$((keep + 1))
[ $with_leader = true ] || [ -z "$lost_before" ] || keep=1000000
{
    echo "$revision $name"
    for old in "$cluster"-*.db; do
        [ "$old" != "$name" ] && describe "$old" || continue
        [ "$is_lost" != true ] || r=0
        printf '%s %s\n' "$r" "$old"
    done | sort -rn
} | {
    periods=
    # Succeeds for the first backup of a day or a week.
    is_first_of() { case "$periods " in *" $1 "*) return 1 ;; esac; periods="$periods $1"; }
    while read -r r old; do
        day=${old#*-}
        day=${day%%T*}
        is_kept=$((keep > 0)) keep=$((keep - 1))
        if [ "$keep_daily" -gt 0 ] && is_first_of "$day"; then is_kept=1 keep_daily=$((keep_daily - 1)); fi
        if [ "$keep_weekly" -gt 0 ] && is_first_of "$(date -u -d "$day" +%G-W%V)"; then is_kept=1 keep_weekly=$((keep_weekly - 1)); fi
        [ "$is_kept" = 1 ] || rm -f -- "$old" "${old%.db}.info"
    done
}
enqueue || end 1 "saved $name, but could not queue the backup for the copy command; see journalctl -u etcdha-backup"
[ $with_leader = true ] || end 0 "saved $name without a leader, so its data may be outdated"
end 0 "saved $name"
