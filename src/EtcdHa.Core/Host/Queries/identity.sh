# shellcheck shell=sh disable=SC2034
# Sets $user, $group and $home for the SSH user, and defines the function as_user. StatScript.cs describes them.
# id prints a line such as "uid=1000(ubuntu) gid=1000(ubuntu) groups=1000(ubuntu),4(adm)". A group name cannot contain a comma.

user=${SUDO_USER:-$(id -un)}
# The id of uutils fails after printing the line if a group has no name.
ids=$(id -- "$user") || [ -n "$ids" ]
user_id=${ids#uid=}; user_id=${user_id%%[!0-9]*}
group=${ids#* gid=}; group=${group%% groups=*}
group_id=${group%%[!0-9]*}
group=${group#*\(}; group=${group%\)}
case $user in [!A-Za-z_]* | *[!A-Za-z0-9._-]*) home= ;; *) eval "home=~$user" ;; esac
if [ "${home#/}" = "$home" ]; then
    account=$(if command -v getent >/dev/null; then getent passwd "$user"; else grep "^$user:" /etc/passwd; fi) || account=
    home=${account#*:*:*:*:*:}; home=${home%%:*}
fi
case $home in /*) ;; *) echo "the user $user has no home directory" >&2; exit 73 ;; esac
as_user() {
    group_ids=$group_id others=${ids#* groups=},
    while [ -n "$others" ]; do
        case $others in [0-9]*) group_ids=$group_ids,${others%%[!0-9]*} ;; esac
        others=${others#*,}
    done
    if [ "$user_id" = 0 ]; then "$@"
    elif command -v setpriv >/dev/null; then setpriv --reuid "$user_id" --regid "$group_id" --groups "$group_ids" "$@"
    else runuser -u "$user" -- "$@"; fi
} 3<&-
