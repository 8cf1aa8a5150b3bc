using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

internal static class CertificatesSection
{
    private static readonly string[] Heads = ["Certificate", "Subject and SANs", "Serial number", "Valid from", "Valid until"];

    public static Markup Write(StatusFacts facts)
    {
        (string Member, string Name, CertificateDocument Document)[] all = [.. OnHosts(facts)];
        if (all.Length == 0)
        {
            return Section("certificates", "Certificates", Note("No certificates were read from the hosts."));
        }

        // One row per CA instead of one per host, so that a second row reveals that the hosts have different CAs.
        IEnumerable<Markup> cas = all.Where(c => c.Name == KubeadmCertificates.CaName).GroupBy(c => c.Document.Sha256).Select(
            same => Certificate(
                KubeadmCertificates.CaName, same.First().Document, "on " + string.Join(", ", same.Select(c => c.Member)), facts.Now));
        IEnumerable<Markup> members = all.Where(c => c.Name != KubeadmCertificates.CaName).GroupBy(c => c.Member).Select(
            host => Group(Heads.Length, Text(host.Key), host.Select(c => Certificate(c.Name, c.Document, "", facts.Now))));
        return Section(
            "certificates",
            "Certificates",
            Note("These certificates were read from the etcd hosts. Each has its SHA-256 fingerprint below its names."),
            Table("certificates", Heads, [Group(Heads.Length, Text("CA"), cas), .. members]));
    }

    public static IEnumerable<(string Member, string Name, CertificateDocument Document)> OnHosts(StatusFacts facts) =>
        from host in facts.Hosts
        from name in KubeadmCertificates.LeafNames.Prepend(KubeadmCertificates.CaName)
        let document = host.Certificates.GetValueOrDefault(name)?.Document
        where document is not null
        select (host.Member.Name, name, document);

    /// <summary>Full days only; negative if the certificate has expired.</summary>
    public static int DaysLeft(DateTimeOffset notAfter, DateTimeOffset now) => (int)Math.Floor((notAfter - now).TotalDays);

    public static Tone ToneOf(int daysLeft)
    {
        if (daysLeft < 0)
        {
            return Tone.Bad;
        }

        return daysLeft < CertificateReview.ExpiryWarningPeriod.TotalDays ? Tone.Doubtful : Tone.Good;
    }

    private static Markup Certificate(string name, CertificateDocument certificate, string where, DateTimeOffset now)
    {
        int days = DaysLeft(certificate.NotAfter, now);
        Markup left = ToneOf(days) switch
        {
            Tone.Bad => State(Tone.Bad, "expired"),
            Tone.Doubtful => State(Tone.Doubtful, "in " + Plural.Of(days, "day")),
            _ => Small("in " + Plural.Of(days, "day")),
        };
        return Row(
            Lines(Code(name), Small(where)),
            Lines(
                Text(certificate.Subject),
                Small(string.Join(", ", certificate.Extensions.AlternativeNames.Select(n => n.Value))),
                Small($"{certificate.KeyAlgorithmName}, issued by {certificate.Issuer}"),
                Hash(certificate.Sha256)),
            Code(certificate.SerialNumber),
            Text(ReportText.Day(certificate.NotBefore)),
            Lines(Text(ReportText.Day(certificate.NotAfter)), left));
    }
}
