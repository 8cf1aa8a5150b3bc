using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Queries a member through the other members' hosts. Only the workstation may be cut off from it. A port that a host cannot reach goes to
/// the command's <see cref="SilentPorts"/>.
/// </summary>
/// <param name="reachable">The members from whose hosts to connect.</param>
/// <param name="timeout">A dead member costs this time, once in each command.</param>
internal sealed class UnreachableProbe(
    EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient etcd, IReadOnlyList<EtcdMember> reachable, TimeSpan timeout)
{
    /// <summary>Reads the ID from the member list, which needs neither a quorum nor a role.</summary>
    public static EtcdCall<string> ReadClusterId(TimeSpan timeout) => new(
        EtcdError.EtcdMemberListFailed, "member list", timeout,
        async (connection, limit)
            => EtcdIds.Hex((await connection.Cluster.MemberListAsync(new(), cancellationToken: limit)).Header.ClusterId));

    /// <summary>Only the client port shows the cluster ID, but only the peer port must be open between the members.</summary>
    /// <param name="clusterIds">The IDs that count as this cluster.</param>
    public async Task<UnreachableState> ObserveAsync(
        EtcdMember member, IEnumerable<string?> clusterIds, CancellationToken cancellationToken)
    {
        // The peer port is tested at the address, so that a failure of DNS does not look like a dead member.
        Uri peerUrl = new(member.ListenPeerUrl(topology));
        Task<ConnectResult[]> connecting = Task.WhenAll(reachable.Select(from => TestPortAsync(from, member, peerUrl, cancellationToken)));
        (string? ClusterId, bool IsOpen)[] clientPort =
            await Task.WhenAll(reachable.Select(from => ObserveClientPortAsync(from, member, cancellationToken)));
        ConnectResult peerPort = (await connecting).DefaultIfEmpty(ConnectResult.Unknown).Max();
        string[] ids = [.. clientPort.Select(port => port.ClusterId).OfType<string>()];
        if (ids.Length > 0)
        {
            return ids.Any(clusterIds.Contains) ? UnreachableState.Answering : UnreachableState.Gone;
        }

        // An open port is no sign of life if the inspection of the host has found another cluster's etcd there.
        if (hosts.IsForeign(member))
        {
            return UnreachableState.Gone;
        }

        if (peerPort == ConnectResult.Accepted || clientPort.Any(port => port.IsOpen))
        {
            return UnreachableState.Listening;
        }

        return peerPort == ConnectResult.Unknown ? UnreachableState.Unchecked : UnreachableState.Gone;
    }

    private static string PortOf(Uri url, EtcdMember from) => $"{url.Authority} from {from.Address}";

    // The query needs a tunnel and a certificate that the member accepts. A plain connection needs neither.
    private async Task<(string? ClusterId, bool IsOpen)> ObserveClientPortAsync(
        EtcdMember from, EtcdMember member, CancellationToken cancellationToken)
    {
        Uri url = new(member.ClientUrl(topology));
        if (await ReadClusterIdAsync(from, member, url, cancellationToken) is { } id)
        {
            return (id, IsOpen: true);
        }

        return (null, await TestPortAsync(from, member, url, cancellationToken) == ConnectResult.Accepted);
    }

    /// <summary>Returns null if the member does not answer that host.</summary>
    private async Task<string?> ReadClusterIdAsync(EtcdMember from, EtcdMember member, Uri url, CancellationToken cancellationToken)
    {
        if (hosts.Ports.ErrorOf(PortOf(url, from)) is not null)
        {
            return null;
        }

        try
        {
            return await etcd.CallFromAsync(topology, from, member, ReadClusterId(timeout), cancellationToken);
        }
        catch (EtcdClusterException e) when (e.InnerException is EtcdConnectionException { IsSilent: true })
        {
            Watch(from, member, url, e);
            return null;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<ConnectResult> TestPortAsync(EtcdMember from, EtcdMember member, Uri url, CancellationToken cancellationToken)
    {
        if (hosts.Ports.ErrorOf(PortOf(url, from)) is not null)
        {
            return ConnectResult.Failed;
        }

        ConnectResult result = await ConnectAsync(from, member, url, cancellationToken);
        if (result == ConnectResult.Failed)
        {
            Watch(from, member, url, EtcdConnectionException.TimedOut($"connecting to {url.Authority}", cause: null));
        }

        return result;
    }

    // An unknown result also ends the watch. The next caller tries for itself, and a rejected login is not repeated in the background.
    private void Watch(EtcdMember from, EtcdMember member, Uri url, Exception error)
        => hosts.Ports.Add(PortOf(url, from), error, async token => await ConnectAsync(from, member, url, token) != ConnectResult.Failed);

    // Needs no TLS handshake, so that an overloaded member is noticed as quickly as an idle one. A tunnel comes first, because it takes
    // none of the host's few SSH sessions.
    private async Task<ConnectResult> ConnectAsync(EtcdMember from, EtcdMember member, Uri url, CancellationToken cancellationToken)
    {
        try
        {
            return await ConnectThroughTunnelAsync(from, url, cancellationToken)
                ?? await ReachabilityCheck.ConnectAsync(
                    await hosts.OpenAsync(from, cancellationToken), member, url.Port, cancellationToken);
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return ConnectResult.Unknown;
        }
    }

    /// <summary>Returns null if the host opens no tunnel, as with <c>AllowTcpForwarding no</c>.</summary>
    private async Task<ConnectResult?> ConnectThroughTunnelAsync(EtcdMember from, Uri url, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        await using ISshTransport host = await hosts.ConnectAsync(from, limit.Token);
        try
        {
            await using Stream port = await new EtcdEndpoint(url, host.ConnectAsync).ConnectAsync(limit.Token);
            return ConnectResult.Accepted;
        }
        catch (EtcdConnectionException e)
        {
            return e switch
            {
                { IsRefused: true } => ConnectResult.Refused,
                { IsSilent: true } => ConnectResult.Failed,
                _ => null,
            };
        }
    }
}
