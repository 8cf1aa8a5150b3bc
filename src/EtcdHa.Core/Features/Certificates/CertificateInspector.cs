using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Inspects the certificate files on one host, and the certificates that etcd on that host presents in TLS handshakes.</summary>
/// <param name="limit">Stops the inspection. Certificates that were found before are still reported.</param>
internal sealed class CertificateInspector(ISshConnector connector, CertificateReview review, OperationLog log, CancellationToken limit)
{
    /// <summary>
    /// Reports a member's certificates from its files and from TLS handshakes. If one source is unreachable, the other is still reported.
    /// </summary>
    /// <param name="place">A template with the values that all reported certificates share, such as the member.</param>
    /// <exception cref="EtcdHaException">The host could not be inspected.</exception>
    public async Task InspectMemberAsync(
        EtcdCertificateStatus place, Func<ResolvedSshTarget> host, EtcdRoute route, Action<EtcdCertificateStatus> found)
    {
        Task<IReadOnlyList<PresentedCertificate>> shown = new ServedCertificates(route).ReadAsync(place.Topology, place.Member!, limit);
        ObservedCertificates? files = null;
        try
        {
            ResolvedSshTarget target = host();
            await using HostSession session = await HostSession.OpenAsync(connector, target, null, limit, log);
            files = await Files(place, target, EtcdCertificateSource.Host).ReadMemberAsync(session, limit);
            files = files with { Rows = [.. files.Rows.Where(IsExpected)] };
        }
        finally
        {
            foreach (EtcdCertificateStatus row in MemberCertificates.Join(place, files, await shown, review))
            {
                found(row);
            }
        }
    }

    /// <summary>Reports the files on a control plane host that the API server uses to connect to etcd.</summary>
    /// <exception cref="EtcdHaException">The host could not be inspected.</exception>
    public async Task InspectApiServerAsync(EtcdCertificateStatus place, ResolvedSshTarget target, Action<EtcdCertificateStatus> found)
    {
        await using HostSession session = await HostSession.OpenAsync(connector, target, null, limit, log);
        HostCertificates files = Files(place, target, EtcdCertificateSource.ControlPlane);
        foreach (EtcdCertificateStatus row in await files.ReadApiServerAsync(session, limit))
        {
            found(row);
        }
    }

    // Only kubeadm's layout has the client certificates on the members' hosts. etcd does not need them.
    private static bool IsExpected(EtcdCertificateStatus row)
    {
        if (row.State != EtcdCertificateState.Missing || CertificatePaths.Flags.ContainsKey(row.Name + ".crt"))
        {
            return true;
        }

        return row.Member!.HasDefaultPaths(row.Topology) && row.Topology.ManagedBy == EtcdManager.EtcdHa;
    }

    private HostCertificates Files(EtcdCertificateStatus place, ResolvedSshTarget target, EtcdCertificateSource source)
        => new(review, place with { Source = source, HostName = target.ToString() });
}
