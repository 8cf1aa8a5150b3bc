using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Writes the commands that an operator runs on a host.</summary>
internal static class ShellSteps
{
    /// <summary>Returns a sentence, followed by one indented line for each command. Such a line is never wrapped.</summary>
    public static string Step(string sentence, params IEnumerable<string> commands)
        => string.Join('\n', commands.Select(command => $"      sudo {command}").Prepend(sentence));

    public static string Steps(params IEnumerable<string> steps) => string.Join('\n', steps);

    /// <summary>Returns a text as one word of a shell command. It is quoted only if necessary.</summary>
    public static string Word(string text)
        => text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "/._-:,=@".Contains(c, StringComparison.Ordinal))
            ? text
            : PosixShell.Quote(text);

    /// <summary>Returns the start of an etcdctl command. Before etcd 3.4, etcdctl uses the v2 API by default.</summary>
    public static string Etcdctl(EtcdTopology topology, string program = "etcdctl")
        => IsEtcdBefore(topology, new(3, 4)) ? $"env ETCDCTL_API=3 {program}" : program;

    /// <summary>False if the topology's etcd version is unknown.</summary>
    public static bool IsEtcdBefore(EtcdTopology topology, Version version)
        => EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is { } own && own < version;

    /// <summary>Returns etcdctl's options for a member's own host.</summary>
    public static string ClientOptions(EtcdTopology topology, EtcdMember member)
    {
        return $"--endpoints {Word(member.ListenClientUrl(topology))} --cacert {PathOf(KubeadmCertificates.CaCertificateFile)} "
            + $"--cert {PathOf(KubeadmCertificates.PeerName + ".crt")} --key {PathOf(KubeadmCertificates.PeerName + ".key")}";

        string PathOf(string file) => Word(member.PathOf(topology, file));
    }
}
