# shellcheck shell=sh disable=SC2154
# Renames the old data in $data and its write-ahead log $log, and moves the restored data from $folder into their place.
# $owner is etcd's user and group; empty for the owner of $data. Needs $stopped_manifest and data-aside.sh.

[ -n "$owner" ] || owner=$(stat -L -c %u:%g -- "$data")
chown -R -- "$owner" "$folder/data"
data_aside "$data" "$log"
aside "$stopped_manifest" "$stopped_manifest.$stamp"
case $log in
    "$data"/member/wal) ;;
    "$data"/member/*) [ ! -e "$folder/data/member/wal" ] || mv -T -- "$folder/data/member/wal" "$folder/data${log#"$data"}" ;;
    *)  if [ -e "$folder/data/member/wal" ]; then
            aside "$log" "$log.$stamp"
            [ -d "${log%/*}" ] || { mkdir -p -- "${log%/*}"; chown -- "$owner" "${log%/*}"; }
            mv -T -- "$folder/data/member/wal" "$log"
            sync -- "${log%/*}/"
        fi ;;
esac
mv -T -- "$folder/data/member" "$data/member"
sync -- "$data/"
rm -rf -- "$folder/data"
