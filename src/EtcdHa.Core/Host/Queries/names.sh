# shellcheck shell=sh disable=SC2154
# Resolves a DNS name as etcd does: in /etc/hosts, and then in DNS. NameLookup.cs supplies $lookup_seconds.
# check_name needs the function connect, and NameCheck.cs reads its output.
# A list of addresses has a space after each. "?" stands for an answer that is unknown.

in_file() {
    tr '[:upper:]\t\r' '[:lower:]  ' <"$1" | sed 's/#.*//; s/$/ /' | grep -F " $2 " | sed 's/^ *\([^ ]*\) .*/\1/' | tr '\n' ' '
}

# getent exits with 2 if the name has no address.
ask() {
    output=$(timeout "$lookup_seconds" getent "$@" 2>/dev/null) && code=0 || code=$?
    [ "$code" != 2 ] || return 0
    output=$(printf '%s\n' "$output" | sed -n 's/ .*STREAM.*//p' | tr '\n' ' ')
    printf '%s' "${output:-?}"
}

# Usage: check_name NAME ADDRESS PORT [PID]. With PORT 0, it makes no connection.
# PID is that of an etcd in a container, which has had its own copy of /etc/hosts since its start.
check_name() {
    listed=$(in_file /etc/hosts "$1" 2>/dev/null) || :
    found=${listed:-$(ask ahosts "$1")}
    printf 'name|%s|%s\n' "$1" "$found"
    [ -z "$listed" ] || printf 'name-listed|%s\n' "$1"
    in_pod=$found
    if [ -r "/proc/${4:-none}/root/etc/hosts" ]; then
        copied=$(in_file "/proc/$4/root/etc/hosts" "$1") || :
        if [ "$copied" != "$listed" ]; then
            in_pod=${copied:-$(ask -s dns ahosts "$1")}
            printf 'name-in-pod|%s|%s\n' "$1" "$in_pod"
        fi
    fi

    # Only a connection tells a NAT address from that of another machine.
    others=
    for list in "$found" "$in_pod"; do
        case " $list" in ' ?' | *" $2 "*) ;; *) [ "$others" = "$list" ] || others=$others$list ;; esac
    done
    if [ -z "$others" ] || [ "$3" = 0 ]; then return 0; fi
    set -f
    for address in $others "$2"; do
        printf 'name-connect|%s|%s|%s\n' "$1" "$address" "$(connect "$address" "$3")" &
    done
    printf 'reach-self|%s\n' "$(connect 127.0.0.1 1)"
    wait
}
