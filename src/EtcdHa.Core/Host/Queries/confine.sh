# shellcheck shell=sh disable=SC2154
# Runs a program that root does not trust. The arguments are FOLDER PROGRAM [ARGUMENT...]. Confinement.cs adds $user and set_label, and
# starts this script as root in new mount, PID and IPC namespaces, so the mounts and all processes end with the program.

folder=$1 program=$(command -v -- "$2") || { echo "$2: not found" >&2; exit 127; }
shift 2
PATH=$PATH:/usr/sbin:/sbin
umask 022
# SELinux would log a denial for each open file that mount inherits.
mount() { command mount "$@" > /dev/null 4<&- 5<&- 6<&- 7<&-; }
# SELinux allows no mount on the type that the files of a service get.
attach() { set_label mnt_t "$2"; mount -n --bind -- "$1" "$2"; }
bind() { attach "$1" "$2" && mount -n -o "remount,bind,nosuid,$3" -- "$1" "$2"; }
# The sources are opened first, because they may be in /tmp.
exec 4< "$program" 5< "${ETCDCTL_CACERT:-/dev/null}" 6< "${ETCDCTL_CERT:-/dev/null}" 7< "${ETCDCTL_KEY:-/dev/null}"
# Whoever can replace the program may also be able to replace these files with links to any file of the host. So the key must be in its
# folder, and only certificates are copied from the other two files.
if [ -n "${ETCDCTL_KEY:-}" ]; then
    case $(readlink /proc/self/fd/7) in
        "$(readlink -f -- "${ETCDCTL_KEY%/*}")"/*) ;;
        *) echo "$ETCDCTL_KEY is a link to a file outside its folder. Replace the link with the key." >&2; exit 1 ;;
    esac
fi
mount --make-rprivate /
mount -n -t tmpfs -o mode=755,nosuid,nodev,size=512m etcdha /tmp
mkdir /tmp/dev /tmp/etcd /tmp/work
for system in /bin /lib /lib64 /usr; do
    if [ -L $system ]; then cp -P $system /tmp; elif [ -d $system ]; then mkdir /tmp$system; bind $system /tmp$system ro,nodev; fi
done
for device in /dev/null /dev/urandom; do : > /tmp$device; attach $device /tmp$device; done
[ -z "$folder" ] || bind "$folder" /tmp/work nodev

program=/etcd/${program##*/}
cat <&4 > "/tmp$program"
chmod 755 "/tmp$program"
if [ -n "${ETCDCTL_KEY:-}" ]; then
    certificates() { sed -n '/^-----BEGIN CERTIFICATE-----/,/^-----END CERTIFICATE-----/p'; }
    certificates <&5 > /tmp/etcd/ca.crt
    certificates <&6 > /tmp/etcd/client.crt
    cat <&7 > /tmp/etcd/client.key
    export ETCDCTL_CACERT=/etcd/ca.crt ETCDCTL_CERT=/etcd/client.crt ETCDCTL_KEY=/etcd/client.key
fi
exec chroot --userspec="$user:$user" --groups="$user" /tmp /bin/sh -c 'cd /work && exec "$@"' sh "$program" "$@" \
    < /dev/null 3<&- 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-
