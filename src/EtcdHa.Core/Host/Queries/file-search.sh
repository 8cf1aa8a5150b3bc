# shellcheck shell=sh disable=SC2154
# The only search in folders that other users can write to, such as /tmp and /home. Needs identity.sh and the function value_after.
# "trusted_files FOLDER DEPTH TEST..." prints the regular files that pass these tests of find, and that only root or the login user can have
# written or put there. The same must hold for each folder below FOLDER. Symbolic links are not followed, and hard links do not count.
# $trusted_owner can name the ID of one more user.

# Whether other users can create entries in the folder, or it is in a place where they can.
is_shared() {
    case $1/ in /home/* | /tmp/* | /var/tmp/*) return 0 ;; esac
    [ -n "$(find "$1/" -maxdepth 0 -perm -002 2>/dev/null)" ]
}
trusted_files() (
    top=$1 depth=$2
    shift 2
    set -- -type f -links 1 "$@" -print

    # With Ubuntu's umask, the group can write to all files of a user. That is safe if the user has a group of their own.
    value_after /etc/group "$user:"
    case $value in *":$group_id:" | *":$group_id:$user") own_group=$group_id ;; *) own_group= ;; esac
    # A user can mount a file system in /tmp that shows any owner.
    case $top in /tmp | /var/tmp) one_disk=-xdev ;; *) one_disk= ;; esac

    # In a sticky folder, nobody can replace the file of another user. The time limit is for a folder with millions of files.
    # shellcheck disable=SC2086
    timeout 5 find -H "$top" -mindepth 1 -maxdepth "$depth" $one_disk \( \
        -path '*[!A-Za-z0-9/._:~@+-]*' \
        -o ! -uid 0 ! -uid "$user_id" ! -uid "${trusted_owner:-0}" \
        -o \( -perm -002 -o -perm -020 ${own_group:+! -gid $own_group} \) ! \( -type d -perm -1000 \) \
        \) -prune -o "$@" 2>/dev/null | LC_ALL=C sort
)
