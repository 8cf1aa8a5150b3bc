# shellcheck shell=sh disable=SC2034
# Functions that read short texts without starting a program. A shell reads one byte at a time, so they are too slow for long texts.
# "mentions FILE TEXT" tests whether the file contains the text. The shell drops the NUL characters between the words of a file in /proc.
# "value_after FILE PREFIX" sets $value to the rest of the first line that starts with the prefix.
# "prefixed PREFIX" prints each line of its input with the prefix.
# "regular_text FILE" prints the start of a regular file whose path a process or a unit has named.
# "can_open PATH" sets $error if it fails. "is_absent PATH" is false after an I/O error, unlike "[ ! -e PATH ]". It needs LC_ALL=C.
# "report_unreadable PATH" follows a failed test or read, and prints a line for ReadFailure.cs unless the file is only missing or empty.

mentions() {
    # bash before 4.3 ends a line at its first NUL character.
    # shellcheck disable=SC3028
    case ${BASH_VERSION-} in [0-3].* | 4.[012].*) grep -qF -e "$2" -- "$1"; return ;; esac
    while IFS= read -r line || [ -n "$line" ]; do
        case $line in *"$2"*) return 0 ;; esac
    done < "$1" || :
    return 1
} 2>/dev/null
value_after() {
    value=
    while IFS= read -r line || [ -n "$line" ]; do
        case $line in "$2"*) value=${line#"$2"}; break ;; esac
    done < "$1" || :
} 2>/dev/null
prefixed() { while IFS= read -r line || [ -n "$line" ]; do printf '%s%s\n' "$1" "$line"; done; }
regular_text() { [ ! -f "$1" ] || timeout 5 head -c 262144 -- "$1" 2>/dev/null || :; }
can_open() { error=$({ true < "$1"; } 2>&1); }
means_absent() { case ${1##*: } in [Nn]'o such file'* | 'Not a directory'*) ;; *) return 1 ;; esac; }
is_absent() { [ ! -e "$1" ] && ! can_open "$1" && means_absent "$error"; }
report_unreadable() {
    # A pattern also matches nothing if its directory cannot be listed.
    case ${1##*/} in '*'*) set -- "${1%/*}" ;; esac
    if is_absent "$1"; then return 0; fi
    error=$(if [ -f "$1" ]; then head -c 1024 -- "$1"; else ls -L -- "$1"; fi 2>&1 >/dev/null) ||
        means_absent "$error" || printf 'read-failure|%s|%s\n' "${error##*: }" "$1"
}
