using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Status;

/// <summary>Reads the certificates that the API servers use for etcd.</summary>
internal static class ControlPlaneCertificates
{
    /// <summary>Checks all control plane hosts at the same time. Changes nothing.</summary>
    /// <param name="time">The time that each host has to answer.</param>
    public static async Task<IReadOnlyList<ControlPlaneCheck>> CheckAsync(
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
                failure = ConnectionFault.NoAnswer(time);
            }

            return new ControlPlaneCheck(host.ToString(), found, failure);
        }));
    }
}
