# shellcheck shell=sh disable=SC2154
# Prints the kubelet's cgroup driver and runtime endpoint. KubeletInUse.cs reads the output. Needs the function property.
# A crashing kubelet has no process, so its flags come from the unit and the files of its variables.

property kubelet.service MainPID
words=$({ tr '\000' ' ' < "/proc/${value:-0}/cmdline"; } 2>/dev/null) || words=
if [ -z "$words" ]; then
    property kubelet.service ExecStart; words=$values
    case $words in *'$'*)
        property kubelet.service Environment; words="$values $words"
        for name in EnvironmentFile EnvironmentFiles; do
            property kubelet.service "$name"
            for word in $values; do case $word in /*) words="$words $(grep -hv '^ *#' "$word" 2>/dev/null || :)" ;; esac; done
        done
    esac
fi
set -f
previous= config=
for word in $(printf '%s' "$words" | tr "=\"'" '   '); do
    case $previous in
        --config) config=$word ;;
        --cgroup-driver | --container-runtime-endpoint) printf 'kubelet-flag|%s|%s\n' "$previous" "$word" ;;
        --pod-manifest-path) echo 'kubelet-flag|manifests|' ;;
    esac
    previous=$word
done
if [ -n "$config" ] && [ -r "$config" ]; then
    printf 'kubelet-file|%s\n' "$config"
    sed -nE "s/^(cgroupDriver|containerRuntimeEndpoint): *[\"']?([^\"' ]*).*/kubelet-field|\1|\2/p" "$config"
elif [ -n "$config" ]; then
    printf 'kubelet-file-missing|%s\n' "$config"
fi
