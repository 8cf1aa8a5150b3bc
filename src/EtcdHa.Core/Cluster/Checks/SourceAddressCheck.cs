using System.Net;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks the address from which the host connects to its peers. etcd rejects the connection unless that address is a SAN of the peer
/// certificate, or a DNS SAN resolves to it (listener_tls.go).
/// </summary>
internal sealed class SourceAddressCheck : IHostCheck
{
    public bool AppliesTo(HostKind kind) => kind == HostKind.Dedicated;

    public HostQuery Query(CheckSubject subject)
        => new("") { Needs = [AddressCheck.Addresses, SourcesOf(subject), CertificateOf(subject)] };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        EtcdTopology topology = subject.Topology;
        EtcdMember member = subject.Member;
        IReadOnlyList<AlternativeName>? placed = answer.Of(CertificateOf(subject))?.Document?.Extensions.AlternativeNames;

        // An address counts only if the topology has it, because the next certificate would lack any other.
        string[] sans =
        [
            .. KubeadmCertificates.LeafOf(topology, member, KubeadmCertificates.PeerName).AlternativeNames
                .Union(placed?.Where(name => name.Kind == AlternativeName.Dns) ?? []).Select(name => name.Value),
        ];
        string rejected = TerminalText.Line(string.Join(", ", answer.Of(SourcesOf(subject)).Except(sans)));
        bool isUnchecked = placed is [] || topology.ExtraArgs.Concat(member.ExtraArgs).Any(SkipsVerification);

        // AddressCheck reports a host that lacks the member's address altogether.
        if (rejected.Length == 0 || isUnchecked || !answer.Of(AddressCheck.Addresses).Contains(IPAddress.Parse(member.Address)))
        {
            yield break;
        }

        // Only the peers know what a name resolves to.
        string finding = $"the host connects to its peers from {rejected}, which is not among its peer SANs in the topology";
        string remedy = $"Add {rejected} to the peerCertSANs of {member} in the topology, or make {member.Address} the route's source.";
        bool hasOtherNames = sans.Except([member.Name, member.DnsName, "localhost"]).Any(san => !IPAddress.TryParse(san, out _));
        yield return hasOtherNames
            ? Warn(EtcdHostCheckKind.Address, $"{finding}, so they reject it unless a DNS SAN resolves to that address", remedy)
            : Error(EtcdHostCheckKind.Address, $"{finding}, so they would reject it", remedy) with { Target = rejected };
    }

    private static bool SkipsVerification(EtcdNameValue flag)
        => flag is { Name: "peer-skip-client-san-verification" or "experimental-peer-skip-client-san-verification", Value: not "false" };

    private static HostQuery<IReadOnlyList<string>> SourcesOf(CheckSubject subject)
        => HostCertificates.SourcesQuery(subject.Topology, subject.Member);

    private static HostQuery<PlacedCertificate?> CertificateOf(CheckSubject subject)
        => PlacedCertificate.Query(subject.Member.PathOf(subject.Topology, KubeadmCertificates.PeerName + ".crt"));
}
