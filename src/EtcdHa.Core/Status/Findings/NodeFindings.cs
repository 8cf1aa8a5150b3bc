using System.Globalization;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the Kubernetes CAs on the stacked members' nodes.</summary>
internal static class NodeFindings
{
    public static IEnumerable<Finding> FindExpiringKubernetesCas(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.OwnHosts)
        {
            foreach (string name in KubeadmNode.CaNames)
            {
                CertificateDocument? ca = host.Node?.Certificates.GetValueOrDefault(name);
                if (ca is not null && ca.NotAfter < facts.Now + CertificateReview.ExpiryWarningPeriod)
                {
                    yield return Report(facts, host.Member, name, ca.NotAfter);
                }
            }
        }
    }

    private static Finding Report(StatusFacts facts, EtcdMember member, string name, DateTimeOffset notAfter)
    {
        string evidence =
            string.Create(CultureInfo.InvariantCulture, $"the Kubernetes CA {name}.crt is valid until {notAfter.UtcDateTime:yyyy-MM-dd}");
        Proposal rotate = Proposals.Manual(
            Effect.ReplacesKeys,
            "kubeadm cannot renew a CA. Follow \"Manual Rotation of CA Certificates\" in the Kubernetes documentation.");
        return notAfter < facts.Now
            ? new Finding(CertificateExpired, Critical, member.Name, evidence, rotate)
            : new Finding(CertificateExpiring, Warning, member.Name, evidence, rotate);
    }
}
