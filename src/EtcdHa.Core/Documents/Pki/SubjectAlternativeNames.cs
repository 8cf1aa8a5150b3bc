using System.Net;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Normalizes SANs as kubeadm 1.19 and later do: duplicates are removed, and only DNS names are sorted (<c>appendSANsToAltNames</c> and
/// <c>RemoveDuplicateAltNames</c> in pkiutil).
/// </summary>
internal static class SubjectAlternativeNames
{
    /// <summary>Splits the SANs into DNS names and IP addresses, and normalizes both lists.</summary>
    /// <param name="asGiven">Whether to keep duplicates and the original order.</param>
    /// <exception cref="EtcdTopologyException"><c>CertificateSanInvalid</c>: kubeadm would reject or drop a SAN.</exception>
    public static (IReadOnlyList<string> DnsNames, IReadOnlyList<IPAddress> Addresses) Canonical(
        IEnumerable<string> dnsNames, IEnumerable<IPAddress> addresses, IEnumerable<string> more, bool asGiven)
    {
        List<string> names = [.. dnsNames];
        List<IPAddress> ips = [.. addresses];
        foreach (string text in more)
        {
            if (IpLiteral.ParseSloppy(text) is { } address)
            {
                ips.Add(address);
            }
            else if (DnsNames.IsSubdomain(text) || DnsNames.IsWildcard(text))
            {
                names.Add(text);
            }
            else
            {
                throw Invalid(text);
            }
        }

        return asGiven ? (names, ips) : ([.. names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)], [.. ips.Distinct()]);
    }

    public static EtcdTopologyException Invalid(string text) => new(EtcdError.CertificateSanInvalid, text);
}
