using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Observes how far a CA rotation has progressed, and which clients it would affect. Changes nothing.</summary>
internal sealed class RotationInspector(ClusterContext context, RotationRequest request, StagedRotation rotation) : IAsyncDisposable
{
    private readonly ControlPlaneHosts _controlPlane = new(context);

    private bool HasOldKey => rotation.CurrentPhase is null ? context.Staging.Files.Exists(context.Staging.CaKeyPath) : rotation.HasOldKey;

    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>.</exception>
    /// <exception cref="EtcdCertificateException">See <see cref="NewCaRules"/>.</exception>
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

        string? supplied = RequireSuppliedCa(begun);
        IReadOnlyList<ControlPlaneHost> controlPlane = await InspectControlPlaneAsync(cancellationToken);
        if (begun is null)
        {
            await CheckNewCaAsync(supplied, controlPlane, cancellationToken);
        }

        bool isLockedOut = await IsLockedOutAsync(cancellationToken);
        IReadOnlyList<string> unknown = isLockedOut ? [] : await UnknownClientsAsync(controlPlane, cancellationToken);
        if (isLockedOut)
        {
            context.Events.Warning(
                $"The CA or the certificates of {context.Topology} have expired, and the members reject all clients. All members will get "
                + "a new CA and restart together. Afterwards, give the new CA to any client outside the topology, and restart that "
                + "client.");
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
            HasOldKey = HasOldKey,
            TargetCa = CertificateDocument.TryRead(supplied ?? rotation.TargetPem, out _),
            WasOldCaRemoved = rotation.WasOldDropped,
            WasLockedOut = rotation.WasLockedOut && !request.IsRollback,
            IsLockedOut = isLockedOut,
            UnknownClients = unknown,
            ControlPlane = controlPlane,
        };
    }

    public ValueTask DisposeAsync() => _controlPlane.DisposeAsync();

    // Without a staged CA, the hosts' CAs count. They can only cause a refusal or a warning.
    private CertificateDocument[] CurrentCas()
    {
        IEnumerable<CertificateDocument?> cas = StagedMember.ReadCa(context.Staging)?.Documents
            ?? context.Guard?.Facts.Members.SelectMany(host => host.Ca?.Documents ?? []) ?? [];
        return [.. cas.OfType<CertificateDocument>()];
    }

    // Returns the certificate of a supplied CA that is not staged yet; otherwise null.
    private string? RequireSuppliedCa(EtcdCaRotationPhase? begun)
    {
        if (request.NewCa is not { } supplied)
        {
            return null;
        }

        if (begun is null)
        {
            return NewCaRules.Require(supplied, CurrentCas(), context.Topology, context.Staging, context.Clock.GetUtcNow());
        }

        CommandLine resume = CommandText.WithStaging(context.Topology, context.StagingPath, "Update-EtcdCertificateAuthority");
        NewCaRules.RequireStaged(supplied, rotation.TargetPem, resume);
        return null;
    }

    private async Task CheckNewCaAsync(string? pem, IReadOnlyList<ControlPlaneHost> controlPlane, CancellationToken cancellationToken)
    {
        CertificateDocument[] current = CurrentCas();
        if (pem is null)
        {
            if (current.FirstOrDefault() is { } old && !KubeadmCertificates.IsGeneratedCa(old))
            {
                context.Events.Warning($"The CA {TrustedCas.Names([old])} will be replaced by a self-signed CA. "
                    + "To use a CA of your own instead, specify -CertificatePath and -KeyPath.");
            }

            return;
        }

        List<CertificateDocument> kubernetesCas = [];
        foreach (ControlPlaneHost host in controlPlane)
        {
            if (host.ApiServer.Found.Manifest?.ClientCaPath is { } path)
            {
                PlacedCertificate? file = await host.Session.QueryAsync(PlacedCertificate.Query(path), cancellationToken);
                kubernetesCas.AddRange(file?.Documents.OfType<CertificateDocument>() ?? []);
            }
        }

        SuppliedCa supplied = request.NewCa!;
        CertificateDocument ca = CertificateDocument.TryRead(pem, out _)!;
        NewCaRules.RequireSeparate(ca, current, kubernetesCas);
        EtcdCertificate described = ca.Describe(KubeadmCertificates.CaName, supplied.Path, keyPath: null, EtcdChange.Unchanged);
        string[] warnings =
        [
            .. supplied.Warnings(pem, isNew: true),
            .. NewCaRules.Warnings(ca, current, kubernetesCas),
            .. CertificateChecks.CaWarnings(described, context.Topology.CertificateValidityPeriod, context.Clock.GetUtcNow()),
        ];
        foreach (string warning in warnings)
        {
            context.Events.Warning(warning);
        }
    }

    private async Task<IReadOnlyList<ControlPlaneHost>> InspectControlPlaneAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<ControlPlaneHost> hosts = (await _controlPlane.InspectAsync(cancellationToken)).RequireAll();
        foreach (ControlPlaneHost host in hosts)
        {
            await host.RequireOwnIfRunningAsync(context.Topology, cancellationToken);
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

        // An interrupted run may have replaced the expired certificates already.
        if (rotation.WasLockedOut)
        {
            return true;
        }

        var expired = new ConcurrentBag<bool>();
        await ForEachAsync(async (member, session, token) => expired.Add(await HasExpiredAsync(member, session, token)), cancellationToken);
        return QuorumRule.IsMajority(expired.Count(isExpired => isExpired), expired.Count);
    }

    // Uses the host's clock, because the workstation's clock may be wrong.
    private async Task<bool> HasExpiredAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        HostQuery<HostFacts> facts = HostFacts.Query(context.Topology, member);
        var clock = new HostQuery<DateTimeOffset>(
            "date '+now|%s'", answer => RemoteAnswer.ParseTime(answer.Value("now")) ?? throw answer.Unreadable());
        HostAnswer answer = await session.QueryAsync([facts, clock], cancellationToken);
        HostFacts host = answer.Of(facts);
        string outgoing = rotation.OutgoingPem.Length > 0 ? rotation.OutgoingPem : host.Ca?.Pem ?? "";
        return CaLockout.HasExpired(host, CertificateDocument.ReadAll(outgoing), HasOldKey, answer.Of(clock));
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
