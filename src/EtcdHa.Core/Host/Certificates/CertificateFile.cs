using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>A certificate on a host, with the files that belong to it.</summary>
/// <param name="Name">What it is for, as kubeadm names it.</param>
/// <param name="KeyPath">Its key; null: of a CA, which need not be there.</param>
/// <param name="CaPath">The CA's file it is used with; null: it is that.</param>
internal sealed record CertificateFile(string Name, string Path, string? KeyPath, string? CaPath)
{
    /// <summary>A member's, as its etcd was told: flags that are not given mean the page's places.</summary>
    /// <param name="flags">What its etcd runs with; null: none runs.</param>
    public static IReadOnlyList<CertificateFile> OfMember(string directory, EtcdCommandLine? flags)
    {
        string authority = flags?["trusted-ca-file"] ?? Place(directory, KubeadmCertificates.CaName, ".crt");
        string peerAuthority = flags?["peer-trusted-ca-file"] ?? authority;
        return
        [
            new(KubeadmCertificates.CaName, authority, null, null),
            .. peerAuthority == authority
                ? [] : new CertificateFile[] { new(KubeadmCertificates.CaName, peerAuthority, null, null) },
            Named(KubeadmCertificates.ServerName, flags?["cert-file"], flags?["key-file"], authority),
            Named(KubeadmCertificates.PeerName, flags?["peer-cert-file"], flags?["peer-key-file"], peerAuthority),
            Named(KubeadmCertificates.HealthcheckClientName, null, null, authority),
            Named(KubeadmCertificates.ApiServerClientName, null, null, authority),
        ];

        CertificateFile Named(string name, string? certificate, string? key, string ca)
            => new(name, certificate ?? Place(directory, name, ".crt"), key ?? Place(directory, name, ".key"), ca);
    }

    /// <summary>Those an API server uses for etcd.</summary>
    /// <param name="manifest">What its manifest says of them; null: nothing.</param>
    public static IReadOnlyList<CertificateFile> OfApiServer(string directory, ApiServerManifest? manifest)
    {
        const string Client = KubeadmCertificates.ApiServerClientName;
        string authority = manifest?[ApiServerManifest.CaFileFlag] ?? Place(directory, KubeadmCertificates.CaName, ".crt");
        return
        [
            new(KubeadmCertificates.CaName, authority, null, null),
            new(
                Client,
                manifest?[ApiServerManifest.CertFileFlag] ?? Place(directory, Client, ".crt"),
                manifest?[ApiServerManifest.KeyFileFlag] ?? Place(directory, Client, ".key"),
                authority),
        ];
    }

    private static string Place(string directory, string name, string extension) => UnixPath.Join(directory, name + extension);
}
