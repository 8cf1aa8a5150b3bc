using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// An API server reads its EncryptionConfiguration only when it starts. If a key has left the file since, the running process may have
/// the last copy of that key.
/// </summary>
internal static class EncryptionKeyGuard
{
    /// <summary>Refuses to restart an API server whose file has lost a key that values in etcd are encrypted with.</summary>
    /// <param name="source">The member whose data the API servers will use; null for any healthy member.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerHoldsEncryptionKey</c>.</exception>
    public static async Task RequireRestartableAsync(
        ClusterContext context, IEnumerable<ApiServerHost> servers, CancellationToken cancellationToken, EtcdMember? source = null)
    {
        ApiServerHost[] outdated = [.. servers.Where(server => server.NewerEncryptionFile is not null)];
        if (outdated.Length == 0 || context.Settings.MayLackEncryptionKeys)
        {
            return;
        }

        IReadOnlySet<EncryptionKey> used;
        try
        {
            source ??= (await context.ObserveAsync([], cancellationToken)).Endpoint ?? context.Topology.Members[0];
            used = await new MemberKeys(context.Etcd, context.Topology, source).EncryptionKeysAsync("", cancellationToken);
        }
        catch (EtcdHaException e)
        {
            // The command may be the way out of the outage that keeps etcd from answering.
            context.Events.Warning($"{string.Join(", ", outdated.Select(server => server.HostName))}: the EncryptionConfiguration has "
                + $"changed since the API server started, and was not compared with the data. {e.Message}");
            return;
        }

        foreach (ApiServerHost server in outdated)
        {
            if (await FindMissingAsync(server, used, cancellationToken) is [_, ..] missing)
            {
                string file = TerminalText.Line(server.NewerEncryptionFile!);
                throw new EtcdHostException(EtcdError.ApiServerHoldsEncryptionKey, server.HostName, string.Join(", ", missing), file)
                {
                    Subject = server.HostName,
                };
            }
        }
    }

    /// <summary>Returns those of the keys that are not in the API server's newer file.</summary>
    public static async Task<IReadOnlyList<EncryptionKey>> FindMissingAsync(
        ApiServerHost server, IEnumerable<EncryptionKey> used, CancellationToken cancellationToken)
    {
        EncryptionConfiguration? file =
            await server.Session.QueryAsync(EncryptionConfiguration.Query(server.NewerEncryptionFile!), cancellationToken);
        return [.. used.Where(key => file?.Has(key) != true).OrderBy(key => key.Name, StringComparer.Ordinal)];
    }
}
