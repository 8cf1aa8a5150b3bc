using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Managers;

/// <summary>Writes the commands that an operator runs on a host.</summary>
internal static class ShellSteps
{
    public const string Kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

    /// <summary>Returns the options that send kubectl to one API server. For null, kubectl uses the server in admin.conf.</summary>
    public static string[] KubectlServer(Uri? url) => url is null ? [] : [$"--server={url}", "--tls-server-name=kubernetes"];

    /// <summary>Returns a sentence, followed by commands that run as root.</summary>
    public static Message Step(Message sentence, params IEnumerable<string> commands)
        => commands.Aggregate(sentence, (before, command) => before + Command($"sudo {command}"));

    public static CommandLine Command(string text) => new(text, CommandShell.Posix);

    /// <summary>Returns a command that runs a script, so that sudo applies to all of it.</summary>
    public static string Shell(string script) => $"sh -c {PosixShell.Quote(script)}";

    /// <summary>Returns the start of an etcdctl command. Before etcd 3.4, etcdctl uses the v2 API by default.</summary>
    public static string Etcdctl(EtcdTopology topology) => IsEtcdBefore(topology, new(3, 4)) ? "env ETCDCTL_API=3 etcdctl" : "etcdctl";

    /// <summary>Returns the start of an etcdctl command that connects to a member from that member's host.</summary>
    public static string Etcdctl(EtcdTopology topology, EtcdMember member)
        => $"{Etcdctl(topology)} --endpoints {PosixShell.Word(member.ListenClientUrl(topology))} {TlsOptions(topology, member)}";

    public static Message RemoveMember(EtcdTopology topology, EtcdMember healthy, string id)
        => Step($"On {healthy}, run:", $"{Etcdctl(topology, healthy)} member remove {id}");

    /// <summary>False if the topology's etcd version is unknown.</summary>
    public static bool IsEtcdBefore(EtcdTopology topology, Version version)
        => EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is { } own && own < version;

    /// <summary>Returns the TLS options of etcdctl or curl for a member's own host.</summary>
    public static string TlsOptions(EtcdTopology topology, EtcdMember member)
    {
        return $"--cacert {PathOf(KubeadmCertificates.CaCertificateFile)} "
            + $"--cert {PathOf(KubeadmCertificates.PeerName + ".crt")} --key {PathOf(KubeadmCertificates.PeerName + ".key")}";

        string PathOf(string file) => PosixShell.Word(member.PathOf(topology, file));
    }
}
