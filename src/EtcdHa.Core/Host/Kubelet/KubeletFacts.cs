using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>What a host tells of its kubelet, its container runtimes and its programs for images.</summary>
/// <param name="Version">What <c>kubelet --version</c> said; empty when it did not tell, null when there is no program.</param>
/// <param name="ImageTools">Those of <see cref="ImageTool.Names"/> that are there.</param>
internal sealed record KubeletFacts(string? Version, IReadOnlyList<ObservedRuntime> Runtimes, IReadOnlyList<string> ImageTools)
{
    /// <summary>Where the kubelet's program is; null when there is none.</summary>
    public string? Program { get; init; }

    /// <summary>The host's name, of which the kubelet makes the node's in lower case; null when it did not tell.</summary>
    public string? HostName { get; init; }

    /// <summary><c>v1</c> or <c>v2</c>; null when it did not tell.</summary>
    public string? CgroupVersion { get; init; }

    /// <summary>The kubeconfig of a kubelet that belongs to a Kubernetes cluster; null when the kubelet has none.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary><c>answer PROGRAM …</c> runs a program that may hang: then it is as good as one that does not tell.</summary>
    public const string AnswerFunction = """
        answer() {
            command -v "$1" >/dev/null 2>&1 || return 1
            if command -v timeout >/dev/null 2>&1; then timeout 8 "$@" 2>/dev/null; else "$@" 2>/dev/null; fi
        }

        """;

    // The kubelet is the program that its unit's own file starts: our drop-in names the one of before. Of containerd's configuration,
    // which may hold passwords of registries, only the lines about plugins, cgroups, config_path and the sandbox image leave the host.
    // containerd itself reads it: imports, defaults and older forms. started_with UNIT OPTION prints an option of a running unit.
    private const string Script = AnswerFunction + """
        lines() { sed "s/^/$1|/"; }
        socket() {
            runtime=$1; shift
            for path; do
                if [ -S "$path" ]; then printf 'socket|%s|%s\n' "$runtime" "$path"; return 0; fi
            done
            return 1
        }
        started_with() {
            pid=$(systemctl show -p MainPID "$1" | sed -n 's/^MainPID=//p') || pid=
            tr '\0' '\n' < "/proc/${pid:-0}/cmdline" | sed -n "/^--$2\$/{n;p;}; s/^--$2=//p" | tail -n 1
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
            # What is the default stands behind a # there.
            [ -n "$settings" ] || settings=$(answer crio config | sed 's/^# *//' | crio_lines) || settings=
            if [ -n "$settings" ]; then printf '%s\n' "$settings"
            else
                for file in /etc/crio/crio.conf /etc/crio/crio.conf.d/*; do
                    if [ -f "$file" ]; then crio_lines < "$file"; fi
                done
            fi | lines crio-config
        }
        docker_facts() {
            driver=$(answer docker info --format '{{.CgroupDriver}}') || driver=
            if [ -z "$driver" ] && [ -r /etc/docker/daemon.json ]; then
                driver=$(sed -n 's/.*native\.cgroupdriver=\([a-z]*\).*/\1/p' /etc/docker/daemon.json)
            fi
            printf '%s\n' "$driver" | lines docker-driver
        }
        cri_dockerd_facts() {
            answer cri-dockerd --help | sed -n "s/.*--$sandbox string.*(default \"\(.*\)\").*/\1/p" | lines cri-dockerd-sandbox || :
            started_with cri-docker "$sandbox" | lines cri-dockerd-sandbox
        }
        unit=$(systemctl show -p FragmentPath -- kubelet.service 2>/dev/null | sed -n 's/^FragmentPath=//p') || unit=
        started=$(sed -n 's/^ExecStart=[-@:+!]*//p' "$unit" 2>/dev/null | tail -n 1) || started=
        for kubelet in "${started%% *}" /usr/bin/kubelet /usr/local/bin/kubelet /opt/bin/kubelet; do
            case $kubelet in /*/kubelet) [ -x "$kubelet" ] || continue ;; *) continue ;; esac
            printf 'kubelet-program|%s\nkubelet|%s\n' "$kubelet" "$("$kubelet" --version 2>/dev/null | cut -d' ' -f2)"
            break
        done
        printf 'host-name|%s\n' "$(uname -n)"
        if [ -e /sys/fs/cgroup/cgroup.controllers ]; then echo 'cgroup|v2'; else echo 'cgroup|v1'; fi
        if socket containerd /var/run/containerd/containerd.sock /run/containerd/containerd.sock; then containerd_facts; fi
        if socket crio /var/run/crio/crio.sock /run/crio/crio.sock; then crio_facts; fi
        docker= sandbox=pod-infra-container-image
        if socket cri-dockerd /var/run/cri-dockerd.sock /run/cri-dockerd.sock; then docker=yes; cri_dockerd_facts; fi
        if socket docker /var/run/docker.sock /run/docker.sock; then
            docker=yes
            started_with kubelet "$sandbox" | lines docker-sandbox
        fi
        if [ -n "$docker" ]; then docker_facts; fi

        """;

    public static HostQuery<KubeletFacts> Query { get; } = new(
        Script + $$"""
            for tool in {{PosixShell.Join(ImageTool.Names)}}; do
                if command -v "$tool" >/dev/null 2>&1; then printf 'tool|%s\n' "$tool"; fi
            done
            """.ReplaceLineEndings("\n"),
        answer => new(answer.Value("kubelet"), RuntimeFacts.Read(answer.Text), answer.Values("tool"))
        {
            Program = answer.Value("kubelet-program"),
            HostName = answer.Value("host-name"),
            CgroupVersion = answer.Value("cgroup"),
            Kubeconfig = answer.Of(KubernetesNode.KubeconfigQuery),
        })
    {
        Needs = [KubernetesNode.KubeconfigQuery],
    };
}
