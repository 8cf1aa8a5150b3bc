# shellcheck shell=sh disable=SC2154
# Reports the kubelet, the cgroup version and the container runtimes. KubeletFacts.cs reads the output.
# Needs the functions answer, mentions, prefixed and property.

lines() { prefixed "$1|"; }
socket() {
    runtime=$1; shift
    for path; do
        if [ -S "$path" ]; then printf 'socket|%s|%s\n' "$runtime" "$path"; return 0; fi
    done
    return 1
}
started_with() {
    property "$1.service" MainPID
    mentions "/proc/${value:-0}/cmdline" "--$2" || return 0
    tr '\0' '\n' < "/proc/$value/cmdline" | sed -n "/^--$2\$/{n;p;}; s/^--$2=//p" | tail -n 1
} 2>/dev/null
containerd_lines() {
    sed -nE '/^[[:space:]]*\[/{
            p
            d
        }
        /(password|auth|token)[^[:alnum:]]*=/d
        /^[[:space:]]*disabled_plugins[[:space:]]*=/{
            :more
            /\]/!{
                $!{
                    N
                    b more
                }
            }
            p
            d
        }
        /^[^=#]*config_path[^=]*=/{
            p
            d
        }
        /^[[:space:]]*version[[:space:]]*=|default_runtime_name|runtime_type|[Ss]ystemd_?[Cc]group|sandbox/p' | lines "$1"
}
containerd_facts() {
    answer containerd --version | lines containerd-version || :
    file=$(started_with containerd config)
    if dump=$(answer containerd ${file:+--config "$file"} config dump); then
        printf '%s\n' "$dump" | containerd_lines containerd-dump
    fi
    file=${file:-/etc/containerd/config.toml}
    if [ -r "$file" ]; then echo 'containerd-config|'; containerd_lines containerd-config < "$file"; fi
}
crio_lines() { sed -n -e '/cgroup_manager/p' -e '/pause_image[^_]/p'; }
crio_facts() {
    settings=$(answer crio status config | crio_lines) || settings=
    # "crio config" prints default values as comments.
    [ -n "$settings" ] || settings=$(answer crio config | sed 's/^# *//' | crio_lines) || settings=
    if [ -n "$settings" ]; then printf '%s\n' "$settings"
    else
        for file in /etc/crio/crio.conf /etc/crio/crio.conf.d/*; do
            if [ -f "$file" ]; then crio_lines < "$file"; fi
        done
    fi | lines crio-config
}
docker_facts() {
    driver=
    # A query would start a Docker that is activated by its socket, and Docker then adds firewall rules.
    if [ -z "$has_other" ] || systemctl is-active -q docker.service; then
        driver=$(answer docker info --format '{{.CgroupDriver}}') || driver=
    fi
    if [ -z "$driver" ] && [ -r /etc/docker/daemon.json ]; then
        driver=$(sed -n 's/.*native\.cgroupdriver=\([a-z]*\).*/\1/p' /etc/docker/daemon.json)
    fi
    printf '%s\n' "$driver" | lines docker-driver
}
cri_dockerd_facts() {
    answer cri-dockerd --help | sed -n "s/.*--$sandbox string.*(default \"\(.*\)\").*/\1/p" | lines cri-dockerd-sandbox || :
    started_with cri-docker "$sandbox" | lines cri-dockerd-sandbox
}
property kubelet.service FragmentPath
started=
if [ -f "$value" ]; then
    while IFS= read -r line || [ -n "$line" ]; do
        case $line in ExecStart=*) started=${line#*=}; started=${started#"${started%%[!@:+!-]*}"} ;; esac
    done < "$value"
fi
for kubelet in "${started%% *}" /usr/bin/kubelet /usr/local/bin/kubelet /opt/bin/kubelet; do
    case $kubelet in /*/kubelet) [ -x "$kubelet" ] || continue ;; *) continue ;; esac
    version=$("$kubelet" --version 2>/dev/null) || :
    version=${version#* }
    printf 'kubelet-program|%s\nkubelet|%s\n' "$kubelet" "${version%% *}"
    break
done
prefixed 'host-name|' < /proc/sys/kernel/hostname
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then echo 'cgroup|v2'; else echo 'cgroup|v1'; fi
has_other=
if socket containerd /var/run/containerd/containerd.sock /run/containerd/containerd.sock; then has_other=yes; containerd_facts; fi
if socket crio /var/run/crio/crio.sock /run/crio/crio.sock; then has_other=yes; crio_facts; fi
docker= sandbox=pod-infra-container-image
if socket cri-dockerd /var/run/cri-dockerd.sock /run/cri-dockerd.sock; then docker=yes has_other=; cri_dockerd_facts; fi
if socket docker /var/run/docker.sock /run/docker.sock; then
    docker=yes
    started_with kubelet "$sandbox" | lines docker-sandbox
fi
if [ -n "$docker" ]; then docker_facts; fi
