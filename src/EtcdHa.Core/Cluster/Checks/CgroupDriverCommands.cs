using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// The commands that give a Kubernetes node's kubelet and runtime the same cgroup driver. They leave the kubelet's config.yaml alone,
/// because kubeadm writes that file again at each upgrade.
/// </summary>
internal static class CgroupDriverCommands
{
    public const string ContainerdFile = "/etc/containerd/config.toml";
    public const string RestartContainerd = "systemctl restart containerd";

    private const string NewFile = ContainerdFile + ".new";

    /// <param name="lines">The relevant lines of containerd's file; none if the file does not exist.</param>
    public static string[] For(ObservedRuntime runtime, KubeletInUse kubelet, string[] lines)
    {
        // Older releases ignore the setting, or cannot verify a file.
        bool canAdd = runtime.Version >= new Version(1, 5);
        if (runtime.Runtime != EtcdContainerRuntime.Containerd || ContainerdConfig.Read(lines) is not { } config)
        {
            return [ForKubelet(runtime, kubelet)];
        }

        string value = kubelet.CgroupDriver == "systemd" ? "true" : "false";
        string edit = $"sed -i.bak -E 's/(SystemdCgroup *= *).*/\\1{value}/' {ContainerdFile}";
        if (config.SystemdCgroup is not null)
        {
            return [edit, RestartContainerd];
        }

        if (canAdd && lines.Length == 0)
        {
            return [ShellSteps.Shell($"mkdir -p /etc/containerd && containerd config default > {ContainerdFile}"), edit, RestartContainerd];
        }

        // The name comes from the host, and becomes part of a command.
        bool hasPlainName = config.RuntimeName.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        return canAdd && hasPlainName ? AddSetting(config, lines, value) : [ForKubelet(runtime, kubelet)];
    }

    // The file may define the tables in a form that the lines do not show, so containerd verifies a copy first.
    private static string[] AddSetting(ContainerdConfig config, string[] lines, string value)
    {
        string runtime = $"containerd.runtimes.{config.RuntimeName}";
        List<string> commands = [ShellSteps.Shell($"(cat {ContainerdFile}; echo) > {NewFile}")];

        // A runtime's table replaces the default one, which has the type.
        if (config.RuntimeType is null)
        {
            commands.Add(AddLine(config.RuntimePlugin, runtime, "runtime_type = \"io.containerd.runc.v2\"", lines));
        }

        return
        [
            .. commands,
            AddLine(config.RuntimePlugin, $"{runtime}.options", $"SystemdCgroup = {value}", lines),
            ShellSteps.Shell($"containerd --config {NewFile} config dump > /dev/null && mv -b -S .bak {NewFile} {ContainerdFile}"),
            RestartContainerd,
        ];
    }

    private static string AddLine(string plugin, string table, string line, string[] lines)
    {
        // The dots also match either kind of quotes.
        string header = $@"^\s*\[plugins..?{plugin}.?.{table}]";
        string script = lines.Any(found => Regex.IsMatch(found, header))
            ? $"/{header}/a {line}"
            : $"$a [plugins.\"{plugin}\".{table}]\\n{line}";
        return $"sed -i -E {PosixShell.Quote(script)} {NewFile}";
    }

    // A flag overrides the kubelet's file, and kubeadm keeps the flags at an upgrade.
    private static string ForKubelet(ObservedRuntime runtime, KubeletInUse kubelet)
    {
        const string Flags = "/var/lib/kubelet/kubeadm-flags.env";
        return kubelet.DriverFile switch
        {
            null => $"sed -i.bak 's/--cgroup-driver=[a-z]*/--cgroup-driver={runtime.CgroupDriver}/' {Flags}",
            "/var/lib/kubelet/config.yaml"
                => $"sed -i.bak -E 's/^KUBELET_KUBEADM_ARGS=\"/&--cgroup-driver={runtime.CgroupDriver} /' {Flags}",
            string file => $"sed -i.bak -e '/^cgroupDriver:/d' -e '$a cgroupDriver: {runtime.CgroupDriver}' {PosixShell.Word(file)}",
        };
    }
}
