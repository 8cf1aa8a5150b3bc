using EtcdHa.Core.Documents.Pki;
using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class CertificatesSection
{
    private static readonly string[] Heads = ["Certificate", "Subject and SANs", "Serial number", "Valid from", "Valid until"];

    public static Markup Write(ClusterReport report)
    {
        if (report.Certificates.Count == 0)
        {
            return Section("certificates", "Certificates", Note("No certificates were found."));
        }

        // Group identical CA certificates, so that the report shows one row per CA instead of one row per host. More than one CA row then
        // reveals that the hosts have different CAs.
        var cas = report.Certificates.Where(IsCa).GroupBy(c => c.Sha256).ToList();
        IEnumerable<Markup> shared =
            cas.Select(g => Certificate(g.First(), "on " + string.Join(", ", g.Select(c => c.Member)), report));
        return Section(
            "certificates",
            "Certificates",
            Note("These certificates were read from the etcd hosts. The JSON report includes their fingerprints."),
            Table(
                "certificates",
                Heads,
                [
                    Group(Heads.Length, Text("CA"), shared),
                    .. report.Certificates.Where(c => !IsCa(c)).GroupBy(c => c.Member)
                        .Select(g => Group(Heads.Length, Text(g.Key), g.Select(c => Certificate(c, "", report)))),
                ]));
    }

    private static Markup Certificate(ReportCertificate certificate, string where, ClusterReport report)
    {
        int days = ReportSummarizer.DaysLeft(certificate, report.Origin);
        Markup left = days < 0 ? State(Tone.Bad, "expired")
            : days < ReportSummarizer.FewDays ? State(Tone.Doubtful, "in " + Plural.Of(days, "day"))
            : Small("in " + Plural.Of(days, "day"));
        return Row(
            Lines(Code(certificate.Name), Small(where)),
            Lines(
                Text(certificate.Subject),
                Small(string.Join(", ", certificate.SubjectAlternativeNames)),
                Small($"{certificate.KeyAlgorithm}, issued by {certificate.Issuer}")),
            Code(certificate.SerialNumber),
            Text(ReportText.Day(certificate.NotBefore)),
            Lines(Text(ReportText.Day(certificate.NotAfter)), left));
    }

    private static bool IsCa(ReportCertificate certificate) => certificate.Name == KubeadmCertificates.CaName;
}
