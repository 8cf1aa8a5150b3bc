using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Engine;

/// <summary>What an etcd outside the topology has said about itself. It has a certificate from the cluster's CA.</summary>
/// <param name="Members">Empty if it did not return the member list.</param>
/// <param name="Uid">Null if it has no UID key, or did not return it.</param>
internal sealed record PeerAnswer(EtcdEndpointHealth Health, IReadOnlyList<EtcdClusterMember> Members, string? Uid)
{
    public bool HasQuorum => Health.HasQuorum == true;
}

/// <summary>Contacts an address outside the topology, both from the workstation and from a host. It does not log in there.</summary>
/// <param name="via">The member from whose host to connect.</param>
/// <param name="credentials">Null if there is no client certificate. Only the certificates of the peer can then be read.</param>
internal sealed class PeerProbe(ClusterContext context, IEtcdHealthClient etcd, EtcdMember via, EtcdClientCredentials? credentials)
{
    // etcd needs up to 5 s to report that it has no quorum.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    // With throughSsh, the workstation's network may have other machines at the same addresses.
    private bool[] Tunnels => context.Topology.ThroughSsh ? [true] : [false, true];

    /// <summary>Returns null if no etcd with the cluster's CA answers on the client port.</summary>
    public async Task<PeerAnswer?> AskAsync(string address, int clientPort, CancellationToken cancellationToken)
    {
        if (credentials is null)
        {
            return null;
        }

        EtcdMember peer = new(address, address) { SshTarget = via.SshTargetOrDefault(), ClientPort = clientPort };
        EtcdAccess access = new(credentials, Timeout);
        return await FirstAsync(AskAsync, cancellationToken);

        async Task<PeerAnswer?> AskAsync(bool tunnels, CancellationToken token)
        {
            var probe = new HealthProbe(etcd, tunnels ? context.Ssh.Connector : null, context.Ssh.Targets);
            EtcdEndpointHealth health = await probe.CheckAsync(context.Topology, peer, access, token);
            return health.ClusterId is null ? null : new(
                health,
                await OrNullAsync(probe.ListMembersAsync(context.Topology, peer, access, token)) ?? [],
                await OrNullAsync(UidAsync()));

            async Task<string?> UidAsync()
                => (await probe.CallAsync(context.Topology, peer, UidKey.Read(needsQuorum: false), access, token)).Uid;
        }
    }

    /// <summary>Returns the certificate on a peer port; null if none is presented. etcd opens that port before it has a quorum.</summary>
    public async Task<PlacedCertificate?> CertificateAsync(MemberUrl peerUrl, CancellationToken cancellationToken)
    {
        return peerUrl.Scheme == Uri.UriSchemeHttps ? await FirstAsync(ReadAsync, cancellationToken) : null;

        async Task<PlacedCertificate?> ReadAsync(bool tunnels, CancellationToken token)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
            limit.CancelAfter(Timeout);
            try
            {
                await using ISshTransport? host =
                    tunnels ? await context.Ssh.Connector.ConnectAsync(context.Ssh.Targets.Resolve(via, context.Topology), token) : null;
                EtcdEndpoint endpoint = new(new(peerUrl.ToString()), host is null ? null : host.ConnectAsync);
                return new(await ServedCertificate.ReadAsync(endpoint, credentials, limit.Token), default);
            }
            catch (Exception e) when (e is EtcdConnectionException or EtcdSshException or OperationCanceledException)
            {
                token.ThrowIfCancellationRequested();
                return null;
            }
        }
    }

    // A firewall may drop the packets on one route, so the first answer ends the other attempt.
    private async Task<T?> FirstAsync<T>(Func<bool, CancellationToken, Task<T?>> ask, CancellationToken cancellationToken)
        where T : class
    {
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        T?[] answers = await Task.WhenAll(Tunnels.Select(async tunnels =>
        {
            try
            {
                T? answer = await ask(tunnels, answered.Token);
                if (answer is not null)
                {
                    await answered.CancelAsync();
                }

                return answer;
            }
            catch (OperationCanceledException)
            {
                return null;
            }
        }));
        cancellationToken.ThrowIfCancellationRequested();
        return answers.FirstOrDefault(answer => answer is not null);
    }

    private static async Task<T?> OrNullAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (Exception e) when (e is EtcdClusterException or EtcdSshException)
        {
            return default;
        }
    }
}
