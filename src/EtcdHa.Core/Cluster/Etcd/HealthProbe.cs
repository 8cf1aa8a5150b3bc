using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>The client credentials and the timeout for requests to members.</summary>
/// <param name="Timeout">The timeout for a response. An SSH login counts only if the host is silent.</param>
internal sealed record EtcdAccess(EtcdClientCredentials Credentials, TimeSpan Timeout)
{
    /// <summary>How much longer a health check waits for a slow login. By default, only the SSH connect timeout applies.</summary>
    public TimeSpan LoginTimeout { get; init; } = System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>The least timeout of the requests that follow a health check.</summary>
    public TimeSpan RequestTimeout { get => field > Timeout ? field : Timeout; init; }
}

/// <summary>Sends requests to etcd members on a route.</summary>
internal sealed class HealthProbe(IEtcdHealthClient client, EtcdRoute route)
{
    // Hashing reads every key of a database that may be as large as 8 GiB, etcd's recommended maximum.
    private static readonly TimeSpan HashTimeout = TimeSpan.FromMinutes(5);

    public EtcdRoute Route => route;

    /// <summary>Checks the health of one member. An unreachable host produces an unhealthy result, not an exception.</summary>
    public async Task<EtcdEndpointHealth> CheckAsync(
        EtcdTopology topology, EtcdMember member, EtcdAccess access, CancellationToken cancellationToken)
    {
        EtcdEndpointHealth row = await QueryAsync(topology, member, new Uri(member.ClientUrl(topology)), access, cancellationToken);
        return row with { Topology = topology, Member = member };
    }

    /// <summary>Checks the health of every member, in topology order, and adds warnings about unexpected cluster IDs.</summary>
    public async Task<IReadOnlyList<EtcdEndpointHealth>> CheckAllAsync(
        EtcdTopology topology, EtcdAccess access, CancellationToken cancellationToken)
    {
        bool mayBeCutShort = !route.Leaderless.IsEmpty;
        EtcdEndpointHealth[] rows = await CheckEachAsync();
        if (mayBeCutShort && HasQuorum())
        {
            // A member that was not waited for may have voted for the new leader since its answer.
            route.Leaderless.Clear();
            rows = await CheckEachAsync();
        }

        if (HasQuorum())
        {
            route.Leaderless.Clear();
        }

        return [.. BootstrapIds.Explain(topology, [.. EtcdStatus.Compare(rows)])];

        Task<EtcdEndpointHealth[]> CheckEachAsync()
            => Task.WhenAll(topology.Members.Select(member => CheckAsync(topology, member, access, cancellationToken)));

        bool HasQuorum() => rows.Any(row => row.HasQuorum == true);
    }

    /// <summary>
    /// Checks the health of a member that is not in the topology, if necessary through the topology's hosts. A response counts only if it
    /// has this member's ID, because a URL such as https://127.0.0.1:2379 reaches a different member from each host.
    /// </summary>
    public async Task<EtcdEndpointHealth> CheckAsync(
        EtcdTopology topology, EtcdClusterMember listed, EtcdAccess access, CancellationToken cancellationToken)
    {
        EtcdEndpointHealth last = Failed(string.Join(',', listed.ClientUrls), "the member advertises no valid https client URL");
        foreach (Uri url in listed.ParsedClientUrls.Where(u => u.Scheme == Uri.UriSchemeHttps).Select(u => new Uri($"{u}")))
        {
            // Query through all hosts in parallel, so that an unresponsive host causes no delay.
            IEnumerable<EtcdMember> hosts = topology.Members.Take(route.Connector is null ? 1 : topology.Members.Count);
            List<Task<EtcdEndpointHealth>> answers = [.. hosts.Select(host => QueryAsync(topology, host, url, access, cancellationToken))];
            while (answers.Count > 0)
            {
                Task<EtcdEndpointHealth> answer = await Task.WhenAny(answers);
                answers.Remove(answer);
                last = await answer;
                if (last.MemberId == listed.Id)
                {
                    return last;
                }

                last = last.MemberId is { } other ? Failed(last.Endpoint, $"a different member, {other}, responds at this URL") : last;
            }
        }

        return last;
    }

    /// <summary>Returns etcd's member list, as the given member reports it.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>.</exception>
    /// <exception cref="EtcdSshException">The request uses an SSH tunnel, and the SSH host is unreachable.</exception>
    public Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
        EtcdTopology topology, EtcdMember member, EtcdAccess access, CancellationToken cancellationToken)
        => CallAsync(
            topology,
            member,
            endpoint => client.ListMembersAsync(endpoint, access.Credentials, access.RequestTimeout, cancellationToken),
            cancellationToken);

    /// <exception cref="EtcdClusterException"><c>LeaderTransferFailed</c>.</exception>
    /// <exception cref="EtcdSshException">The request uses an SSH tunnel, and the SSH host is unreachable.</exception>
    public Task MoveLeaderAsync(
        EtcdTopology topology, EtcdMember leader, string targetId, EtcdAccess access, CancellationToken cancellationToken)
        => CallAsync(
            topology,
            leader,
            async endpoint =>
            {
                await client.MoveLeaderAsync(endpoint, access.Credentials, targetId, access.Timeout, cancellationToken);
                return true;
            },
            cancellationToken);

    /// <exception cref="EtcdClusterException"><c>MembershipChangeFailed</c>.</exception>
    /// <exception cref="EtcdSshException">The request uses an SSH tunnel, and the SSH host is unreachable.</exception>
    public Task ChangeMembersAsync(
        EtcdTopology topology, EtcdMember member, MemberChange change, EtcdAccess access, CancellationToken cancellationToken)
        => CallAsync(
            topology,
            member,
            async endpoint =>
            {
                await client.ChangeMembersAsync(endpoint, access.Credentials, change, access.Timeout, cancellationToken);
                return true;
            },
            cancellationToken);

    /// <exception cref="EtcdClusterException"><c>EtcdHashFailed</c>.</exception>
    /// <exception cref="EtcdSshException">The request uses an SSH tunnel, and the SSH host is unreachable.</exception>
    public Task<EtcdDataHash> HashAsync(
        EtcdTopology topology, EtcdMember member, long revision, EtcdAccess access, CancellationToken cancellationToken)
        => CallAsync(
            topology,
            member,
            endpoint => client.HashAsync(endpoint, access.Credentials, revision, HashTimeout, cancellationToken),
            cancellationToken);

    /// <summary>Returns null if the member does not report the cluster version.</summary>
    /// <exception cref="EtcdSshException">The SSH host for the tunnel is unreachable.</exception>
    public Task<string?> ClusterVersionAsync(
        EtcdTopology topology, EtcdMember member, EtcdAccess access, CancellationToken cancellationToken)
        => CallAsync(
            topology,
            member,
            async endpoint =>
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                limit.CancelAfter(access.Timeout);
                try
                {
                    return await EtcdConnection.ClusterVersionAsync(endpoint, access.Credentials, limit.Token);
                }
                catch (EtcdConnectionException)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    return null;
                }
            },
            cancellationToken);

    /// <summary>Returns the expiry time of the certificate on a member's peer port.</summary>
    /// <param name="via">The member from whose host an SSH tunnel connects to the peer port.</param>
    /// <exception cref="EtcdConnectionException">The member presented no certificate before the cancellation.</exception>
    public async Task<DateTimeOffset> PeerCertificateNotAfterAsync(
        EtcdTopology topology, EtcdMember member, EtcdMember via, EtcdAccess access, CancellationToken cancellationToken)
    {
        string pem = await PeerCertificateAsync(topology, member.PeerUrl(topology), via, access, cancellationToken);
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.NotAfter.ToUniversalTime();
    }

    /// <summary>Returns the certificate at a peer URL, as PEM.</summary>
    /// <exception cref="EtcdConnectionException">No certificate was presented before the cancellation.</exception>
    public async Task<string> PeerCertificateAsync(
        EtcdTopology topology, string peerUrl, EtcdMember via, EtcdAccess access, CancellationToken cancellationToken)
    {
        // The peer port is often closed to the workstation although the client port is open. That is no reason to log in.
        await using EtcdPath path = (route with { FallsBack = false }).To(topology, via, new(peerUrl));
        return await ServedCertificate.ReadAsync(path.Endpoint, access.Credentials, cancellationToken);
    }

    /// <summary>Returns a member's command-line arguments; empty if the member does not report them in time.</summary>
    public async Task<IReadOnlyList<string>> ArgumentsAsync(
        EtcdTopology topology, EtcdMember member, EtcdAccess access, CancellationToken cancellationToken)
    {
        try
        {
            return await CallAsync(
                topology, member, endpoint => EtcdConnection.ArgumentsAsync(endpoint, access.Credentials, cancellationToken),
                cancellationToken);
        }
        catch (Exception e) when (e is EtcdConnectionException or EtcdSshException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <exception cref="EtcdClusterException"><c>SnapshotFailed</c>.</exception>
    /// <exception cref="EtcdSshException">The request uses an SSH tunnel, and the SSH host is unreachable.</exception>
    public Task SaveSnapshotAsync(
        EtcdTopology topology, EtcdMember member, Stream destination, Action<long, long>? progress, EtcdAccess access,
        CancellationToken cancellationToken)
        => CallAsync(
            topology,
            member,
            async endpoint =>
            {
                await client.SaveSnapshotAsync(endpoint, access.Credentials, destination, progress, cancellationToken);
                return true;
            },
            cancellationToken);

    /// <exception cref="EtcdClusterException">The request failed, with the error ID of <paramref name="call"/>.</exception>
    /// <exception cref="EtcdSshException">The request uses an SSH tunnel, and the SSH host is unreachable.</exception>
    public Task<T> CallAsync<T>(
        EtcdTopology topology, EtcdMember member, EtcdCall<T> call, EtcdAccess access, CancellationToken cancellationToken)
    {
        EtcdCall<T> patient = call.Timeout < access.RequestTimeout ? call with { Timeout = access.RequestTimeout } : call;
        return CallAsync(
            topology, member, endpoint => client.CallAsync(endpoint, access.Credentials, patient, cancellationToken), cancellationToken);
    }

    private async Task<T> CallAsync<T>(
        EtcdTopology topology, EtcdMember member, Func<EtcdEndpoint, Task<T>> call, CancellationToken cancellationToken)
    {
        await using EtcdPath path = route.To(topology, member, new(member.ClientUrl(topology)));
        await path.PrepareAsync(cancellationToken);
        return await call(path.Endpoint);
    }

    private async Task<EtcdEndpointHealth> QueryAsync(
        EtcdTopology topology, EtcdMember host, Uri url, EtcdAccess access, CancellationToken cancellationToken)
    {
        await using EtcdPath path = route.To(topology, host, url);
        EtcdEndpointHealth row = await client.CheckAsync(path.Endpoint, access.Credentials, access.Timeout, cancellationToken);
        bool hasLostTime = row.HasTimedOut && path.LoginTime > access.Timeout / 5;
        if (hasLostTime && await path.FinishLoginAsync(access.LoginTimeout, cancellationToken))
        {
            row = await client.CheckAsync(path.Endpoint, access.Credentials, access.Timeout, cancellationToken);
        }
        else if (row.Healthy && path.From is not null)
        {
            row = row with { Took = row.Took - path.LoginTime };
        }

        return row with
        {
            From = path.From,
            IsRouteBlocked = path.IsBlocked,
            IsSlow = row.IsSlow || (row.HasTimedOut && path is { IsLoggedIn: true, IsBlocked: false }),
        };
    }

    private static EtcdEndpointHealth Failed(string endpoint, string error)
        => new() { Endpoint = endpoint, Healthy = false, Took = default, Error = error };
}
