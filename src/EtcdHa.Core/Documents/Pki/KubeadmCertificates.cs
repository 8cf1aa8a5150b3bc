using System.Net;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The names and required contents of kubeadm's five etcd certificates (<c>phases/certs/certlist.go</c> and <c>util/pkiutil</c>). A name is
/// a path in the certificates directory, without extension. <see cref="KubeadmCertificateRules"/> has the differences between kubeadm
/// versions. The other types in this folder issue, parse and validate these certificates and their keys.
/// </summary>
internal static class KubeadmCertificates
{
    public const string CaName = "etcd/ca";

    public const string CaCertificateFile = CaName + ".crt";

    public const string CaKeyFile = CaName + ".key";

    public const string ServerName = "etcd/server";

    public const string PeerName = "etcd/peer";

    public const string HealthcheckClientName = "etcd/healthcheck-client";

    /// <summary>The common name of the health check client's certificate. With authentication enabled, this is its etcd user.</summary>
    public const string HealthcheckClientUser = "kube-etcd-healthcheck-client";

    public const string ApiServerClientName = "apiserver-etcd-client";

    /// <summary>
    /// The certificates that can be used as client certificates. The first exists on every etcd host that kubeadm set up.
    /// </summary>
    public static IReadOnlyList<string> ClientNames { get; } = [HealthcheckClientName, ApiServerClientName, ServerName];

    private const string CaCommonName = "etcd-ca";

    public static CertificateProfile CaOf(KubeadmCertificateRules rules)
    {
        string[] names = rules.CaHasDnsSan ? [CaCommonName] : [];
        return new(CaName, CaCommonName, names, [], ServerAuth: false, ClientAuth: false);
    }

    /// <summary>Checks whether a CA looks like one that kubeadm or EtcdHa has created. Any other belongs to the operator's PKI.</summary>
    public static bool IsGeneratedCa(CertificateDocument ca) => ca.CommonName == CaCommonName && ca.IsSelfSigned;

    /// <summary>The certificates that etcd itself presents.</summary>
    public static IReadOnlyList<string> MemberNames { get; } = [ServerName, PeerName];

    /// <summary>In the order in which kubeadm creates them.</summary>
    public static IReadOnlyList<string> LeafNames { get; } = [ServerName, PeerName, HealthcheckClientName, ApiServerClientName];

    /// <summary>
    /// Returns the profiles of a member's four leaf certificates, in kubeadm's order. The server and peer SANs are the member's name,
    /// <c>localhost</c>, its address, 127.0.0.1, ::1, and then the configured SANs.
    /// </summary>
    /// <exception cref="EtcdTopologyException"><c>CertificateSanInvalid</c>: a SAN is neither an IP address nor a DNS name that kubeadm
    /// accepts, or the member's address is not an IP address. Also <c>KubernetesVersionInvalid</c>.</exception>
    public static IReadOnlyList<CertificateProfile> LeavesOf(EtcdTopology topology, EtcdMember member)
    {
        KubeadmCertificateRules rules = KubeadmCertificateRules.Of(topology);
        string[] automatic = [member.Name, "localhost", "127.0.0.1", "::1"];
        IReadOnlyList<string> server = CertificateSans.Server(topology, member);
        IReadOnlyList<string> peer = CertificateSans.Peer(topology, member);
        string[] hostnames = member.ExtraValue(topology, "peer-cert-allowed-hostname")?.Split(',') ?? [];
        if (hostnames is [{ Length: > 0 } required, ..] && !peer.Intersect(hostnames).Any())
        {
            peer = [.. peer, required];
        }

        if (member.HasOneCertificate(topology))
        {
            server = [.. server.Union(peer)];
            peer = server;
        }

        string[] allowed = member.ExtraValue(topology, "peer-cert-allowed-cn")?.Split(',') ?? [];

        // Clients in a network of their own never connect to the address that the peers use.
        string[] unused = [];
        if (member.ExtraValue(topology, EtcdUrls.AdvertiseClientFlag) is not null)
        {
            string[] used =
                [member.ClientHost(topology), MemberUrl.Parse(member.ListenClientUrl(topology))!.Host, .. member.ServerCertSans];
            unused = [.. new[] { member.Address, member.DnsName ?? "" }.Except(used)];
        }

        CertificateProfile ofPeer = Serving(PeerName, member, peer, rules) with
        {
            OptionalNames = [.. automatic.Except(peer)],
            AllowedCommonNames = allowed,
            CommonName = allowed.Length == 0 || allowed.Contains(member.Name) ? member.Name : allowed[0],
        };
        return
        [
            // The server certificate needs clientAuth, because etcd's gateway uses it to connect to etcd's own port (etcd#9147).
            member.HasOneCertificate(topology) ? ofPeer with { Name = ServerName }
                : Serving(ServerName, member, server, rules) with { OptionalNames = [.. automatic.Except(server), .. unused] },
            ofPeer,
            Client(HealthcheckClientName, HealthcheckClientUser, rules),
            Client(ApiServerClientName, "kube-apiserver-etcd-client", rules),
        ];
    }

    public static CertificateProfile LeafOf(EtcdTopology topology, EtcdMember member, string name)
        => LeavesOf(topology, member).First(p => p.Name == name);

    /// <summary>Returns the files in a host's certificates directory, in the order of the kubeadm guide.</summary>
    public static IReadOnlyList<string> FilesOf(bool includeCaKey)
        => [.. LeafNames.Append(CaName).Order(StringComparer.Ordinal)
            .SelectMany(name => new[] { name + ".crt", name + ".key" })
            .Where(file => includeCaKey || file != CaKeyFile)];

    private static CertificateProfile Client(string name, string commonName, KubeadmCertificateRules rules)
        => new(name, commonName, [], [], ServerAuth: false, ClientAuth: true) { Organization = rules.ClientOrganization };

    private static CertificateProfile Serving(string name, EtcdMember member, IReadOnlyList<string> more, KubeadmCertificateRules rules)
    {
        IPAddress address = IpLiteral.ParseSloppy(member.Address) ?? throw SubjectAlternativeNames.Invalid(member.Address);
        (IReadOnlyList<string> dns, IReadOnlyList<IPAddress> addresses) = SubjectAlternativeNames.Canonical(
            [member.Name, "localhost"], [address, IPAddress.Loopback, IPAddress.IPv6Loopback], more, !rules.SansAreCanonical);
        return new CertificateProfile(name, member.Name, dns, addresses, ServerAuth: true, ClientAuth: true);
    }
}
