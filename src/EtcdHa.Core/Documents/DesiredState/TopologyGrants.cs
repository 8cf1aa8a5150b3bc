using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.DesiredState;

/// <summary>The settings of a topology that run code, or grant trust or a name. They are shown if the topology comes from a host.</summary>
internal static class TopologyGrants
{
    /// <summary>Returns one line for each such setting that differs from kubeadm's default.</summary>
    /// <param name="caPem">The CA file; null if it is unknown.</param>
    public static IEnumerable<string> Of(EtcdTopology topology, string? caPem)
    {
        EtcdTopology plain = topology with { ImageRepository = null, ImageName = null };
        string?[] shared =
        [
            EtcdImage.For(topology) == EtcdImage.For(plain) ? null : $"the image {EtcdImage.For(topology)}",
            topology.BackupSchedule?.Copy is { } copy ? $"the backup copy {Describe(copy)}" : null,
            topology is { ManagedBy: EtcdManager.EtcdHa, CaKeyHost: not (null or EtcdTopology.NoCaKeyHost) }
                ? $"the CA key on {topology.CaKeyHost}" : null,
            .. CertificateDocument.ReadAll(caPem ?? "").Skip(1).Select(ca => $"the additional trusted CA {ca?.Subject}"),
        ];
        IEnumerable<string> own = topology.Members.SelectMany(OfMember, (member, grant) => (member, grant))
            .GroupBy(pair => pair.grant, pair => pair.member)
            .Select(same => same.Count() == topology.Members.Count ? same.Key : $"{same.Key} for {string.Join(", ", same)}");
        return shared.OfType<string>().Concat(own).Select(text => TerminalText.Line(text, TerminalText.MaxSentence));

        IEnumerable<string> OfMember(EtcdMember member) =>
        [
            .. topology.For(member).Patches.Select(patch => $"the manifest patch {Redaction.DiffLines($"{patch}")[0]}"),
            .. new[] { topology.Kubelet.Settings, member.Kubelet.Settings }.OfType<string>().Select(text => $"the kubelet settings {text}"),
            .. topology.ServerCertSans.Union(topology.PeerCertSans).Union(member.ServerCertSans).Union(member.PeerCertSans)
                .Except([member.Name, member.Address, member.DnsName]).Select(san => $"the SAN {san}"),
        ];
    }

    /// <summary>Returns the command, and who can read the copies. A command has no secrets, because the topology refuses them.</summary>
    public static string Describe(EtcdBackupCopySettings copy)
    {
        CertificateDocument? recipient = CertificateDocument.TryRead(copy.EncryptionCertificate ?? "", out _);
        return (recipient is null ? "without encryption" : $"with encryption for {recipient.Subject} (SHA-256 {recipient.Sha256})")
            + (copy.CredentialsFile is null ? "" : $", with the credentials in {copy.CredentialsFile}") + $", by running: {copy.Command}";
    }
}
