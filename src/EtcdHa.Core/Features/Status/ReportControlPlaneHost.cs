using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Features.Status;

/// <summary>The certificates that the API server on one control plane host uses for etcd.</summary>
internal sealed class ReportControlPlaneHost(ControlPlaneCheck check)
{
    public string Host { get; } = check.Host;
    public string? Problem { get; } = check.Failure;
    public IReadOnlyList<ReportClientCertificate> Certificates { get; } =
        [.. check.Certificates.Select(certificate => new ReportClientCertificate(certificate))];
}

internal sealed class ReportClientCertificate(EtcdCertificateStatus certificate)
{
    public string Path { get; } = certificate.Path;
    public string? Subject { get; } = certificate.Subject;
    public string? SerialNumber { get; } = certificate.SerialNumber;
    public DateTimeOffset? NotAfter { get; } = certificate.NotAfter;
    public string State { get; } = certificate.State.ToString();
}
