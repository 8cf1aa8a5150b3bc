using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>A member's files and what it serves, side by side.</summary>
internal static class MemberCertificates
{
    /// <param name="place">What the rows have in common.</param>
    /// <param name="files">What its host told; null: it could not be looked at.</param>
    /// <param name="shown">What its ports told.</param>
    public static IEnumerable<EtcdFoundCertificate> Join(
        EtcdFoundCertificate place, ObservedCertificates? files, IReadOnlyList<ShownCertificate> shown, CertificateReview review)
    {
        EtcdFoundCertificate[] served = [.. shown.Select(Served)];
        return served.Concat(files?.Rows.Select(file => Compared(file, Array.Find(served, s => s.Name == file.Name))) ?? []);

        EtcdFoundCertificate Served(ShownCertificate one)
        {
            EtcdFoundCertificate row = place with
            {
                Source = EtcdCertificateSource.Served,
                Name = one.Name,
                Path = one.Url,
                HostName = one.From,
            };
            return one.Pem is null
                ? row with { Findings = [new(EtcdCertificateState.NotServed, one.Problem!)] }
                : review.Of(row, one.Pem, files?.CaPem, KubeadmCertificates.LeafOf(place.Topology, place.Member!, one.Name));
        }
    }

    // etcd reads its files anew for each connection, so that another one served is a process that reads others.
    private static EtcdFoundCertificate Compared(EtcdFoundCertificate file, EtcdFoundCertificate? served)
        => served?.Sha256 is null ? file : file with
        {
            ServedSerialNumber = served.SerialNumber,
            Findings = file.Sha256 is null || file.Sha256 == served.Sha256 ? file.Findings :
            [
                .. file.Findings,
                new(EtcdCertificateState.ServedDiffers,
                    $"{served.Path} serves another one: serial number {served.SerialNumber}, the file's is {file.SerialNumber}"),
            ],
        };
}
