using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

internal static class ControlPlaneSection
{
    private static readonly string[] Heads = ["Certificate", "Subject", "Serial number", "Valid until", "State"];

    public static Markup Write(IReadOnlyList<ControlPlaneCheck> hosts) => Section(
        "control-plane",
        "Control plane certificates",
        hosts.Count == 0
            ? Note("The control plane certificates were not checked, because no control plane host was inspected.")
            : Table("control-plane", Heads, [.. hosts.Select(Host)]));

    private static Markup Host(ControlPlaneCheck host) => Group(
        Heads.Length,
        Lines(Text(host.Host), host.Failure is null ? Markup.Empty : State(Tone.Bad, "not checked"), Small(host.Failure)),
        host.Certificates.Select(Certificate));

    private static Markup Certificate(EtcdCertificateStatus certificate) => Row(
        Code(certificate.Path),
        Text(certificate.Subject),
        Code(certificate.SerialNumber),
        certificate.NotAfter is { } expiry ? Text(ReportText.Day(expiry)) : Unknown,
        certificate.State switch
        {
            EtcdCertificateState.Ok => State(Tone.Good, "valid"),
            EtcdCertificateState.Expiring or EtcdCertificateState.InsecurePermissions or EtcdCertificateState.MultipleCas
                => State(Tone.Doubtful, certificate.State.ToString()),
            _ => State(Tone.Bad, certificate.State.ToString()),
        });
}
