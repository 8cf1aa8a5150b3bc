using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Install;

/// <summary>Shows which SANs and which key algorithm change when a certificate on a host is replaced.</summary>
internal static class CertificateDiff
{
    /// <summary>Returns lines such as <c>+SAN DNS etcd.example.com</c>; empty if the host's certificate is unreadable.</summary>
    /// <param name="name">kubeadm's name of the certificate, such as <c>etcd/server</c>.</param>
    /// <param name="item">It has no content if the certificate has yet to be issued.</param>
    public static string Of(InstallFacts facts, string name, HostItem item)
    {
        if (facts.Answer.Of(PlacedCertificate.Query(item.Target))?.Document is not { } old)
        {
            return "";
        }

        EtcdTopology topology = facts.Target.Topology;
        CertificateDocument? staged =
            item is FileItem file ? CertificateDocument.TryRead(Encoding.UTF8.GetString(file.Content.Span), out _) : null;
        string[] before = Settings(old.Extensions.AlternativeNames, old.KeyAlgorithm);
        string[] after = staged is null
            ? Settings(
                KubeadmCertificates.LeafOf(topology, facts.Member, name).Renewing(old).AlternativeNames, topology.EncryptionAlgorithm)
            : Settings(staged.Extensions.AlternativeNames, staged.KeyAlgorithm);
        return TextDiff.CompareSettings(before, after);
    }

    private static string[] Settings(IEnumerable<AlternativeName> names, EtcdKeyAlgorithm? algorithm)
        => [.. names.Select(name => TerminalText.Line($"SAN {name}")), $"key {algorithm?.KubeadmName() ?? "of another algorithm"}"];
}
