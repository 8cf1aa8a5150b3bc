# shellcheck shell=sh disable=SC2154
# The functions with which backup.sh lists and deletes the earlier backups. BackupRetention.cs has the same rules for the workstation.

# Prints "REVISION TIMELINE HAS-UID-KEY HAS-LEADER FILE" for each backup of this cluster ID and UID, with the highest revision first.
# Timestamps decide only between equal revisions, because the clock may have been wrong.
list_backups() {
    for old in "$cluster"-*.db; do
        owner=$cluster_uid has_leader=true has_key=false old_timeline=$cluster old_revision=${old##*-r}
        # A backup whose owner cannot be read is not listed, and so never deleted.
        is_absent "${old%.db}.info" || { owner=; read -r owner has_leader has_key old_timeline < "${old%.db}.info" || :; }
        if [ -f "$old" ] && [ "$owner" = "$cluster_uid" ] && [ "${old_revision%.db}" -ge 0 ] 2>/dev/null; then
            echo "${old_revision%.db} ${old_timeline:-$cluster} ${has_key:-false} ${has_leader:-true} $old"
        fi
    done | sort -k1,1nr -k5,5r
}

# Reads the lines of list_backups, and prints the files that the retention policy keeps.
apply_policy() (
    periods=
    # Succeeds for the first backup of a day or a week.
    is_first_of() { case "$periods " in *" $1 "*) return 1 ;; esac; periods="$periods $1"; }
    while read -r _ _ _ _ old; do
        day=${old#*-}
        day=${day%%T*}
        is_kept=$((keep > 0)) keep=$((keep - 1))
        if [ "$keep_daily" -gt 0 ] && is_first_of "$day"; then is_kept=1 keep_daily=$((keep_daily - 1)); fi
        if [ "$keep_weekly" -gt 0 ] && is_first_of "$(date -u -d "$day" +%G-W%V)"; then is_kept=1 keep_weekly=$((keep_weekly - 1)); fi
        [ "$is_kept" = 0 ] || printf ' %s' "$old"
    done
)

# The second list has only the backups with a leader, so that the others cannot displace them.
kept_of() { # LINES
    printf '%s' "$name"
    printf '%s\n' "$1" | apply_policy
    printf '%s\n' "$1" | grep -v ' false [^ ]*$' | apply_policy
}

delete_backup() { rm -f -- "$1" "${1%.db}.info" "${1%.db}.daily"; }

# Applies the policy to the timeline of the new backup. The other timelines have ended, and keep their backups. Only a few of those
# that began with an unanswered break stay, so that repeated wipes do not fill the disk.
# A backup that only the daily rule keeps gets the file NAME.daily. That mark lasts when its timeline ends.
prune() {
    parse_timeline "$timeline"
    own_label=$label
    backups=$(list_backups)
    own_backups=$(printf '%s\n' "$backups" | while read -r r t rest; do
        parse_timeline "$t"
        [ "$label" != "$own_label" ] || echo "$r $t $rest"
    done)
    kept=$(kept_of "$own_backups")
    needed=$kept
    [ -z "$prunes_daily" ] || needed=$(keep_daily=0; kept_of "$own_backups")
    printf '%s\n' "$backups" | {
        kept_labels= room=$keep_breaks
        while read -r _ t _ _ old; do
            parse_timeline "$t"
            if [ "$label" = "$own_label" ]; then
                case " $needed " in *" $old "*) rm -f -- "${old%.db}.daily"; continue ;; esac
                case " $kept " in *" $old "*) touch -- "${old%.db}.daily" || :; continue ;; esac
            else
                is_open "$t" && ! includes "$timeline" "$t" || continue
                case "$kept_labels " in *" $label "*) continue ;; esac
                if [ "$room" -gt 0 ]; then kept_labels="$kept_labels $label" room=$((room - 1)); continue; fi
            fi
            delete_backup "$old"
        done
    }
}

free_bytes() { echo $(($(stat -f -c '%a * %S' .))); }

# Prints the marked backups, oldest first.
daily_backups() {
    [ -n "$prunes_daily" ] || return 0
    for mark in *.daily; do [ ! -f "${mark%.daily}.db" ] || echo "${mark%.daily}.db"; done | sort -t- -k2
}

daily_bytes() { daily_backups | { total=0; while read -r old; do total=$((total + $(stat -c %s -- "$old"))); done; echo "$total"; }; }

# Deletes daily backups until more than this many bytes are free. It adds up their sizes, because ZFS and Btrfs free the space later.
make_room() { # BYTES
    room=$(free_bytes)
    daily_backups | while [ "$room" -le "$1" ] && read -r old; do
        room=$((room + $(stat -c %s -- "$old")))
        delete_backup "$old"
        echo "deleted the daily backup $old, because the disk space is low"
    done
}

# Lets the database grow to its quota, if it shares the disk with the backups. etcd reports its quota only since version 3.6.
leave_room_for_quota() { # STATUS-QUOTA DATABASE-SIZE
    [ -n "$prunes_daily" ] && [ "$(stat -c %d .)" = "$(stat -L -c %d -- "$data/member/snap/db")" ] || return 0
    quota=$({
        echo "$1"
        tr '\0' '\n' < "/proc/$member_process/cmdline" |
            sed -En '/^--?quota-backend-bytes$/{n;p;}; s/^--?quota-backend-bytes=//p' | tail -n 1
        tr '\0' '\n' < "/proc/$member_process/environ" | sed -n 's/^ETCD_QUOTA_BACKEND_BYTES=//p'
    } 2>/dev/null | grep -xE '[1-9][0-9]{0,17}' | head -n 1)
    make_room $((${quota:-$default_quota} - ${2:-0} + reserve))
}
