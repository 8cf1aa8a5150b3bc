using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Copies the files that an API server needs to connect to etcd to a control plane host.</summary>
internal static class ClientFilesCopier
{
    /// <summary>
    /// Copies the CA certificate, the client certificate and its key. A file with the desired content, owner and mode is not rewritten.
    /// </summary>
    /// <param name="replaceCa">Whether to replace a different etcd CA on the host.</param>
    /// <exception cref="EtcdHostException"><c>ClientCaMismatch</c>: the host has a different etcd CA, so its API server may use another
    /// etcd cluster.</exception>
    public static async Task<EtcdClientFiles> CopyAsync(
        HostSession session, EtcdTopology topology, StagedClient client, string certificatesDirectory, bool replaceCa,
        StepTools tools, CancellationToken cancellationToken)
    {
        await RefuseOlderAsync(session, topology, client, certificatesDirectory, cancellationToken);
        string[] paths = [.. client.Files.Select(file => UnixPath.Join(certificatesDirectory, file.RelativePath))];
        EtcdStepResult[] results = await PlaceAsync(
            session, client.Files, certificatesDirectory, replaceCa, tools, cancellationToken);
        return new EtcdClientFiles
        {
            Topology = topology,
            StagingPath = client.StagingPath,
            SourceMember = client.Member,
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

    /// <param name="files">The CA certificate must be first.</param>
    /// <exception cref="EtcdHostException"><c>ClientCaMismatch</c>: the host has a different etcd CA.</exception>
    public static async Task<EtcdStepResult[]> PlaceAsync(
        HostSession session, IReadOnlyList<StagedFile> files, string certificatesDirectory, bool replaceCa,
        StepTools tools, CancellationToken cancellationToken)
    {
        string ca = UnixPath.Join(certificatesDirectory, files[0].RelativePath);
        IReadOnlyList<HostStep> steps = ClientSteps.Files(certificatesDirectory, files);
        HostState state = await session.ObserveAsync(steps, cancellationToken);
        var refusal = new EtcdHostException(EtcdError.ClientCaMismatch, session.HostName, ca) { Subject = session.HostName };
        IReadOnlyList<StepChange> changes = FilePlacement.Decide(steps, state, ca, replaceCa ? null : refusal);
        return await FilePlacement.PlaceAsync(session, changes, state, tools, cancellationToken);
    }

    // A newer client certificate on the host means that the staging folder is outdated, unless it is the staged certificate of another
    // member. The general check for an outdated staging folder inspects only the etcd hosts.
    private static async Task RefuseOlderAsync(
        HostSession session, EtcdTopology topology, StagedClient client, string directory, CancellationToken cancellationToken)
    {
        const string Name = KubeadmCertificates.ApiServerClientName;
        IReadOnlyDictionary<string, PlacedCertificate> found = await session.QueryAsync(
            PlacedCertificate.Query(directory, [Name]), cancellationToken);
        var staged = new PlacedCertificate(Encoding.UTF8.GetString(client.Files[1].Content.Span), client.WrittenAt);
        var stagedCa = new PlacedCertificate(Encoding.UTF8.GetString(client.Files[0].Content.Span), client.WrittenAt);
        if (found.TryGetValue(Name, out PlacedCertificate? placed) && !client.Known.Contains(placed.Document?.Sha256)
            && placed.Supersedes(staged, stagedCa, topology, DateTimeOffset.UtcNow))
        {
            CommandLine refresh = CommandText.Refresh(topology, client.StagingPath);
            throw new EtcdClusterException(EtcdError.LocalStateStale, $"{session.HostName} has a newer {Name} certificate", refresh)
            {
                Subject = session.HostName,
            };
        }
    }
}
