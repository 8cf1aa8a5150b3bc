using System.Globalization;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.PrintedCommands;

/// <summary>Writes the commands that an operator runs on a host.</summary>
internal static class ShellSteps
{
    public const string Kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

    /// <summary>Stands for the members of a step. The planner can then merge equal steps, and names the members last.</summary>
    public const string Hosts = "{hosts}";

    public const string OnHosts = $"On {Hosts}, run:";

    public static CommandLine RestartKubelet { get; } = new("sudo systemctl restart kubelet", Effect.MayStartPod);

    /// <summary>Returns the options that send kubectl to one API server. For null, kubectl uses the server in admin.conf.</summary>
    public static string[] KubectlServer(Uri? url) => url is null ? [] : [$"--server={url}", "--tls-server-name=kubernetes"];

    /// <summary>Returns a sentence, followed by commands that run as root.</summary>
    public static Message Step(Effect effects, Message sentence, params IEnumerable<string> commands)
        => Step(sentence, Sudo(effects, commands));

    public static Message Step(Message sentence, params IEnumerable<CommandLine> commands)
        => commands.Aggregate(sentence, (before, command) => before + command);

    public static CommandLine[] Sudo(Effect effects, params IEnumerable<string> commands)
        => [.. commands.Select(command => new CommandLine($"sudo {command}", effects))];

    /// <summary>Returns the commands with the sentence that names their hosts; empty without commands.</summary>
    public static Message Run(IReadOnlyList<CommandLine> commands) => commands.Count == 0 ? Message.Empty : Step(OnHosts, commands);

    /// <summary>Returns a remedy and its commands for one member.</summary>
    public static Message For(EtcdMember member, Message remedy, IReadOnlyList<CommandLine> commands)
        => Naming(commands.Count == 0 ? remedy : remedy + " " + Run(commands), [member]);

    /// <summary>Replaces <see cref="Hosts"/> with the members' names.</summary>
    public static Message Naming(Message text, IReadOnlyList<EtcdMember> members)
        => text.WithProse((line, _) => line.Replace(Hosts, string.Join(", ", members), StringComparison.Ordinal));

    /// <summary>Returns the command that copies the data directory to a place where the status finds it.</summary>
    public static CommandLine CopyData(EtcdTopology topology)
        => new($"sudo cp -a {PosixShell.Word(topology.DataDir)}/. {OtherDatabase.CopyPrefix}$(date +%s)", Effect.ChangesHost);

    /// <summary>Makes each command that hides or deletes the data directory copy it first, and stop if that fails.</summary>
    public static Message WithCopy(Message text, EtcdTopology topology)
    {
        string copy = $"sudo mkdir -p {PosixShell.Word(topology.DataDir)} && {CopyData(topology)}";
        return new([.. text.Lines.Select(line => line.Command is { Effects: Effect.HidesData or Effect.DeletesData } command
            ? line with { Command = command with { Text = $"{copy} && {command.Text}" } }
            : line)]);
    }

    /// <summary>Makes the first command that stops etcd also move further manifests out of the kubelet's folder.</summary>
    public static Message WithManifestsMoved(Message text, IEnumerable<string> paths)
    {
        var lines = text.Lines.ToList();
        int index = lines.FindIndex(line => line.Command?.Effects == Effect.StopsEtcd);
        if (index >= 0)
        {
            CommandLine stop = lines[index].Command!;
            lines[index] = lines[index] with { Command = stop with { Text = $"sudo {MoveAside(paths)}; {stop.Text}" } };
        }

        return new([.. lines]);
    }

    /// <summary>Returns the command that moves files out of the kubelet's folder, and overwrites none.</summary>
    public static string MoveAside(IEnumerable<string> manifests)
        => $"mv --backup=numbered -t {KubeadmNode.Folder} -- {string.Join(' ', manifests.Select(PosixShell.Word))}";

    /// <summary>Returns a command that runs a script, so that sudo applies to all of it.</summary>
    public static string Shell(string script) => $"sh -c {PosixShell.Quote(script)}";

    /// <summary>Returns the start of an etcdctl command. Before etcd 3.4, etcdctl uses the v2 API by default.</summary>
    public static string Etcdctl(EtcdTopology topology) => IsEtcdBefore(topology, new(3, 4)) ? "env ETCDCTL_API=3 etcdctl" : "etcdctl";

    /// <summary>Returns the start of an etcdctl command that connects to a member from that member's host.</summary>
    public static string Etcdctl(EtcdTopology topology, EtcdMember member)
        => $"{Etcdctl(topology)} --endpoints {PosixShell.Word(member.ListenClientUrl(topology))} {TlsOptions(topology, member)}";

    public static Message RemoveMember(EtcdTopology topology, EtcdMember healthy, string id)
    {
        string command = topology.ManagedBy == EtcdManager.Systemd
            ? $"{Etcdctl(topology, healthy)} member remove {id}"
            : Request(topology, healthy, "cluster/member/remove", $$"""{"ID":"{{DecimalId(id)}}"}""");
        return Step(Effect.ChangesCluster, $"On {healthy}, run:", command);
    }

    /// <summary>Returns the command that sets a member's peer URL. It runs on the endpoint's host.</summary>
    /// <param name="id">Null if the operator must supply it.</param>
    public static string UpdateMember(EtcdTopology topology, EtcdMember endpoint, string? id, string peerUrl)
    {
        if (topology.ManagedBy == EtcdManager.Systemd)
        {
            return $"{Etcdctl(topology, endpoint)} member update {id ?? "<member ID>"} --peer-urls {PosixShell.Word(peerUrl)}";
        }

        // etcd may still be starting at its new address. curl also retries after a timeout, so the retries need a limit of their own.
        const string Retries = "--retry 60 --retry-delay 2 --retry-max-time 120 --retry-connrefused ";
        string update = $$"""{"ID":"{{(id is null ? "<decimal member ID>" : DecimalId(id))}}","peerURLs":["{{peerUrl}}"]}""";
        return Request(topology, endpoint, "cluster/member/update", update, Retries);
    }

    /// <summary>
    /// Returns the command that sends a request to etcd's JSON gateway from the endpoint's host. A host with a static pod has no etcdctl,
    /// and root must not run the container's.
    /// </summary>
    public static string Request(EtcdTopology topology, EtcdMember endpoint, string method, string json, string curlOptions = "")
    {
        string url = $"{endpoint.ListenClientUrl(topology)}/{(IsEtcdBefore(topology, new(3, 4)) ? "v3beta" : "v3")}/{method}";

        // etcd may never answer a request that it has forwarded to a dead leader.
        string options = $"-gsS --noproxy '*' --max-time 30 {curlOptions}{TlsOptions(topology, endpoint)}";

        // curl -f hides etcd's error, and --fail-with-body needs curl 7.76. Only a successful response has a header field.
        return $"curl {options} -d {PosixShell.Word(json)} {PosixShell.Word(url)} "
            + """| awk '{print} /"header"/{ok=1} END{exit !ok}'""";
    }

    /// <summary>False if the topology's etcd version is unknown.</summary>
    public static bool IsEtcdBefore(EtcdTopology topology, Version version)
        => EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is { } own && own < version;

    private static string DecimalId(string id) => Convert.ToUInt64(id, 16).ToString(CultureInfo.InvariantCulture);

    // etcdctl and curl have the same names for these options.
    private static string TlsOptions(EtcdTopology topology, EtcdMember member)
    {
        return $"--cacert {PathOf(KubeadmCertificates.CaCertificateFile)} "
            + $"--cert {PathOf(KubeadmCertificates.PeerName + ".crt")} --key {PathOf(KubeadmCertificates.PeerName + ".key")}";

        string PathOf(string file) => PosixShell.Word(member.PathOf(topology, file));
    }
}
