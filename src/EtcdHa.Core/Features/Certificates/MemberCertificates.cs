using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Compares a member's certificate files with the certificates that it serves.</summary>
internal static class MemberCertificates
{
    /// <summary>
    /// Returns one status object for each certificate file on a member's host, and one for each certificate that the member presented in a
    /// TLS handshake. If a presented certificate differs from its file, the file's status object reports the mismatch.
    /// </summary>
    /// <param name="place">A template for the returned status objects. It holds the values that are the same for all of the member's
    /// certificates.</param>
    /// <param name="files">The certificate files on the host, or null if the host could not be inspected.</param>
    /// <param name="shown">The certificates that the member's ports presented.</param>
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

    // Adds a finding if a port serves a certificate that differs from the certificate file. etcd rereads its certificate files for each
    // connection, so a difference means that etcd uses a different file.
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
