using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Sessions;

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
        ChangeTools tools, CancellationToken cancellationToken)
    {
        string[] paths = [.. client.Files.Select(file => UnixPath.Join(certificatesDirectory, file.RelativePath))];
        IReadOnlyList<HostItem> items = ClientItems.Files(certificatesDirectory, client.IsOnHost ? [client.Files[0]] : client.Files);
        HostState state = await session.ObserveAsync(items, cancellationToken);
        var refusal = new EtcdHostException(EtcdError.ClientCaMismatch, session.HostName, paths[0]) { Subject = session.HostName };
        IReadOnlyList<ItemChange> changes = FilePlacement.Decide(items, state, paths[0], replaceCa ? null : refusal);
        EtcdStepResult[] results = await FilePlacement.PlaceAsync(session, changes, state, tools, cancellationToken);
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
}
