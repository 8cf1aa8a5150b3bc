using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Brings the files an API server needs to reach etcd to a control plane's host.</summary>
internal static class ClientFilesCopier
{
    /// <summary>Places what differs; the same bytes, owner and mode stay untouched.</summary>
    /// <param name="replaceAuthority">True: a CA certificate that is another one is replaced.</param>
    /// <exception cref="EtcdHostException"><c>ClientAuthorityDiffers</c>: its API server may use the etcd of that CA.</exception>
    public static async Task<EtcdClientFiles> CopyAsync(
        HostSession session, EtcdTopology topology, StagedClient client, string certificatesDirectory, bool replaceAuthority,
        StepTools tools, CancellationToken cancellationToken)
    {
        await RefuseOlderAsync(session, topology, client, certificatesDirectory, cancellationToken);
        string[] paths = [.. client.Files.Select(file => UnixPath.Join(certificatesDirectory, file.RelativePath))];
        EtcdStepResult[] results = await PlaceAsync(
            session, client.Files, certificatesDirectory, replaceAuthority, tools, cancellationToken);
        return new EtcdClientFiles
        {
            Topology = topology,
            StagingPath = client.StagingPath,
            CertificateOf = client.Member,
            HostName = session.HostName,
            CaFile = paths[0],
            CertFile = paths[1],
            KeyFile = paths[2],
            NotAfter = client.NotAfter,
            Steps = results,
            Status = ChangeSummary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <param name="files">The CA certificate first.</param>
    /// <exception cref="EtcdHostException"><c>ClientAuthorityDiffers</c>.</exception>
    public static async Task<EtcdStepResult[]> PlaceAsync(
        HostSession session, IReadOnlyList<StagedFile> files, string certificatesDirectory, bool replaceAuthority,
        StepTools tools, CancellationToken cancellationToken)
    {
        string ca = UnixPath.Join(certificatesDirectory, files[0].RelativePath);
        IReadOnlyList<HostStep> steps = ClientSteps.Files(certificatesDirectory, files);
        HostState state = await session.ObserveAsync(steps, cancellationToken);
        var refusal = new EtcdHostException(EtcdError.ClientAuthorityDiffers, session.HostName, ca) { Subject = session.HostName };
        IReadOnlyList<StepChange> changes = FilePlacement.Decide(steps, state, ca, replaceAuthority ? null : refusal);
        return await FilePlacement.PlaceAsync(session, changes, state, tools, cancellationToken);
    }

    // The cluster guard inspects only the members' hosts, so its rule for certificates is applied to this host here. Each member has a
    // client certificate of its own; the host may have any of those, and only one that the staging folder does not know can be newer.
    private static async Task RefuseOlderAsync(
        HostSession session, EtcdTopology topology, StagedClient client, string directory, CancellationToken cancellationToken)
    {
        const string Name = KubeadmCertificates.ApiServerClientName;
        IReadOnlyDictionary<string, PlacedCertificate> found = await session.QueryAsync(
            PlacedCertificate.Query(directory, [Name]), cancellationToken);
        var staged = new PlacedCertificate(Encoding.UTF8.GetString(client.Files[1].Content.Span), client.WrittenAt);
        var stagedCa = new PlacedCertificate(Encoding.UTF8.GetString(client.Files[0].Content.Span), client.WrittenAt);
        if (found.TryGetValue(Name, out PlacedCertificate? placed) && !client.Known.Contains(placed.Document?.Sha256)
            && placed.Supersedes(staged, stagedCa, topology.CertificateValidity, DateTimeOffset.UtcNow))
        {
            string refresh = RefreshCommand.For(topology, client.StagingPath);
            throw new EtcdClusterException(EtcdError.LocalStateStale, $"{session.HostName} has a newer {Name} certificate", refresh)
            {
                Subject = session.HostName,
            };
        }
    }
}
