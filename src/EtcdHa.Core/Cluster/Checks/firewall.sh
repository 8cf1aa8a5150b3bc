# shellcheck shell=sh
# Finds the packet filter that drops or rejects incoming packets. HostFirewall.cs reads the output.

PATH=$PATH:/usr/sbin:/sbin
if command -v firewall-cmd >/dev/null && systemctl is-active -q firewalld; then echo 'firewall|firewalld'; exit 0; fi
if command -v ufw >/dev/null && LC_ALL=C ufw status 2>/dev/null | grep -q '^Status: active'; then echo 'firewall|ufw'; exit 0; fi
for tool in iptables ip6tables; do
    if command -v $tool >/dev/null && $tool -S INPUT 2>/dev/null | grep -qE ' (DROP|REJECT)'; then echo "firewall|$tool"; fi
done
for file in /etc/iptables/rules.v4 /etc/iptables/rules.v6 /etc/sysconfig/iptables /etc/sysconfig/ip6tables; do
    if [ -f $file ] && grep -q '^\*filter' $file; then echo "saved-rules|$file"; fi
done
nft_lines() { grep -E '^table |^\s*chain |hook input|drop|reject' | head -n 2000 | sed "s,^\s*,$1|,"; }
if command -v nft >/dev/null; then
    nft -t list ruleset 2>/dev/null | nft_lines nft
    for file in /etc/nftables.conf /etc/sysconfig/nftables.conf; do
        if [ -f $file ]; then nft_lines "nft:$file" < $file; fi
    done
fi
