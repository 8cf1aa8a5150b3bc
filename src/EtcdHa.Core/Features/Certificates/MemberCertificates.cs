using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Compares a member's certificate files with the certificates that it serves.</summary>
internal static class MemberCertificates
{
    /// <summary>
    /// Returns one status per certificate file and one per presented certificate. A mismatch is reported on the file's status.
    /// </summary>
    /// <param name="place">A template with the values that all statuses share.</param>
    /// <param name="files">Null if the host could not be inspected.</param>
    public static IEnumerable<EtcdCertificateStatus> Join(
        EtcdCertificateStatus place, ObservedCertificates? files, IReadOnlyList<PresentedCertificate> shown, CertificateReview review)
    {
        EtcdCertificateStatus[] served = [.. shown.Select(Served)];
        return served.Concat(files?.Rows.Select(file => Compared(file, Array.Find(served, s => s.Name == file.Name))) ?? []);

        EtcdCertificateStatus Served(PresentedCertificate one)
        {
            EtcdCertificateStatus row = place with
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

    // etcd rereads its certificate files for each connection, so a difference means that it uses another file.
    private static EtcdCertificateStatus Compared(EtcdCertificateStatus file, EtcdCertificateStatus? served)
        => served?.Sha256 is null ? file : file with
        {
            ServedSerialNumber = served.SerialNumber,
            Findings = file.Sha256 is null || file.Sha256 == served.Sha256 ? file.Findings :
            [
                .. file.Findings,
                new(EtcdCertificateState.ServedMismatch,
                    $"the endpoint {served.Path} serves a certificate with serial number {served.SerialNumber}, "
                    + $"but the certificate file has serial number {file.SerialNumber}"),
            ],
        };
}
