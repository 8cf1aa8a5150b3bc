using System.Globalization;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Status;

/// <summary>The certificates that the API server on one control plane host uses for etcd.</summary>
/// <param name="Host">The host, as the topology lists it.</param>
/// <param name="Failure">Why the host could not be checked. Null if it was checked.</param>
internal sealed record ControlPlaneCheck(string Host, IReadOnlyList<EtcdCertificateStatus> Certificates, string? Failure = null)
{
    /// <summary>The problems and warnings about the API server's etcd certificates on this control plane host.</summary>
    public IEnumerable<ReportFinding> Findings => Failure is not null
        ? [new(ReportSeverity.Problem, Host, $"the API server's client certificate was not checked: {Failure}")]
        : Certificates.SelectMany(certificate => certificate.Findings.Select(finding => new ReportFinding(
            finding.State is EtcdCertificateState.Expiring or EtcdCertificateState.InsecurePermissions
                ? ReportSeverity.Warning : ReportSeverity.Problem,
            Host,
            $"the API server's {certificate.Path} is {finding.State}: {finding.Text}")));

    /// <summary>Checks all control plane hosts at the same time. Changes nothing.</summary>
    /// <param name="time">The time that each host has to answer.</param>
    public static async Task<IReadOnlyList<ControlPlaneCheck>> RunAsync(
        EtcdTopology topology, ISshConnector connector, SshTargetResolver targets, TimeSpan time, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        var inspector = new CertificateInspector(
            connector, new(now, CertificateReview.ExpiryWarningPeriod), new OperationLog(_ => { }, _ => { }), limit.Token);
        var place = new EtcdCertificateStatus { Topology = topology, Source = EtcdCertificateSource.ControlPlane, Name = "", Path = "" };
        return await Task.WhenAll(topology.ControlPlaneHosts().Select(async host =>
        {
            List<EtcdCertificateStatus> found = [];
            string? failure = null;
            try
            {
                await inspector.InspectApiServerAsync(place, targets.Resolve(host, topology), found.Add);
            }
            catch (EtcdHaException e)
            {
                failure = e.Message.ReplaceLineEndings(" ");
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                failure = string.Create(CultureInfo.InvariantCulture, $"no answer within {time.TotalSeconds} s");
            }

            return new ControlPlaneCheck(host.ToString(), found, failure);
        }));
    }
}
