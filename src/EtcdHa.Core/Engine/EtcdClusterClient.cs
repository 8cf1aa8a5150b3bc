using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>Calls etcd's API with the healthcheck client certificate from the staging folder, or else from a member's host.</summary>
/// <param name="hosts">The hosts to read the certificate from; null to use only the staging folder.</param>
/// <param name="stagingPath">An absolute path. The folder is read at the first request, because it may still be empty when the cmdlet
/// starts.</param>
internal sealed class EtcdClusterClient(HealthProbe probe, ClusterHosts? hosts, string stagingPath, TimeSpan commandTimeout)
    : IEtcdClusterClient, IAsyncDisposable
{
    private readonly SemaphoreSlim _reading = new(1);
    private EtcdAccess? _access;

    /// <inheritdoc cref="EtcdAccess.LoginTimeout"/>
    public TimeSpan LoginTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <inheritdoc cref="EtcdAccess.RequestTimeout"/>
    public TimeSpan RequestTimeout { get; init; }

    /// <summary>The credentials that the caller has chosen; null to read them.</summary>
    public EtcdClientCredentials? Credentials { get; init; }

    public EtcdRoute Route => probe.Route;

    public async Task<IReadOnlyList<EtcdEndpointHealth>> CheckAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        EtcdAccess access = await AccessAsync(topology, cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> rows = await probe.CheckAllAsync(topology, access, cancellationToken);
        return [.. rows.Select(row => row with { StagingPath = stagingPath })];
    }

    /// <summary>Repeats the health check of the slow members with another timeout, and keeps the other results.</summary>
    public async Task<IReadOnlyList<EtcdEndpointHealth>> CheckSlowAgainAsync(
        EtcdTopology topology, IReadOnlyList<EtcdEndpointHealth> rows, TimeSpan timeout, CancellationToken cancellationToken)
    {
        EtcdAccess access = await AccessAsync(topology, cancellationToken) with { Timeout = timeout };
        EtcdEndpointHealth[] again = await Task.WhenAll(rows.Select(async row => row.IsSlow
            ? await probe.CheckAsync(topology, row.Member!, access, cancellationToken) with { StagingPath = stagingPath }
            : row));
        return [.. BootstrapIds.Explain(topology, [.. EtcdStatus.Compare(again)])];
    }

    public async Task<EtcdEndpointHealth> CheckAsync(
        EtcdTopology topology, EtcdClusterMember listed, CancellationToken cancellationToken)
        => await probe.CheckAsync(topology, listed, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task<IReadOnlyList<EtcdClusterMember>?> MembersAsync(
        EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            return await probe.ListMembersAsync(topology, member, await AccessAsync(topology, cancellationToken), cancellationToken);
        }
        catch (Exception e) when (e is EtcdClusterException or EtcdSshException)
        {
            return null;
        }
    }

    public async Task MoveLeaderAsync(EtcdTopology topology, EtcdMember leader, string targetId, CancellationToken cancellationToken)
        => await probe.MoveLeaderAsync(topology, leader, targetId, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task ChangeMembersAsync(
        EtcdTopology topology, EtcdMember endpoint, MemberChange change, CancellationToken cancellationToken)
        => await probe.ChangeMembersAsync(topology, endpoint, change, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task<EtcdDataHash> HashAsync(
        EtcdTopology topology, EtcdMember member, long revision, CancellationToken cancellationToken)
        => await probe.HashAsync(topology, member, revision, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task<string?> ClusterVersionAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
        => await probe.ClusterVersionAsync(topology, member, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task SaveSnapshotAsync(
        EtcdTopology topology, EtcdMember member, Stream destination, Action<long, long>? progress, CancellationToken cancellationToken)
        => await probe.SaveSnapshotAsync(
            topology, member, destination, progress, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task<T> CallAsync<T>(
        EtcdTopology topology, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken)
        => await probe.CallAsync(topology, member, call, await AccessAsync(topology, cancellationToken), cancellationToken);

    public async Task<T> CallFromAsync<T>(
        EtcdTopology topology, EtcdMember from, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken)
    {
        EtcdRoute route = new(Route.Connector, Route.Targets) { From = from.SshTargetOrDefault() };

        // The longer time for requests is for a member that has answered the health check.
        EtcdAccess access = await AccessAsync(topology, cancellationToken) with { RequestTimeout = call.Timeout };
        return await new HealthProbe(new EtcdHealthClient(), route).CallAsync(topology, member, call, access, cancellationToken);
    }

    /// <summary>
    /// Returns the earliest expiry of the peer certificates; null if no member presents one. The health check already reports the server
    /// certificates.
    /// </summary>
    /// <param name="cancellationToken">Limits the wait. Certificates that were not received before cancellation are ignored.</param>
    public async Task<DateTimeOffset?> EarliestPeerExpiryAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        EtcdAccess access = await AccessAsync(topology, cancellationToken);
        return (await Task.WhenAll(topology.Members.Select(ReadAsync))).Min();

        async Task<DateTimeOffset?> ReadAsync(EtcdMember member)
        {
            try
            {
                return await probe.PeerCertificateNotAfterAsync(topology, member, member, access, cancellationToken);
            }
            catch (EtcdConnectionException)
            {
                return null;
            }
        }
    }

    /// <summary>Returns the earliest expiry of the CAs that the client trusts.</summary>
    public async Task<DateTimeOffset?> CaExpiryAsync(EtcdTopology topology, CancellationToken cancellationToken)
        => (await AccessAsync(topology, cancellationToken)).Credentials.Trust.Min(ca => ca.NotAfter.ToUniversalTime());

    /// <summary>Returns the members that were started with <c>--force-new-cluster</c>. </summary>
    /// <param name="cancellationToken">Limits the wait. Members that have not answered before cancellation are ignored.</param>
    public async Task<IReadOnlyList<EtcdMember>> ForcingNewClusterAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        EtcdAccess access = await AccessAsync(topology, cancellationToken);
        IReadOnlyList<string>[] arguments =
            await Task.WhenAll(topology.Members.Select(member => probe.ArgumentsAsync(topology, member, access, cancellationToken)));
        return [.. topology.Members.Where((_, i) => EtcdCommandLine.ForcesNewClusterIn(arguments[i]))];
    }

    /// <summary>Checks whether a TLS handshake at a peer URL succeeds from a member's host.</summary>
    /// <param name="expected">The certificate that must be presented; null for any.</param>
    /// <param name="cancellationToken">Limits the wait.</param>
    /// <returns>Null if the member has accepted the connection, but was too slow for the handshake.</returns>
    public async Task<bool?> CanReachPeerAsync(
        EtcdTopology topology, EtcdMember from, string peerUrl, PlacedCertificate? expected, CancellationToken cancellationToken)
    {
        var tunneled = new HealthProbe(new EtcdHealthClient(), probe.Route with { Order = RouteOrder.SshOnly });
        try
        {
            string pem = await tunneled.PeerCertificateAsync(
                topology, peerUrl, from, await AccessAsync(topology, cancellationToken), cancellationToken);
            return expected is null || new PlacedCertificate(pem, default).Document?.Sha256 == expected.Document?.Sha256;
        }
        catch (EtcdConnectionException e)
        {
            return e.Tls == TlsFailure.TimedOut ? null : false;
        }
    }

    /// <inheritdoc cref="EtcdConnection.OpenHttpAsync"/>
    public async Task<Stream> OpenHttpAsync(EtcdTopology topology, EtcdEndpoint endpoint, CancellationToken cancellationToken)
        => await EtcdConnection.OpenHttpAsync(endpoint, (await AccessAsync(topology, cancellationToken)).Credentials, cancellationToken);

    public async Task<EtcdEndpointHealth> CheckFromAsync(
        EtcdTopology topology, EtcdSshTarget from, MemberUrl url, CancellationToken cancellationToken)
    {
        // What fails from that host says nothing about the workstation's route, so the route's memory is not shared.
        var tunneled = new HealthProbe(new EtcdHealthClient(), new(Route.Connector, Route.Targets) { Order = RouteOrder.SshOnly });
        EtcdMember endpoint = new(url.Host, url.Host) { ClientPort = url.Port, Ssh = from };
        return await tunneled.CheckAsync(
            topology with { ExtraArgs = [] }, endpoint, await AccessAsync(topology, cancellationToken), cancellationToken);
    }

    public void ReloadCredentials() => _access = null;

    public ValueTask DisposeAsync()
    {
        _reading.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<EtcdAccess> AccessAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            return _access ??= new EtcdAccess(Credentials ?? await ReadAsync(topology, cancellationToken), commandTimeout)
            {
                LoginTimeout = LoginTimeout,
                RequestTimeout = RequestTimeout,
            };
        }
        finally
        {
            _reading.Release();
        }
    }

    private async Task<EtcdClientCredentials> ReadAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        try
        {
            return ClientCertificateFiles.Read(stagingPath, topology, topology.Members[0], EtcdClientIdentity.Healthcheck);
        }
        catch (EtcdCertificateException e) when (e.Id == EtcdError.ClientCertificateMissing && hosts is not null)
        {
            return await HostCredentials.RequireAsync(hosts, topology, StagedMember.ReadCa(new(stagingPath)), e, cancellationToken);
        }
    }
}
