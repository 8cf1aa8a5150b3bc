using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Reports who else has access to etcd. These findings are notes, because the access may be intended.</summary>
internal static class TrustFindings
{
    private static readonly Proposal RemoveCa = Proposals.Manual(Effect.Reads, "To remove a CA, see Get-Help about_EtcdHa_TrustedCas.");

    public static IEnumerable<Finding> FindFurtherTrustedCas(StatusFacts facts)
    {
        // During a CA rotation, the members trust two CAs on purpose.
        if (facts.Staged.IsRotatingCa || UnfinishedRule.RecordedRotation(facts) is not null)
        {
            return [];
        }

        return [.. FindFurtherCasOfMembers(facts), .. FindFurtherCasOfApiServers(facts), .. FindTrustedKubernetesCa(facts)];
    }

    private static IEnumerable<Finding> FindFurtherCasOfMembers(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.Members)
        {
            CertificateDocument[] further = TrustedCas.NotSigning(host.Ca?.Documents ?? [], LeafFiles(host));
            if (further.Length > 0)
            {
                yield return new Finding(
                    FurtherCaTrusted, Info, host.Member.Name,
                    $"etcd trusts {TrustedCas.Names(further)}, which did not sign its certificates. {TrustedCas.Access(further)}",
                    RemoveCa);
            }
        }
    }

    // The finding about the members already names the CAs that they trust too.
    private static IEnumerable<Finding> FindFurtherCasOfApiServers(StatusFacts facts)
    {
        HashSet<string> known = [.. CasOfMembers(facts).Select(ca => ca.Sha256)];
        IReadOnlyList<CertificateDocument?>[] leafFiles = [.. facts.Members.SelectMany(LeafFiles)];
        foreach (ControlPlaneCheck host in facts.ControlPlane)
        {
            // An API server that has none of the members' CAs cannot use this cluster at all.
            if (host.Ca is null || !host.Ca.Fingerprints.Any(known.Contains))
            {
                continue;
            }

            CertificateDocument[] further =
                [.. TrustedCas.NotSigning(host.Ca.Documents, leafFiles).Where(ca => !known.Contains(ca.Sha256))];
            if (further.Length > 0)
            {
                yield return new Finding(
                    FurtherCaTrusted, Info, host.Host,
                    $"the API server's --etcd-cafile also has {TrustedCas.Names(further)}. "
                        + "Whoever gets a certificate for a member's address from there can pose as etcd",
                    RemoveCa);
            }
        }
    }

    private static IEnumerable<Finding> FindTrustedKubernetesCa(StatusFacts facts)
    {
        IEnumerable<CertificateDocument?> clientCas =
            [.. facts.ControlPlane.SelectMany(host => host.ClientCa?.Documents ?? []), .. facts.Kubernetes.OrNull?.ClientCas ?? []];
        CertificateDocument[] trusted = CasOfMembers(facts);
        CertificateDocument[] shared =
        [
            .. clientCas.OfType<CertificateDocument>().Where(client => trusted.Any(ca => TrustedCas.Admits(ca, client)))
                .DistinctBy(client => client.Subject),
        ];
        if (shared.Length > 0)
        {
            yield return new Finding(
                KubernetesCaTrusted, Info, null,
                $"etcd accepts certificates from Kubernetes' client CA {TrustedCas.Names(shared)}. "
                    + "Every kubelet, and every user with a client certificate, can bypass RBAC and has full access to etcd",
                Proposals.Manual(Effect.Reads, "To give etcd a CA of its own, see Get-Help about_EtcdHa_TrustedCas."));
        }
    }

    private static CertificateDocument[] CasOfMembers(StatusFacts facts)
        => [.. facts.Members.SelectMany(host => host.Ca?.Documents ?? []).OfType<CertificateDocument>().DistinctBy(ca => ca.Sha256)];

    private static IReadOnlyList<CertificateDocument?>[] LeafFiles(ExaminedHost host)
        => [.. KubeadmCertificates.MemberNames.Select(name => host.Certificates.GetValueOrDefault(name)?.Documents ?? [])];
}
