# shellcheck shell=sh disable=SC2154,SC2034
# Lists the databases in the data directory $data, next to it in $parent, in $kubeadm_folder, and in the copies whose paths start with
# $copy_prefix. It omits $own and the files in $restore_folder. OtherDatabase.cs reads the output. Needs file-search.sh.
# Only the neighbors with a related name are entered, because another one may be a network mount that hangs. That is not possible if other
# users can create neighbors.

report() {
    case $1 in "$restore_folder"/*) return 0 ;; esac
    # shellcheck disable=SC3013
    [ ! -f "$1" ] || [ "$1" -ef "$own" ] || stat -L -c 'other-database|%Y|%d:%i|%n' -- "$1" || :
}
search() {
    for place; do
        for file in "$place"/snap/db "$place"/*/snap/db "$place"/*/member/snap/db; do report "$file"; done
    done
}
if is_shared "$parent"; then
    search "$data"
    trusted_owner=$(stat -L -c %u -- "$data" 2>/dev/null) || trusted_owner=0
    trusted_files "${parent:-/}" 5 -path '*/snap/db' | while IFS= read -r file; do
        case $file in "$data"* | "$parent"/*etcd*/snap/db | "$parent"/member*) report "$file" ;; esac
    done
else
    search "$data"* "$parent"/*etcd* "$parent"/member*
fi
search "$kubeadm_folder"kubeadm-backup-etcd* "$copy_prefix"*
