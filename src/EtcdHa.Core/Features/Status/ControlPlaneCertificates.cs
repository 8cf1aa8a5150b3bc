using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Status;

/// <summary>Reads the certificates that the API servers use for etcd, and what interrupted commands have left on their hosts.</summary>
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
            var check = new ControlPlaneCheck(host.ToString(), found);
            string? failure = null;
            try
            {
                ResolvedSshTarget target = targets.Resolve(host, topology);
                check = await WithUnfinishedAsync(check, connector, target, limit.Token);
                await inspector.InspectApiServerAsync(place, target, found.Add);
            }
            catch (EtcdHaException e)
            {
                failure = e.Message.ReplaceLineEndings(" ");
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                failure = ConnectionFault.NoAnswer(time);
            }

            return check with { Failure = failure };
        }));
    }

    private static async Task<ControlPlaneCheck> WithUnfinishedAsync(
        ControlPlaneCheck check, ISshConnector connector, ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        StoppedControlPlane[] groups = [StoppedControlPlane.ForExternalRestore, StoppedControlPlane.ForObjectRestore];
        await using HostSession session = await HostSession.OpenAsync(connector, target, run: null, cancellationToken);
        HostAnswer answer = await session.QueryAsync([OperationRecord.Query, .. groups.Select(g => g.IsStoppedQuery)], cancellationToken);
        return check with
        {
            Stopped = [.. groups.Where(group => answer.Of(group.IsStoppedQuery))],
            ObjectRestore = answer.Of(OperationRecord.Query).OfType<ObjectRestoreRecord>().FirstOrDefault(),
        };
    }
}
