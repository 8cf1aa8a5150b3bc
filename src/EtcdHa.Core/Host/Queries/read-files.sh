# shellcheck shell=sh disable=SC2154,SC2088
# "read_files LIMIT KIND:PATH..." prints whether each file exists, and then all contents. FileRead.cs reads the output.
# Files in the home directory must come first, and certificates last. Needs $home and the function as_user.
# head prints a header for each operand. The header of /dev/null separates the files, also those that head cannot open.
# From the first header of /dev//null on, sed drops everything except headers and certificates. Its hold space says whether a certificate
# has begun.

is_present() {
    path=${1#*:}
    case $1 in Text:'~/'*) path=$home/${path#'~/'} ;; esac
    case $1 in
        Text:*) [ -f "$path" ] && [ ! -L "$path" ] ;;
        LinkedText:*) [ -e "$path" ] ;;
        *) [ -f "$path" ] ;;
    esac
}
contents() {
    for file; do
        shift
        case $file in
            Text:'~/'*)
                printf '\n==> /dev/null <==\n\n==> ~ <==\n'
                if is_present "$file"; then as_user head -c "$limit" -- "$path" || :; fi
                continue ;;
            Certificates:*) set -- "$@" /dev//null ;;
            *) set -- "$@" /dev/null ;;
        esac
        if is_present "$file"; then set -- "$@" "$path"; fi
    done
    echo
    { errors=$(head -v -c "$limit" -- "$@" /dev/null 2>&1 >&3) || :; } 3>&1
    # A file can be moved away at any time, but a fault of the disk must not look like an empty file.
    printf '%s\n' "$errors" | while IFS= read -r error; do
        case $error in *'nput/output error'* | *'I/O error'* | *'needs cleaning'*) printf '==> %s <==\n' "$error" ;; esac
    done
}
read_files() {
    limit=$1; shift
    for file; do
        if is_present "$file"; then echo 'present|yes'; else echo 'present|no'; fi
    done
    contents "$@" 2>/dev/null | sed -n '
        /^==> \/dev\/\/null <==$/,$!b print
        /^==> .* <==$/b remember
        /PRIVATE KEY/{
            s/.*//
            h
            d
        }
        /BEGIN CERTIFICATE-/h
        x
        /BEGIN CERTIFICATE-/!{
            x
            d
        }
        x
        /END CERTIFICATE-/!b print
        :remember
        h
        :print
        s/^/content|/p'
}
