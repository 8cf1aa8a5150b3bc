# shellcheck shell=sh
# Prints up to ten configuration files of kubeadm. KubeadmFile.cs reads the output. Needs file-search.sh.
# The guide keeps the first host's file in /tmp. Bootstrap tokens and the certificate key never leave the host.

configs() { trusted_files "$1" "$2" -name "$3" ! -name kubeadm-certificates.yaml -size -64k; }
{
    configs /etc/kubernetes 1 'kubeadm*.y*ml'
    configs /root 1 'kubeadm*.y*ml'
    configs /home 2 'kubeadm*.y*ml'
    configs /tmp 2 kubeadmcfg.yaml
} | head -n 10 | while IFS= read -r file; do
    printf 'kubeadm-file|%s|%s\n' "$file" "$(regular_text "$file" |
        sed -E 's/([ {](token|tlsBootstrapToken|certificateKey): *)[^,}]+/\1hidden/g' | base64 -w0)"
done
