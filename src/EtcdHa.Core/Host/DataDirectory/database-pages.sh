# shellcheck shell=sh disable=SC2086
# "database_pages NUMBER FILE" prints the length of a bbolt database, and the parts that lead to the last key of each bucket.
# DatabasePages.cs reads the output. The workstation verifies these parts and requests any other, so a wrong guess only costs time.

# Prints a part of the file in hex, and leaves it in $bytes. Unlike od, every dd seeks instead of reading up to the part.
send() { # BLOCK_SIZE FIRST_BLOCK COUNT
    [ $((parts_left -= 1)) -ge 0 ] || exit 0
    bytes=$(dd bs="$1" skip="$2" count="$3" if="$file" | od -An -v -tx1)
    printf %s "database-part|$database|$(($1 * $2))|" $bytes
    echo
}
# Sets $number to the 32 bits at an offset in the bytes.
number_at() { # OFFSET BYTE...
    shift $(($1 + 1))
    number=$((0x$4$3$2$1))
}
# Adds the next pages to $pages. For the layout of a page, see BoltPage.cs.
visit() { # PAGE
    id=$1
    send "$page_size" "$id" 1
    page=$bytes
    set -- $page
    kind=$9 count=$((0x${12}${11}))
    if [ "$kind" = 01 ]; then
        number_at $((count * 16 + 8)) $page
        pages="$pages $number"
        return 0
    fi
    element=0
    while [ $((element += 16)) -le $((count * 16)) ]; do
        shift 16
        key=$((element + 0x$8$7$6$5)) key_length=$((0x${10}$9)) value_length=$((0x${16}${15}${14}${13}))
        if [ "$1" = 01 ] && [ $value_length = 16 ]; then
            # A bucket with pages of its own. Small buckets are inside this page.
            number_at $((key + key_length)) $page
            pages="$pages $number"
        elif [ $((key + key_length)) -gt "$page_size" ] && [ $key_length -le 64 ]; then
            # A key after a large value.
            send 1 $((id * page_size + key)) $key_length
        fi
    done
}
walk() {
    parts_left=32
    send 128 0 1
    first_meta=$bytes
    number_at 24 $bytes
    page_size=$number
    [ $page_size -ge 1024 ] && [ $page_size -le 65536 ] || return 0
    number_at 64 $bytes
    first_transaction=$number
    send 128 $((page_size / 128)) 1
    number_at 64 $bytes
    [ $number -ge $first_transaction ] || bytes=$first_meta
    number_at 32 $bytes
    pages=$number
    while [ -n "$pages" ]; do
        level=$pages pages=
        for next in $level; do visit "$next"; done
    done
}
database_pages() {
    database=$1 file=$2
    length=$(stat -L -c %s -- "$file") || return 0
    echo "database-length|$database|$length"
    # Damage can end the walk with an error of the shell.
    [ ! -f "$file" ] || (walk) 2>/dev/null || :
}
