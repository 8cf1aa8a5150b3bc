# shellcheck shell=sh disable=SC2154
# Checks whether a host has everything that it needs to copy backups. The backup timer and the cmdlets both use this check.
# BackupCopy.cs adds these variables: $copy_command, $copy_tools and $credentials.

# The PATH of a systemd service has these folders, but the PATH of sudo may lack them.
PATH=$PATH:/usr/local/sbin:/usr/local/bin

# Prints the first problem as KIND|REASON, or nothing. The reason never quotes the credentials file.
copy_problem() {
    /bin/sh -n -c "$copy_command" 2>/dev/null || { echo 'command|the copy command has a syntax error'; return; }
    for program in $copy_tools; do
        command -v "$program" > /dev/null || { echo "tool|the program $program was not found"; return; }
    done
    # sh reports only the result of a pipeline's last program, so a failed copy would count as done.
    if ! command -v bash > /dev/null && printf '%s\n' "$copy_command" | grep -qE '(^|[^|])[|]([^|]|$)'; then
        echo 'tool|the program bash was not found, and a copy command with a pipeline needs it'
        return
    fi
    [ -n "$credentials" ] || return 0
    [ -f "$credentials" ] || { printf 'credentials|the credentials file %s does not exist\n' "$credentials"; return; }
    case $(stat -L -c %u:%a -- "$credentials") in
        0:?00) ;;
        *) printf 'credentials|users other than root have access to the credentials file %s\n' "$credentials"; return ;;
    esac
    line=$(LC_ALL=C grep -anvE '^([A-Za-z_][A-Za-z0-9_]*=|[[:space:]]*(#|$))' -- "$credentials" | head -n 1 | cut -d: -f1)
    [ -z "$line" ] || printf 'credentials|line %s of the credentials file %s is not NAME=value\n' "$line" "$credentials"
}
