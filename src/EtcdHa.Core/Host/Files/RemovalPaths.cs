using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Files;

/// <summary>The paths of a member's files on its host.</summary>
internal sealed class RemovalPaths(EtcdTopology topology, EtcdMember member, KubeletOptions options)
{
    /// <summary>
    /// Relative to the certificates directory. An uninstall keeps the other files there, such as a control plane's certificates.
    /// </summary>
    public static IReadOnlyList<string> CertificateFiles { get; } =
        [.. KubeadmCertificates.LeafNames.Append(KubeadmCertificates.CaName).SelectMany(n => new[] { n + ".crt", n + ".key" })];

    public string Manifest => UnixPath.Join(options.ManifestDirectory, "etcd.yaml");
    public IReadOnlyList<string> Kubelet => [options.DropInPath, options.ConfigPath];

    /// <summary>A running kubelet that has this argument uses this member's KubeletConfiguration file.</summary>
    public string KubeletArgument => "--config=" + options.ConfigPath;

    public string Certificates => topology.CertificatesDir;
    public string Data => topology.DataDir;
    public string Log => MemberItems.WalDirectory(topology, member);

    public IReadOnlyList<string> All =>
    [
        Manifest, MemberItems.StoppedManifestPath, .. Kubelet, MemberItems.KubeadmConfigPath, UnixPath.Join(Data, "member"),
        .. BackupUnits.Paths,
        .. CertificateFiles.Select(file => UnixPath.Join(Certificates, file)),
    ];

    /// <summary>A query for those of <see cref="All"/> that exist.</summary>
    public HostQuery<IReadOnlyList<string>> ExistingQuery
        => new("", answer => [.. All.Where(path => answer.State.Paths[path].Kind != PathKind.Absent)])
        {
            Items = [.. All.Select(path => new DirectoryItem(path, 0, Enforce: false))],
        };

    public static RemovalPaths Of(EtcdTopology topology, EtcdMember member) => new(topology, member, KubeletOptions.Of(topology, member));
}
