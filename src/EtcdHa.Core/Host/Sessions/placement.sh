# shellcheck shell=sh disable=SC2046
# Functions that stage, verify and rename files. HostPlacement.cs writes the calls.
# Needs the function input, which prints the content of the next file.

cleanup() { rm -rf -- "$@"; }
make_directory() {
    if [ ! -d "$1" ]; then
        [ -d "${1%/*}/" ] || make_directory "${1%/*}" 0755 root:root
        mkdir -- "$1"
    fi
    if [ "$3" = etcd:etcd ] && ! id etcd >/dev/null 2>&1; then useradd --system --user-group --home-dir "$1" --shell /bin/false etcd; fi
    chown -- "$3" "$1"; chmod -- "$2" "$1"; sync -- "$1" "${1%/*}/"
}
make_stage() {
    find "${1%/*}/" -maxdepth 1 -type d -name '.etcdha.*' -mmin +60 -exec rm -rf -- {} + || :
    [ "${1##*.}" = 1 ] || rm -rf -- "${1%.*}".[0-9]
    mkdir -- "$1"
}
stage() {
    : > "$1"
    input > "$1" || { echo "$2 could not be staged in ${1%/*}" >&2; exit 74; }
}
verify() {
    [ "$(sha256sum < "$1" | cut -c1-64)" = "$2" ] || { echo "the checksum of $3 differs after the transfer" >&2; exit 74; }
}
mount_of() {
    here=$(cd -- "$1" && pwd -P)/ found=/
    set -f
    for point in $mounts; do
        case $here in "${point%/}"/*) [ "${#point}" -lt "${#found}" ] || found=$point ;; esac
    done
    printf '%s\n' "$found"
}
same_file_system() {
    mounts=$(cut -d' ' -f5 /proc/self/mountinfo)
    set -- "$1" "$2" $(stat -c %d -- "$1" "$2")
    [ "$3 $(mount_of "$1")" = "$4 $(mount_of "$2")" ] || { echo "$2" >&2; exit 75; }
}
keep() { [ -e "$2" ] || ln -- "$1" "$2" || { echo "$1 could not be kept as $2" >&2; exit 76; }; }
put() { mv -fT -- "$1" "$2" || { echo "stopped at $2; the files before it are in place" >&2; exit 76; }; }
