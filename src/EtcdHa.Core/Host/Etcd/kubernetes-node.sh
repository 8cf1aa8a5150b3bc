# shellcheck shell=sh disable=SC2154
# Prints the kubelet's kubeconfig, which makes a host a Kubernetes node. Needs the functions property and mentions.
# The script searches the running kubelet's command line, and also its unit, because a stopped kubelet rejoins when it starts. The unit's
# environment is searched only if ExecStart refers to variables. A missing file is ignored, because kubeadm's drop-in names kubeconfigs
# even on a host that never joined.

words= files= previous=
property kubelet.service MainPID
if mentions "/proc/${value:-0}/cmdline" kubeconfig; then
    words=$({ tr '\000' ' ' < "/proc/$value/cmdline"; } 2>/dev/null) || words=
fi
property kubelet.service ExecStart; words="$words $values"
property kubelet.service Environment; variables=$values
for name in EnvironmentFile EnvironmentFiles; do
    property kubelet.service "$name"
    for word in $values; do case $word in /*) files="$files $word" ;; esac; done
done
case $words in *'$'*) words="$words $variables $(grep -hv '^ *#' $files /dev/null 2>/dev/null || :)" ;; esac
case $words in *kubeconfig*) ;; *) exit 0 ;; esac
set -f
for word in $(printf '%s' "$words" | tr "=\"'" '   '); do
    case $previous in
        --kubeconfig | --bootstrap-kubeconfig) if [ -f "$word" ]; then printf 'kubeconfig|%s\n' "$word"; fi ;;
    esac
    previous=$word
done
