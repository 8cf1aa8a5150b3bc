# shellcheck shell=bash
# A network namespace with a bridge and one link per host. It has no connection to the machine's own network.

WORKSTATION_MAC=02:00:0a:00:00:01

host_address() { echo "10.0.0.$((6 + ${1#infra}))"; }
host_address6() { echo "fd00:10::$((6 + ${1#infra}))"; }
host_mac() { printf '02:00:0a:00:00:%02x\n' $((6 + ${1#infra})); }
host_netns() { echo "$LAB_NETNS-$1"; }
cable() { echo "to-$1"; }

has_netns() { [ -e "/run/netns/$1" ] && ip netns pids "$1" >/dev/null 2>&1; }

network_up() {
    # No "grep -q" here: under pipefail, a reader that exits early can make the pipeline fail, which would delete a network in use.
    has_netns "$LAB_NETNS" && [[ $(ip -n "$LAB_NETNS" addr show 2>/dev/null) == *fd00:10::1/* ]] && return
    remove_netns "$LAB_NETNS"
    ip netns add "$LAB_NETNS"
    ip -n "$LAB_NETNS" link set lo up
    # Give the bridge a fixed MAC address. Otherwise it takes the address of one of its links, and loses it when that link is deleted. The
    # other hosts could then not reach this machine until they have resolved the new address.
    ip -n "$LAB_NETNS" link add br0 address "$WORKSTATION_MAC" type bridge forward_delay 0 mcast_snooping 0
    ip -n "$LAB_NETNS" link set br0 up
    add_workstation_addresses br0
}

add_workstation_addresses() { # DEVICE
    ip -n "$LAB_NETNS" addr add 10.0.0.1/24 dev "$1"
    ip -n "$LAB_NETNS" addr add fd00:10::1/64 dev "$1" nodad
}

# Moves this machine's addresses from the bridge to the far end of a slow wire. Many kernels have no netem, so wirefilter is the wire.
start_delay() { # MILLISECONDS of a round trip
    local tap
    ip -n "$LAB_NETNS" addr flush dev br0 scope global
    ip -n "$LAB_NETNS" link set br0 address 02:00:0a:00:00:02 arp off
    for tap in workstation to-workstation; do
        ip -n "$LAB_NETNS" tuntap add "$tap" mode tap
        ip -n "$LAB_NETNS" link set "$tap" txqueuelen 10000 up
    done
    ip -n "$LAB_NETNS" link set to-workstation master br0
    ip -n "$LAB_NETNS" link set workstation address "$WORKSTATION_MAC"
    add_workstation_addresses workstation
    (
        join_cgroup delay
        # dpipe refuses to be the leader of a session, so a shell starts it.
        inside_network setsid --fork sh -c '"$@" &' sh \
            dpipe vde_plug tap://workstation = wirefilter -d $(($1 / 2)) = vde_plug tap://to-workstation
    ) 9>&- </dev/null &>"$LAB_STATE/delay.log"
    try_for 10 wire_is_connected || die "wirefilter did not start; see $LAB_STATE/delay.log"
}

wire_is_connected() { [[ $(ip -n "$LAB_NETNS" link show) != *'workstation: <NO-CARRIER'* ]]; }

end_delay() {
    ip -n "$LAB_NETNS" link show workstation &>/dev/null || return 0
    end_cgroup delay
    ip -n "$LAB_NETNS" link delete workstation
    ip -n "$LAB_NETNS" link delete to-workstation
    ip -n "$LAB_NETNS" link set br0 address "$WORKSTATION_MAC" arp on
    add_workstation_addresses br0
}

network_down() { remove_netns "$LAB_NETNS"; }

# An interrupted `ip netns add` can leave a file without a namespace, possibly with a mount on it.
remove_netns() {
    [ -e "/run/netns/$1" ] || return 0
    ip netns delete "$1" 2>/dev/null || { umount -l "/run/netns/$1" 2>/dev/null || true; rm -f "/run/netns/$1"; }
}

# plug_veth HOST: creates the host's namespace, and a link from the bridge to its eth0.
plug_veth() {
    local ns
    ns=$(host_netns "$1")
    unplug "$1"
    ip netns add "$ns"
    ip -n "$LAB_NETNS" link add "$(cable "$1")" type veth peer name eth0 address "$(host_mac "$1")" netns "$ns"
    ip -n "$ns" link set lo up
    ip -n "$ns" link set eth0 up
    ip -n "$ns" addr add "$(host_address "$1")/24" dev eth0
    ip -n "$ns" addr add "$(host_address6 "$1")/64" dev eth0 nodad
    ip -n "$LAB_NETNS" link set "$(cable "$1")" master br0 up
}

# unplug HOST: deletes the link first, so that a dying host sends nothing more. Its peers must see a timeout, not a closed connection.
unplug() {
    ip -n "$LAB_NETNS" link delete "$(cable "$1")" 2>/dev/null || true
    remove_netns "$(host_netns "$1")"
}

# Only the network changes. The command keeps the current folder and the mounts, so `lab` also works inside.
inside_network() { nsenter --net="/run/netns/$LAB_NETNS" "$@"; }
