# shellcheck shell=sh disable=SC2154,SC2034
# The functions with which backup.sh finds the timeline of its member. Timeline.cs describes the text of a timeline, and
# ClusterHistory.Breaks.cs has the same rules for the workstation.

# Sets $label to the timeline's name, $number to the number in that name, and $accepted to the timeline without an open break.
parse_timeline() { # TIMELINE
    label=${1##*,} number=0 accepted=$1
    label=${label%%:*}
    case $label in *.*) number=${label#*.} ;; esac
    ! is_open "$1" || accepted=${1%,*}
}
is_open() { case $1 in *:break:*) ;; *) return 1 ;; esac; }
includes() { parse_timeline "$2"; case ",$1," in *",$label"[:,]*) ;; *) return 1 ;; esac; } # TIMELINE ANCESTOR

# Calls a function for each line of $evidence, with $r, $t and $k set to its revision, timeline and whether etcd had the UID key.
for_evidence() { # FUNCTION
    while read -r r t k; do
        case $t in '' | *[!0-9a-z.,:]*) continue ;; esac
        parse_timeline "$t"
        if [ "$r" -ge 0 ] 2>/dev/null && [ "$number" -ge 0 ] 2>/dev/null; then "$1"; fi
    done <<END
$evidence
END
}

take_own() {
    [ "${label%.*}" = "$cluster" ] && [ "$number" -ge "$last_number" ] || return 0
    if [ "$number" -gt "$last_number" ] || { is_open "$own" && ! is_open "$t"; }; then
        own=$t last_number=$number
    elif ! is_open "$t" && [ ${#t} -gt ${#own} ]; then
        own=$t
    fi
}

# A restore that has never run has the revision 0.
take_later() {
    [ "${label%.*}" != "$cluster" ] && [ "$r" -gt 0 ] && [ ${#t} -gt ${#later} ] || return 0
    if [ -n "$own" ]; then
        ! includes "$own" "$accepted" || return 0
        parse_timeline "$own"
        includes "$t" "$accepted" || [ "$r" -gt "$current" ] || return 0
    fi
    later=$t
}

take_revision() {
    if [ "$label" = "$latest_label" ]; then
        [ "$r" -le "$reached_since" ] || reached_since=$r
        [ "$k" != true ] || had_key=yes
    fi
    # An open break has the highest revision of its parent.
    if is_open "$t"; then r=${t##*:}; fi
    parse_timeline "$accepted"
    if [ "$label" = "$base_label" ] && [ "$r" -gt "$reached" ] 2>/dev/null; then reached=$r; fi
}

# Sets $timeline from $evidence, and from the member's $cluster, $current, $with_key and $with_leader. The revision of a member without
# a leader shows nothing, because the member may lag behind.
find_timeline() {
    own= later= last_number=-1 reached=0 reached_since=0 had_key=
    for_evidence take_own
    [ "$with_leader" = false ] || for_evidence take_later
    latest=${later:-${own:-$cluster}}
    parse_timeline "$latest"
    latest_label=$label base=$accepted
    parse_timeline "$base"
    base_label=$label
    case ${base##*,} in *:restore:* | *:fork:*) reached=${base##*:} ;; esac
    start=$reached
    for_evidence take_revision
    is_open "$latest" || reached_since=$reached

    # The revision also catches up by itself. The earlier data is back only if its key is, or if a restore has bumped the revision.
    needed=$reached
    if { is_open "$latest" && [ -n "$had_key" ]; } || { [ -n "$later" ] && [ -n "$own" ]; }; then
        [ $((reached_since + minimum_bump)) -le "$needed" ] || needed=$((reached_since + minimum_bump))
    fi
    if [ "$with_leader $with_key" = 'true true' ] && [ "$current" -ge "$needed" ]; then
        if [ "${base_label%.*}" = "$cluster" ]; then
            timeline=$base
            # A restore by hand can keep the cluster ID, so that only its bump shows it.
            if [ -z "$later" ] && [ "$reached" -gt "$start" ] && [ "$current" -ge $((reached + minimum_bump)) ]; then
                timeline=$base,$cluster.$((last_number + 1)):restore:0
            fi
        elif [ -z "$later" ]; then timeline=$base,$latest_label:restore:0
        else timeline=$base,$cluster${own:+.$((last_number + 1))}:restore:0
        fi
        return 0
    fi

    timeline=$latest
    [ -n "$own" ] || last_number=0
    if [ -n "$later" ] || { [ "$with_leader" = true ] && [ "$current" -lt "$reached_since" ]; } || [ "$with_key $had_key" = 'false yes' ]; then
        timeline=$base,$cluster.$((last_number + 1)):break:$reached
    fi
}
