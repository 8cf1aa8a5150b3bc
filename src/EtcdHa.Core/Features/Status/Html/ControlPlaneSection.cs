using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class ControlPlaneSection
{
    private static readonly string[] Heads = ["Certificate", "Subject", "Serial number", "Valid until", "State"];

    public static Markup Write(ClusterReport report) => Section(
        "control-plane",
        "Control plane certificates",
        report.ControlPlane.Count == 0
            ? Note("The control plane certificates were not checked, because the topology lists no control plane hosts.")
            : Table("control-plane", Heads, [.. report.ControlPlane.Select(Host)]));

    private static Markup Host(ReportControlPlaneHost host) => Group(
        Heads.Length,
        Lines(Text(host.Host), host.Problem is null ? Markup.Empty : State(Tone.Bad, "not checked"), Small(host.Problem)),
        host.Certificates.Select(Certificate));

    private static Markup Certificate(ReportClientCertificate certificate) => Row(
        Code(certificate.Path),
        Text(certificate.Subject),
        Code(certificate.SerialNumber),
        certificate.NotAfter is { } expiry ? Text(ReportText.Day(expiry)) : Unknown,
        certificate.State switch
        {
            nameof(EtcdCertificateState.Ok) => State(Tone.Good, "valid"),
            nameof(EtcdCertificateState.Expiring) or nameof(EtcdCertificateState.InsecurePermissions)
                => State(Tone.Doubtful, certificate.State),
            _ => State(Tone.Bad, certificate.State),
        });
}
