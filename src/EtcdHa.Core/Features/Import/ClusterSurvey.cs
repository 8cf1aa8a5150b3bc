using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// The hosts that an import or a refresh has inspected so far, by address. It queries the etcd on a host with that host's own client
/// certificate, because the workstation has none that is known to be valid.
/// </summary>
/// <param name="context">Its topology supplies the SSH settings.</param>
/// <param name="inspect">Reads one host. A refresh knows the member's paths and ports, but a first import must find them.</param>
internal sealed class ClusterSurvey(
    ClusterContext context, IEtcdHealthClient etcd, Func<HostSession, EtcdMember, CancellationToken, Task<SurveyedHost>> inspect)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, SurveyedHost> _hosts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Exception> _failures = new(StringComparer.Ordinal);

    public SurveyedHost[] Hosts => [.. _hosts.OrderBy(h => h.Key, StringComparer.Ordinal).Select(h => h.Value)];

    /// <summary>Null if the connector accepts every host.</summary>
    public DiscoveredHosts? Discovered { get; set; }

    private EtcdTopology Given => context.Topology;

    public SurveyedHost? HostAt(string address) => _hosts.GetValueOrDefault(address);

    public Exception? FailureAt(string address) => _failures.GetValueOrDefault(address);

    /// <summary>Inspects the hosts that have not been tried yet. Failures are kept for <see cref="FailureAt"/>.</summary>
    public Task InspectAsync(IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => ForEachNewHostAsync(members, InspectHostAsync, cancellationToken);

    /// <summary>Logs in to hosts that will be inspected later, so that the wait for a dead one overlaps with other waits.</summary>
    public Task ConnectAsync(IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => ForEachNewHostAsync(members, context.Hosts.OpenUnlessSilentAsync, cancellationToken);

    public SurveyedHost Add(SurveyedHost host)
    {
        _hosts[host.Via.Address] = host;
        return host;
    }

    public Task<IReadOnlyList<EtcdClusterMember>> ListAsync(SurveyedHost host, CancellationToken cancellationToken) => QueryAsync(
        host, (probe, endpoint, access) => probe.ListMembersAsync(Given, endpoint, access, cancellationToken), cancellationToken);

    public Task<UidKey> ReadUidAsync(SurveyedHost host, CancellationToken cancellationToken) => QueryAsync(
        host, (probe, endpoint, access) => probe.CallAsync(Given, endpoint, UidKey.Read(needsQuorum: false), access, cancellationToken),
        cancellationToken);

    public Task<EtcdEndpointHealth> CheckAsync(SurveyedHost host, CancellationToken cancellationToken) => QueryAsync(
        host,
        async (probe, endpoint, access) =>
        {
            EtcdEndpointHealth row = await probe.CheckAsync(Given, endpoint, access, cancellationToken);
            if (row.ClusterId is null)
            {
                throw new EtcdClusterException(EtcdError.EtcdMemberListFailed, row.Endpoint, row.Error);
            }

            return row;
        },
        cancellationToken);

    /// <summary>Asks the etcd at other addresses, with the client certificate and the client port of a host.</summary>
    public async Task<PeerAnswer[]> AskPeersAsync(SurveyedHost host, string[] addresses, CancellationToken cancellationToken)
    {
        if (addresses.Length == 0)
        {
            return [];
        }

        HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
        EtcdClientCredentials? credentials = await HostCredentials.ReadAsync(session, host.CertificateFiles, cancellationToken);
        var probe = new PeerProbe(context, etcd, host.Via, credentials);
        int port = host.ClientUrls.Select(url => url.Port).FirstOrDefault(Given.ClientPort);
        PeerAnswer?[] answers = await Task.WhenAll(addresses.Select(peer => probe.AskAsync(peer, port, cancellationToken)));
        return [.. answers.OfType<PeerAnswer>()];
    }

    /// <summary>Checks whether a TLS server listens at a peer URL.</summary>
    public async Task<bool> ListensAsync(SurveyedHost via, MemberUrl peerUrl, CancellationToken cancellationToken)
    {
        var probe = new PeerProbe(context, etcd, via.Via, credentials: null);
        return await probe.CertificateAsync(peerUrl, cancellationToken) is not null;
    }

    /// <summary>Queries the hosts on which etcd runs, and returns the answers of those that respond.</summary>
    public async Task<IReadOnlyDictionary<EtcdMember, T>> QueryRunningAsync<T>(
        IEnumerable<SurveyedHost> hosts, Func<SurveyedHost, CancellationToken, Task<T>> query, CancellationToken cancellationToken)
    {
        // All queries start before the first is awaited.
        Dictionary<EtcdMember, Task<T>> queries =
            hosts.Where(h => h.IsEtcdRunning).ToDictionary(h => h.Via, h => query(h, cancellationToken));
        Dictionary<EtcdMember, T> answers = [];
        foreach ((EtcdMember via, Task<T> answer) in queries)
        {
            try
            {
                answers[via] = await answer;
            }
            catch (EtcdHaException e)
            {
                context.Events.Verbose($"{via}: {e.Message}");
            }
        }

        return answers;
    }

    private async Task InspectHostAsync(EtcdMember via, CancellationToken cancellationToken)
    {
        await context.Hosts.OpenUnlessSilentAsync(via, cancellationToken);
        context.Events.Progress(via, "Inspecting");
        HostSession session = await context.Hosts.OpenAsync(via, cancellationToken);
        Add(await inspect(session, via, cancellationToken));
    }

    private bool WasTried(string address) => _hosts.ContainsKey(address) || _failures.ContainsKey(address);

    private async Task ForEachNewHostAsync(
        IEnumerable<EtcdMember> members, Func<EtcdMember, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        EtcdMember[] untried = [.. members.Where(member => !WasTried(member.Address)).DistinctBy(member => member.Address)];
        IReadOnlyList<EtcdMember> declined = [];
        if (Discovered is not null)
        {
            declined = await Discovered.AdmitAsync(untried);
        }

        foreach (EtcdMember member in declined)
        {
            _failures[member.Address] = new EtcdSshException(EtcdError.PasswordSharingUnconfirmed, member.Address) { Subject = member };
        }

        RunEvents events = context.Events with { HostFailed = (member, error) => _failures[member.Address] = error };
        await ParallelHosts.ForEachHostAsync(untried.Except(declined), context.Settings.ThrottleLimit, events, work, cancellationToken);
    }

    // The host is already connected, and its tunnel cannot lead to another machine with the same address. So the tunnel comes first.
    private async Task<T> QueryAsync<T>(
        SurveyedHost host, Func<HealthProbe, EtcdMember, EtcdAccess, Task<T>> query, CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberUrl> urls = host.ClientUrls;
        if (urls.Count == 0)
        {
            throw new EtcdClusterException(EtcdError.EtcdMemberListFailed, host.HostName, "etcd's settings have no valid https client URL");
        }

        HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
        EtcdClientCredentials? credentials = await HostCredentials.ReadAsync(session, host.CertificateFiles, cancellationToken);
        if (credentials is null)
        {
            string path = host.CertificateFiles.First(file => file.Name == KubeadmCertificates.HealthcheckClientName).Path;
            throw new EtcdCertificateException(EtcdError.HostClientCertificateNotFound, host.HostName, path);
        }

        List<EtcdHaException> errors = [];
        foreach (MemberUrl url in urls)
        {
            EtcdMember endpoint = new(host.Via.Name, url.Host) { Ssh = host.Via.SshTargetOrDefault(), ClientPort = url.Port };
            try
            {
                RouteOrder order = url.IsLocal ? RouteOrder.SshOnly : RouteOrder.SshFirst;
                var probe = new HealthProbe(etcd, context.Ssh.Route with { Order = order });
                return await query(probe, endpoint, new(credentials, AnswerTimeout));
            }
            catch (EtcdHaException e) when (e is EtcdClusterException or EtcdSshException)
            {
                errors.Add(e);
            }
        }

        string reasons = string.Join("; ", errors.Select(e => e.Message.TrimEnd('.')).Distinct());
        throw new EtcdClusterException(errors[0], EtcdError.EtcdMemberListFailed, host.HostName, reasons);
    }
}
