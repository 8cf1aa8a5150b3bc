using System.Net;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>SANs in the form kubeadm gives them (pkiutil <c>appendSANsToAltNames</c>, <c>RemoveDuplicateAltNames</c>): DNS names sorted and
/// deduplicated, IP addresses deduplicated in the order given; before 1.19 both as given.</summary>
internal static class SubjectAlternativeNames
{
    /// <summary>Sorts the texts into DNS names and addresses and brings both into kubeadm's form.</summary>
    /// <param name="asGiven">True: duplicates stay and nothing is sorted.</param>
    /// <exception cref="EtcdTopologyException"><c>CertificateSanInvalid</c>: kubeadm would refuse or drop a text.</exception>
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
