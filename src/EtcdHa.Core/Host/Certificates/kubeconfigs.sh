# shellcheck shell=sh disable=SC2154
# Prints the server and the client certificate of each of kubeadm's kubeconfigs in $folder. The keys never leave the host.
# KubeadmNode.cs reads the output.

for name in admin super-admin controller-manager scheduler kubelet; do
    [ -f "$folder/$name.conf" ] || continue
    while read -r field text; do
        case $field in
            client-certificate-data:) printf 'kubeconfig-certificate|%s.conf|%s\n' "$name" "$text" ;;
            server:) printf 'kubeconfig-server|%s.conf|%s\n' "$name" "$text" ;;
            client-certificate:) printf 'kubeconfig-file|%s.conf\n' "$name" ;;
        esac
    done < "$folder/$name.conf"
done
