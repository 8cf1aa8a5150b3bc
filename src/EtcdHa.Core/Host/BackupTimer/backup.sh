# shellcheck shell=sh disable=SC2154,SC2164
# The body of the script that the backup timer runs. BackupScript.cs adds "set -eu", the functions uid, lacks_disk, enqueue, copy_queued,
# those of processes.sh, cluster-records.sh, timeline.sh and backup-retention.sh, and these variables: $endpoint, $data, $ca_file, $client,
# $client_key, $interval, $time_of_day, $leader_time, $max_age, $reserve, $folder, $status, $record_key, $leader_test and $uid_key.
# It also adds $second_key, is_enforcing and $selinux_hint, and $prunes_daily and $default_quota for backup-retention.sh.
# "confined FOLDER PROGRAM" runs a program without root rights. What that program prints or writes is not trusted either.

mode=${1:-} started=$(date +%s)
part=$folder/new.$(uname -n).part
revision= size= sha256= is_leader= is_second= is_stopped=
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
    copy_queued || { [ "$1" != 0 ] || [ -z "$is_leader" ] || record_failure; exit 1; }
    # If the record cannot be written, the other hosts take a backup too.
    [ "$1" != 0 ] || [ -z "$is_leader" ] || etcdctl put "$record_key" "$leader $started" > /dev/null || :
    exit "$1"
}
# After a failure, delete this host's record so that another host takes the backup.
record_failure() {
    [ -z "$is_leader" ] || etcdctl del "$record_key" > /dev/null || :
    [ -z "$is_second" ] || etcdctl del "$second_key" > /dev/null || :
}
etcdctl() { confined '' "$tool" "$@"; }
# mount has the reason in its first line, and etcdctl in its last one, after log lines in JSON.
failure() {
    printf '%s\n' "$output" | grep . | sed '$!{/^{/d;}' | sed '1!{$!d;}; s/^ *//' | cut -c1-500 | paste -s -d ' ' - | tr -d '\n'
    if is_enforcing; then printf ' (%s)' "$selinux_hint"; fi
}
# The values become file names and arithmetic expressions, in which bash would run commands.
field() { printf '%s\n' "$output" | sed -n "s/^\"$1\" : //p" | grep -xE '[0-9]{1,20}|true|false' | head -n 1; }

trap 'end 1 "the backup exited early; see journalctl -u etcdha-backup"' EXIT
trap 'is_stopped=yes; end 1 "the backup was stopped before it finished"' HUP INT TERM
mkdir -p -- "$folder"
cd -- "$folder"

# Take etcdctl only from a process of root or of the data's owner that has the member's data open.
owner=$(stat -L -c %u -- "$data") || owner=0
member_process= roots=
for etcd in $(processes_of "$data" etcd); do
    has_database "$etcd" "$data" || continue
    member_process=$etcd
    case $(uid "$etcd") in 0 | "$owner") ;; *) continue ;; esac
    # In a user namespace, the owner of the data can mount a program of their own, which would then get the client key.
    has_own_namespace "$etcd" user || roots="$roots /proc/$etcd/root"
done
[ -n "$member_process" ] || end 1 'etcd is not running on this host'
# A member that runs as a service has its tools on the host.
for tool in $(for root in $roots ''; do echo "$root/usr/local/bin/etcdctl"; done) /usr/bin/etcdctl /opt/bin/etcdctl; do
    [ ! -x "$tool" ] || break
done
[ -x "$tool" ] || end 1 'etcdctl is neither in /usr/local/bin beside etcd, nor in /usr/bin or /opt/bin on the host'

[ -n "$client" ] || end 1 'the host has no client certificate for etcd'
# etcdctl 3.3 and older use the v2 API by default. etcdctl 3.6 and newer warn about the variable.
export ETCDCTL_API=3
case $(etcdctl version 2>/dev/null) in
    *'etcdctl version: 3.'[0-3].*) ;;
    *) unset ETCDCTL_API ;;
esac
export LC_ALL=C ETCDCTL_ENDPOINTS="$endpoint" ETCDCTL_CACERT="$ca_file"
export ETCDCTL_CERT="$client" ETCDCTL_KEY="$client_key"
output=$(etcdctl endpoint status --write-out=fields 2>&1) || end 1 "$(failure)"
leader=$(field Leader) member=$(field MemberID)
[ "$leader" != "$member" ] || is_leader=yes
if [ "$mode" = "$leader_test" ]; then trap - EXIT; [ -n "$is_leader" ] && exit 0 || exit 1; fi
cluster=$(printf %x "$(field ClusterID)")
# A host that takes no backup now may have those of its time as the leader.
status_quota=$(field DBSizeQuota) database_size=$(field DBSize)
leave_room_for_quota "$status_quota" "$database_size"

stored_uid() { etcdctl get "$uid_key" --print-value-only "$@" 2>/dev/null; }
# The UID that an import gives a cluster without a record and without a key (ClusterUid.Derive). The first three groups are reversed.
derived_uid() {
    ca_sha256=$(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/{/-END/q;/-BEGIN/!p;}' "$ca_file" | tr -d ' \r' | base64 -d | sha256sum)
    hash=$(printf '%s %s' "$cluster" "${ca_sha256%% *}" | sha256sum)
    echo "$hash" | sed -E 's/^(..)(..)(..)(..)(..)(..)(..)(..)/\4\3\2\1-\6\5-\8\7-/; s/^(.{23})(.{12}).*/\1-\2/'
}
# Finds the cluster's UID and timeline. The evidence is read before the cluster's revision, so that it cannot be ahead of a healthy
# cluster.
identify() {
    known=$(print_records '') is_uid_known=yes
    cluster_uid=$(printf '%s\n' "$known" | sed -n "s/^$cluster \([^ ]*\) .*/\1/p")
    if [ -z "$cluster_uid" ] && stored=$(stored_uid --consistency=s | grep -m 1 -xE '[0-9a-f-]{36}'); then
        # A restore by hand can bring the key of another cluster, which the host's other records do not have.
        case $known in '' | *" $stored "*) cluster_uid=$stored ;; esac
    fi
    [ -n "$cluster_uid" ] || cluster_uid=$(derived_uid) is_uid_known=
    # shellcheck disable=SC2034 # timeline.sh reads it.
    evidence=$(
        printf '%s\n' "$known" | while read -r id owner r t k; do
            [ "$r" != 0 ] || k=false
            [ "$owner" != "$cluster_uid" ] || echo "$r ${t:-$id} ${k:-true}"
        done
        list_backups | cut -d' ' -f1-3
    )
    # Only a linearizable read shows that this member is up to date.
    if [ "$leader" = 0 ] || ! stored=$(stored_uid); then
        leader=0
        stored=$(stored_uid --consistency=s) || stored=$cluster_uid
    fi
    output=$(etcdctl endpoint status --write-out=fields 2>&1) || end 1 "$(failure)"
    current=$(field Revision)
    [ -n "$current" ] || end 1 'etcdctl printed no revision'
    with_leader=true with_key=true
    [ "$leader" != 0 ] || with_leader=false
    [ "$stored" = "$cluster_uid" ] || with_key=false
    find_timeline
    # A break is recorded at once, because the revision can catch up. A derived UID must not replace the records of another one.
    if [ $with_leader = true ] && { [ -n "$is_uid_known" ] || [ -z "$known" ]; } && { [ $with_key = true ] || is_open "$timeline"; }; then
        # Without its disk, etcd serves other data than the cluster's.
        if is_open "$timeline" || ! lacks_disk; then save_record "$cluster" "$cluster_uid" "$current" "$timeline" $with_key; fi
    fi
}

# Checks whether the time in a record is at most this old. A record from the future comes from a wrong clock, and does not count.
is_recent() { # TIME SECONDS
    case $1 in '' | *[!0-9]* | 0*) return 1 ;; esac
    [ $((started - $1)) -ge -300 ] && [ $((started - $1)) -le "$2" ]
}
# Succeeds if this follower takes the second backup. It keeps that task until it fails or becomes the leader.
claim_second() {
    second=$(etcdctl get "$second_key" --print-value-only) || return 0
    case ${second%% *} in "$member" | "$leader") ;; *) ! is_recent "${second#* }" "$second_age" || return 1 ;; esac
    # The replaced value shows whether another follower has claimed the task in the meantime.
    replaced=$(etcdctl put --prev-kv "$second_key" "$member $started") || return 0
    replaced=$(printf '%s\n' "$replaced" | sed -n 3p)
    [ -z "$replaced" ] || [ "$replaced" = "$second" ]
}

if [ "$leader" != 0 ] && [ -z "$is_leader" ]; then
    [ "$(field IsLearner)" != true ] || end 0 'this member is a learner'
    # Any host may be the leader's after a break, so each one keeps its record up to date.
    identify
    # With a time of day, all timers fire together. Only a backup since that time counts, with a margin for clock differences.
    due=$((started - (started - ${time_of_day:-0}) % interval))
    second_age=$max_age
    [ -z "$time_of_day" ] || max_age=$((started - due + 300))
    while :; do
        # The read is linearizable. If it fails, this member may be behind, so treat it like a member without a leader.
        record=$(etcdctl get "$record_key" --print-value-only) || leader=0
        taken=${record#"$leader "}
        case $taken in '' | *[!0-9]* | 0*) taken=0 ;; esac
        if is_recent "$taken" "$max_age"; then
            claim_second || end 0 'the hosts of the leader and of another member take the backups'
            is_second=yes
            break
        fi
        # Wait for the leader's host, unless it has no record because its last backup failed.
        [ -n "$time_of_day" ] && [ "$taken" != 0 ] && [ "$(date +%s)" -lt $((due + leader_time)) ] || break
        sleep 5
    done
fi
identify
revision=$current
size=$(field DBSize)

# Do not fill the disk, because etcd stops when its disk is full.
free=$(free_bytes) required=$((2 * size + reserve))
[ $((free + $(daily_bytes))) -gt "$required" ] || end 1 "only $free bytes are free in $folder, for a database of $size bytes"
make_room "$required"

time=$(date -u +%Y-%m-%dT%H:%M:%SZ)
name=$cluster-$(echo "$time" | tr -d :)-r$revision.db
# Root never opens a file that etcdctl has written, because it could be a link to any other file.
rm -rf -- "$part.in"
mkdir -- "$part.in"
mkdir -m 777 -- "$part.in/work"
output=$(confined "$part.in/work" "$tool" snapshot save snapshot.db 2>&1) || end 1 "$(failure)"
output=$(confined "$part.in/work" cat snapshot.db 2>&1 > "$part") || end 1 "$(failure)"
rm -rf -- "$part.in"
size=$(stat -c %s "$part")
[ "$(head -c -32 "$part" | sha256sum | cut -c1-64)" = "$(tail -c 32 "$part" | od -An -v -tx1 | tr -d ' \n')" ] ||
    end 1 'the snapshot does not match the checksum that etcd sent'
sha256=$(sha256sum < "$part" | cut -c1-64)
echo "$cluster_uid $with_leader $with_key $timeline" > "${name%.db}.info"
sync -- "$part" "${name%.db}.info"
mv -f -- "$part" "$name"
sync -- .

prune
leave_room_for_quota "$status_quota" "$database_size"
# The leader has recorded its backup only after the copy to other storage.
[ -n "$is_second" ] || enqueue || end 1 "saved $name, but could not queue the backup for the copy command; see journalctl -u etcdha-backup"
! is_open "$timeline" || end 0 "saved $name after a break in the cluster's history; run Get-EtcdCluster"
[ $with_leader = true ] || end 0 "saved $name without a leader, so its data may be outdated"
end 0 "saved $name"
