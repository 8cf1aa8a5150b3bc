# shellcheck shell=sh disable=SC2154
# Prints the API server's manifest and processes. ApiServerFacts.cs reads the output. Needs $kubernetes (kubeadm's folder), processes.sh
# and the function start_time. Of each command line, only --etcd-servers and the path of the EncryptionConfiguration leave the host.

! [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] ||
    printf 'apiserver-manifest|%s\n' "$(head -c 262144 /etc/kubernetes/manifests/kube-apiserver.yaml | base64 -w0)"
for file in /etc/kubernetes/manifests/*; do
    case ${file##*/} in etcd.yaml | kube-apiserver.yaml | kube-controller-manager.yaml | kube-scheduler.yaml) continue ;; esac
    if [ -f "$file" ] && grep -qE '^  name: "?kube-apiserver"?$' "$file"; then printf 'apiserver-copy|%s\n' "$file"; fi
done
for id in $(processes_of "$kubernetes" kube-apiserver); do
    process=/proc/$id
    { read -r stat < "$process/stat"; } 2>/dev/null || continue
    set -- ${stat##*) }
    servers=$({ tr '\000\n' '\n ' < "$process/cmdline"; } 2>/dev/null |
        sed -n -e '/^--etcd[-_]servers=/p' -e '/^--etcd[-_]servers$/{' -e p -e n -e p -e '}' | tr '\n' '\037') || continue
    printf 'server|%s|%s|%s\n' "$id" "${20}" "$servers"
    words=$({ tr '\000' '\n' < "$process/cmdline"; } 2>/dev/null) || continue
    if printf '%s\n' "$words" | grep -qE '^--encryption-provider-config-automatic-reload(=true)?$'; then continue; fi
    file=$(printf '%s\n' "$words" | sed -n 's/^--encryption-provider-config=//p' | tail -n 1)
    [ -n "$file" ] || continue
    started=$(start_time "${20}")
    # A container still sees the old file if a mounted file was replaced.
    for seen in "$file" "$process/root$file"; do
        changed=$(stat -L -c %Y -- "$seen" 2>/dev/null) || continue
        [ "$changed" -le "$started" ] || printf 'newer-encryption-%s|%s\n' "$id" "$file"
    done
done
