using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Observes how far a CA rotation has progressed, and which clients it would affect. Changes nothing.</summary>
internal sealed class RotationInspector(ClusterContext context, RotationRequest request, StagedRotation rotation, RotationFiles files)
    : IAsyncDisposable
{
    private readonly ControlPlaneHosts _controlPlane = new(context);

    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>.</exception>
    public async Task<RotationState> ObserveAsync(CancellationToken cancellationToken)
    {
        if (rotation.IsCleanupPending)
        {
            return new() { IsCleanupOnly = true };
        }

        // Throws if -Phase is out of order. Check this before connecting to any control plane host.
        EtcdCaRotationPhase? begun = rotation.CurrentPhase;
        RotationOrder.Of(begun, request.Phase, request.IsRollback);
        foreach (EtcdMember member in request.IsRollback ? [] : context.Topology.Members)
        {
            member.RequireIssuable(context.Topology);
        }

        IReadOnlyList<ControlPlaneHost> controlPlane = await InspectControlPlaneAsync(cancellationToken);
        bool isLockedOut = await IsLockedOutAsync(cancellationToken);
        IReadOnlyList<string> unknown = isLockedOut ? [] : await UnknownClientsAsync(controlPlane, cancellationToken);
        if (isLockedOut)
        {
            context.Events.Warning($"The CA of {context.Topology} has expired, and the members reject all clients. All members will get a "
                + "new CA and restart together. Afterwards, give the new CA to any client outside the topology, and restart that client.");
        }
        else if (unknown.Count > 0)
        {
            context.Events.Warning($"Unknown clients are connected to {context.Topology}: {string.Join(", ", unknown)}. "
                + "They must trust the target CA before it signs the members' certificates, and they need a client certificate from it "
                + "before the outgoing CA is removed.");
        }

        return new()
        {
            Begun = begun,
            HasStagedCa = context.Staging.Files.Exists(context.Staging.CaCertificatePath),
            HasOldKey = begun is null ? context.Staging.Files.Exists(context.Staging.CaKeyPath) : rotation.HasOldKey,
            WasOldCaRemoved = rotation.WasOldDropped,
            IsOutgoingExpired = CertificateDocument.TryRead(rotation.OutgoingPem, out _)?.NotAfter < context.Clock.GetUtcNow(),
            IsLockedOut = isLockedOut,
            UnknownClients = unknown,
            ControlPlane = controlPlane,
        };
    }

    public ValueTask DisposeAsync() => _controlPlane.DisposeAsync();

    private async Task<IReadOnlyList<ControlPlaneHost>> InspectControlPlaneAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<ControlPlaneHost> hosts = (await _controlPlane.InspectAsync(cancellationToken)).RequireAll();
        foreach (ControlPlaneHost host in hosts)
        {
            await host.RefuseOtherClusterAsync(context.Topology, cancellationToken);
            await host.Client.ObserveAsync(cancellationToken, mustBeOurs: true);
        }

        if (hosts.Count == 0)
        {
            context.Events.Warning(ControlPlaneRules.NotListed);
        }

        return hosts;
    }

    private async Task<bool> IsLockedOutAsync(CancellationToken cancellationToken)
    {
        if (request.IsRollback || (await context.Etcd.CheckAsync(context.Topology, cancellationToken)).Any(row => row.HasQuorum == true))
        {
            return false;
        }

        // Check expiry against the hosts' clocks, because the workstation's clock may be wrong.
        var expired = new ConcurrentBag<bool>();
        await ForEachAsync(async (_, session, token) => expired.Add(await files.HasExpiredAsync(session, token)), cancellationToken);
        return expired.All(isExpired => isExpired);
    }

    /// <summary>Describes the connected clients that are not on a control plane host, on the workstation or in -KnownClient.</summary>
    public async Task<IReadOnlyList<string>> UnknownClientsAsync(
        IReadOnlyList<ControlPlaneHost> controlPlane, CancellationToken cancellationToken)
    {
        var seen = new ConcurrentBag<(string, IPAddress)>();
        var servers = new ConcurrentBag<string>();
        await ForEachAsync(
            async (member, session, token) =>
            {
                IPAddress own = IPAddress.Parse(member.Address);
                HostQuery<IReadOnlyList<IPAddress>> connected = ClientConnections.Query(member.EffectiveClientPort(context.Topology));
                HostQuery<bool> apiServer = ProcessStart.IsApiServerRunning;
                HostAnswer answer = await session.QueryAsync([connected, apiServer], token);
                foreach (IPAddress client in answer.Of(connected))
                {
                    // The other members do not appear here, because they connect to the peer port.
                    if (!client.Equals(own))
                    {
                        seen.Add((member.Name, client));
                    }
                }

                // An API server on the member's host is a client too, but the loop above ignores connections from the member's own address.
                if (!request.KnownClients.Contains(own) && controlPlane.All(c => c.Name != session.HostName) && answer.Of(apiServer))
                {
                    servers.Add($"the API server on {session.HostName}");
                }
            },
            cancellationToken);
        HashSet<IPAddress> known = [.. request.KnownClients, .. ClientConnections.WorkstationAddresses()];
        foreach (ControlPlaneHost host in controlPlane)
        {
            known.UnionWith(await host.Session.QueryAsync(ClientConnections.OutgoingQuery(context.Topology.ClientPort), cancellationToken));
        }

        return
        [
            .. ClientConnections.Unknown(seen, known).Select(c => $"{c.Address} (at {string.Join(", ", c.Members)})"),
            .. servers.Order(StringComparer.Ordinal),
        ];
    }

    private Task ForEachAsync(Func<EtcdMember, HostSession, CancellationToken, Task> work, CancellationToken cancellationToken)
        => context.OnHostsAsync(context.Topology.Members, work, cancellationToken);
}
