using System.Net;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>The required subject, SANs and usages of one of kubeadm's etcd certificates.</summary>
/// <param name="DnsNames">DNS SANs in kubeadm's order: since 1.19 sorted by code point, without duplicates.</param>
/// <param name="IPAddresses">IP SANs in kubeadm's order, since 1.19 without duplicates; IPv4 never as a mapped IPv6 address.</param>
internal sealed record CertificateProfile(
    string Name,
    string CommonName,
    IReadOnlyList<string> DnsNames,
    IReadOnlyList<IPAddress> IPAddresses,
    bool ServerAuth,
    bool ClientAuth)
{
    /// <summary>
    /// The subject's organization, which precedes the common name. Null since Kubernetes 1.29, and always null in server and peer
    /// certificates.
    /// </summary>
    public string? Organization { get; init; }

    /// <summary>The DNS SANs followed by the IP SANs.</summary>
    public IReadOnlyList<AlternativeName> AlternativeNames =>
    [
        .. DnsNames.Select(name => new AlternativeName(AlternativeName.Dns, name)),
        .. IPAddresses.Select(address => new AlternativeName(AlternativeName.IP, address.ToString())),
    ];

    /// <summary>The extended key usages by name, <c>serverAuth</c> before <c>clientAuth</c>.</summary>
    public IReadOnlyList<string> ExtendedKeyUsages
        => [.. ServerAuth ? ["serverAuth"] : Array.Empty<string>(), .. ClientAuth ? ["clientAuth"] : Array.Empty<string>()];

    /// <summary>The certificate file relative to the certificates directory, with <c>/</c>: <c>etcd/server.crt</c>.</summary>
    public string CertificateFile => Name + ".crt";

    /// <summary>The key file relative to the certificates directory, with <c>/</c>: <c>etcd/server.key</c>.</summary>
    public string KeyFile => Name + ".key";

    /// <summary>
    /// The certificate request file, such as <c>etcd/server.csr</c>. It stays on the workstation and is not copied to a host.
    /// </summary>
    public string RequestFile => Name + ".csr";
}
