# shellcheck shell=bash
# The company profile: a cluster that was built without the module, in a company's network. README.md describes it.
# infra0 to infra2 are the members, and infra3 is a spare. infra4 is the control plane, the bastion and the DNS server.

COMPANY=$LAB_STATE/company

apply_company() {
    local host number jobs=()
    need_host infra4
    lab_is_real || die "the company profile needs a real kubelet; first: lab reinstall real"
    [ ! -e "$COMPANY" ] || die "the hosts already have the company profile; first: lab reinstall real"
    mkdir "$COMPANY"
    start_company_dns
    make_company_pki
    for host in $(lab_hosts); do run_script "$host" company; done
    for number in 0 1 2; do
        copy_company_certificates "infra$number"
        run_script "infra$number" company-etcd "$number" "$(host_address "infra$number")" >/dev/null &
        jobs+=($!)
    done
    for number in "${jobs[@]}"; do wait "$number" || die "a member did not start"; done
    copy_company_certificates infra4
    run_script infra4 company-control-plane >/dev/null
    make_company_home

    # Port 22 is for the lab's own logins.
    inside_network nft -f - <<END
add table inet company
add chain inet company firewall { type filter hook output priority 0; }
add rule inet company firewall oif lo accept
add rule inet company firewall ip daddr $(host_address infra4) tcp dport 2222 accept
add rule inet company firewall ip daddr 10.0.0.0/24 tcp dport != 22 drop
END
    start_delay 100
}

end_company() {
    end_cgroup dns
    rm -rf "$COMPANY"
}

# dnsmasq reads the zone again whenever the file changes. This machine does not use the server, so it resolves none of the names.
start_company_dns() {
    mkdir "$COMPANY/dns"
    cat >"$COMPANY/dns/zone" <<END
$(host_address infra0) etcd0.corp.test
$(host_address infra1) etcd1.corp.test
$(host_address infra2) etcd2.corp.test
$(host_address infra3) etcd3.corp.test
$(host_address infra4) k8s.corp.test
END
    (
        join_cgroup dns
        nsenter --net="/run/netns/$(host_netns infra4)" \
            dnsmasq --conf-file= --pid-file= --user=root --no-resolv --no-hosts --local=/#/ --hostsdir="$COMPANY/dns"
    ) 9>&- </dev/null >/dev/null
}

make_company_pki() {
    local number names
    mkdir "$COMPANY/pki"
    sh "$LAB_DIR/scripts/company-pki" "$COMPANY/pki" 2>/dev/null
    for number in 0 1 2; do
        names="DNS:etcd$number.corp.test,DNS:infra$number,DNS:localhost,IP:$(host_address "infra$number"),IP:127.0.0.1,IP:::1"
        issue_company_certificate "infra$number" etcd/server "infra$number" serverAuth,clientAuth "$names"
        issue_company_certificate "infra$number" etcd/peer "infra$number" serverAuth,clientAuth "$names"
        issue_company_certificate "infra$number" etcd/healthcheck-client kube-etcd-healthcheck-client clientAuth
        issue_company_certificate "infra$number" apiserver-etcd-client kube-apiserver-etcd-client clientAuth
    done
    issue_company_certificate infra4 apiserver-etcd-client kube-apiserver-etcd-client clientAuth
}

issue_company_certificate() { # HOST FILE COMMON-NAME USAGES [NAMES]
    local pki=$COMPANY/pki/$1/pki
    install -D -m 0644 "$COMPANY/pki/etcd-ca.crt" "$pki/etcd/ca.crt"
    openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=$3" -keyout "$pki/$2.key" -out "$pki/$2.crt" \
        -CA "$COMPANY/pki/etcd-ca.crt" -CAkey "$COMPANY/pki/etcd-ca.key" -addext basicConstraints=critical,CA:FALSE \
        -addext keyUsage=critical,digitalSignature,keyEncipherment -addext "extendedKeyUsage=$4" ${5:+-addext "subjectAltName=$5"} 2>/dev/null
}

copy_company_certificates() { # HOST
    tar -C "$COMPANY/pki/$1" -c pki | ssh_to "$1" 'sudo -n mkdir -p /etc/kubernetes && sudo -n tar -C /etc/kubernetes -x'
}

# The operator's OpenSSH files know the hosts only by name. ssh ignores $HOME, so the ProxyCommand names the configuration.
make_company_home() {
    local ssh=$COMPANY/home/.ssh address name
    mkdir -p "$ssh"
    cp "$LAB_STATE/id_ed25519" "$ssh/"
    { cat "$COMPANY/dns/zone" && echo "$(host_address infra4) $(host_address infra4)"; } | while read -r address name; do
        sed -n "s/^$address,[^ ]*/[$name]:2222/p" "$LAB_STATE/known_hosts"
    done >"$ssh/known_hosts"
    cat >"$ssh/config" <<END
Host bastion
  HostName $(host_address infra4)
Host *.corp.test
  ProxyCommand ssh -F $ssh/config -W %h:%p bastion
Host bastion *.corp.test
  User operator
  Port 2222
  IdentityFile $ssh/id_ed25519
  UserKnownHostsFile $ssh/known_hosts
END
}
