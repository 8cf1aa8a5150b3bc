# shellcheck shell=sh disable=SC2154
# Prints the record of an unfinished restore in $folder. RestoreRecord.cs reads the output. Needs $log, the write-ahead log directory.

if [ -f "$folder/mark" ]; then
    there() { if [ -e "$folder/$1" ]; then echo yes; fi; }
    printf 'restore|%s|%s|%s|%s\n' "$(cat -- "$folder/mark")" "$(there started)" "$(there snapshot.db)" "$(there data/member)"
    printf 'restore-damaged|%s\n' "$(there damaged)"
    for note in switches undo; do
        if [ -f "$folder/$note" ] && read -r text < "$folder/$note"; then printf 'restore-%s|%s\n' "$note" "$text"; fi
    done
    if [ -e "$folder/stopped" ]; then
        stayed=yes
        for wal in "$log"/*.wal; do
            # shellcheck disable=SC3013
            if [ "$wal" -nt "$folder/stopped" ]; then stayed=no; fi
        done
        echo "restore-stopped|$stayed"
    fi
fi
