using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>The client credentials and the timeout for requests to members.</summary>
/// <param name="Timeout">The timeout for a response, including the SSH login.</param>
internal sealed record EtcdAccess(EtcdClientCredentials Credentials, TimeSpan Timeout);

/// <summary>Sends requests to etcd members, either directly from the workstation or through SSH tunnels.</summary>
/// <param name="through">The pool of SSH connections to use for the tunnels; null to connect directly.</param>
/// <param name="from">The SSH host through which all members are contacted; null to contact each member through its own host.</param>
/// <param name="directFirst">Whether SSH is used only for members that do not respond to a direct connection.</param>
internal sealed class HealthProbe(
    IEtcdHealthClient client, ISshConnector? through, SshTargetResolver targets, EtcdSshTarget? from = null, bool directFirst = false)
{
    // Short, so that there is time left to retry through SSH if a firewall drops the packets.
    public static readonly TimeSpan DirectTimeout = TimeSpan.FromSeconds(3);

    // Hashing reads every key of a database that may be as large as 8 GiB, etcd's recommended maximum.
    private static readonly TimeSpan HashTimeout = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, bool> _needsTunnel = new(StringComparer.Ordinal);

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
        EtcdEndpointHealth[] rows = await Task.WhenAll(
            topology.Members.Select(member => CheckAsync(topology, member, access, cancellationToken)));
        return [.. BootstrapIds.Explain(topology, [.. EtcdStatus.Compare(rows)])];
    }

    /// <summary>
    /// Checks the health of a member that is not in the topology, if necessary through the topology's hosts. A response counts only if it
    /// has this member's ID, because a URL such as https://127.0.0.1:2379 reaches a different member from each host.
    /// </summary>
    public async Task<EtcdEndpointHealth> CheckAsync(
        EtcdTopology topology, EtcdClusterMember listed, EtcdAccess access, CancellationToken cancellationToken)
    {
        EtcdEndpointHealth last = Failed(string.Join(',', listed.ClientUrls), "the member advertises no https client URL");
        foreach (Uri url in listed.ClientUrls.Select(u => new Uri(u)).Where(u => u.Scheme == Uri.UriSchemeHttps))
        {
            // Query through all hosts in parallel, so that an unresponsive host causes no delay.
            IEnumerable<EtcdMember> hosts = topology.Members.Take(through is null ? 1 : topology.Members.Count);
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
            endpoint => client.ListMembersAsync(endpoint, access.Credentials, access.Timeout, cancellationToken),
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

    /// <summary>
    /// Returns the expiry time of the certificate on a member's peer port; null if the member presents no certificate before
    /// <paramref name="cancellationToken"/> is canceled.
    /// </summary>
    /// <param name="via">The member from whose host an SSH tunnel connects to the peer port.</param>
    public async Task<DateTimeOffset?> PeerCertificateNotAfterAsync(
        EtcdTopology topology, EtcdMember member, EtcdMember via, EtcdAccess access, CancellationToken cancellationToken)
    {
        try
        {
            string pem = await CallAsync(
                topology,
                via,
                endpoint => ServedCertificate.ReadAsync(
                    new EtcdEndpoint(new Uri(member.PeerUrl(topology)), endpoint.Dial), access.Credentials, cancellationToken),
                cancellationToken);
            using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
            return certificate.NotAfter.ToUniversalTime();
        }
        catch (Exception e) when (e is EtcdConnectionException or EtcdSshException or OperationCanceledException)
        {
            return null;
        }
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
        => CallAsync(
            topology, member, endpoint => client.CallAsync(endpoint, access.Credentials, call, cancellationToken), cancellationToken);

    private async Task<T> CallAsync<T>(
        EtcdTopology topology, EtcdMember member, Func<EtcdEndpoint, Task<T>> call, CancellationToken cancellationToken)
    {
        var url = new Uri(member.ClientUrl(topology));
        if (through is null || (directFirst && !_needsTunnel.ContainsKey(member.Name)))
        {
            return await call(new EtcdEndpoint(url));
        }

        await using ISshTransport host = await through.ConnectAsync(Target(topology, member), cancellationToken);
        return await call(new EtcdEndpoint(url, host.ConnectAsync));
    }

    private async Task<EtcdEndpointHealth> QueryAsync(
        EtcdTopology topology, EtcdMember host, Uri url, EtcdAccess access, CancellationToken cancellationToken)
    {
        EtcdEndpointHealth? direct = null;
        if (through is null || (directFirst && !_needsTunnel.ContainsKey(host.Name)))
        {
            TimeSpan time = through is null || access.Timeout < DirectTimeout ? access.Timeout : DirectTimeout;
            direct = await client.CheckAsync(new EtcdEndpoint(url), access.Credentials, time, cancellationToken);
            if (through is null || direct.MemberId is not null)
            {
                return direct;
            }
        }

        EtcdEndpointHealth other = await QueryThroughAsync(topology, host, url, access, cancellationToken);
        if (direct is not null && other.MemberId is not null)
        {
            _needsTunnel[host.Name] = true;
        }

        return other is { MemberId: null, IsClientRefused: false } && direct is not null ? direct : other;
    }

    private async Task<EtcdEndpointHealth> QueryThroughAsync(
        EtcdTopology topology, EtcdMember member, Uri url, EtcdAccess access, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(access.Timeout);
        string? host = null;
        string error;
        try
        {
            ResolvedSshTarget target = Target(topology, member);
            host = target.ToString();
            await using ISshTransport connection = await through!.ConnectAsync(target, limit.Token);
            TimeSpan left = access.Timeout - Stopwatch.GetElapsedTime(start);
            EtcdEndpoint endpoint = new(url, connection.ConnectAsync);
            if (left <= TimeSpan.Zero)
            {
                throw new OperationCanceledException();
            }

            EtcdEndpointHealth row = await client.CheckAsync(endpoint, access.Credentials, left, cancellationToken);
            return row with { From = host };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            error = $"{ConnectionFault.TooLate} (SSH connection to {host})";
        }
        catch (EtcdSshException e)
        {
            error = e.Id == EtcdError.SshJumpForwardingRefused ? $"{e.Message} {ForwardingHint}" : e.Message;
        }

        return Failed(url.GetLeftPart(UriPartial.Authority), error) with { Took = Stopwatch.GetElapsedTime(start), From = host };
    }

    /// <summary>Names the settings that forbid a tunnel to etcd's port.</summary>
    public static string ForwardingHint => "Check AllowTcpForwarding and DisableForwarding in the host's sshd_config";

    private static EtcdEndpointHealth Failed(string endpoint, string error)
        => new() { Endpoint = endpoint, Healthy = false, Took = default, Error = error };

    private ResolvedSshTarget Target(EtcdTopology topology, EtcdMember member)
        => from is null ? targets.Resolve(member, topology) : targets.Resolve(from, topology);
}
