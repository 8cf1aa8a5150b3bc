using System.Net.Sockets;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Reads each member's metrics through an SSH tunnel, because the metrics port is reachable only from the member's host.</summary>
internal static class ClusterMeasurement
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Quarter = TimeSpan.FromMinutes(15);

    /// <param name="interval">How long to observe the metrics. With zero, the totals since each member started are used.</param>
    /// <param name="failed">Called for each member whose metrics cannot be read. No measurements are returned for such a member.</param>
    public static async Task<IReadOnlyList<EtcdMeasurement>> RunAsync(
        EtcdTopology topology, IReadOnlyList<EtcdMember> members, ClusterHosts hosts, EtcdClusterClient etcd, TimeSpan interval,
        Action<EtcdMember, Exception> failed, TimeProvider clock, CancellationToken cancellationToken)
    {
        MetricsPage?[] earlier = new MetricsPage?[members.Count];
        if (interval > TimeSpan.Zero)
        {
            earlier = await ReadAllAsync((_, _) => { });
            await Task.Delay(interval, clock, cancellationToken);
        }

        MetricsPage?[] pages = await ReadAllAsync(failed);
        Dictionary<string, string> names = members.Zip(pages)
            .SelectMany(m => m.Second?.Labels("etcd_server_id", "server_id").Select(id => (Id: id, m.First.Name)) ?? [])
            .DistinctBy(m => m.Id).ToDictionary(m => m.Id, m => m.Name);
        if (names.Count < topology.Members.Count && members.Where((_, i) => pages[i] is not null).FirstOrDefault() is { } answering)
        {
            foreach (EtcdClusterMember peer in await ListAsync(topology, answering, etcd, cancellationToken))
            {
                names.TryAdd(peer.Id, peer.Name.Length > 0 ? peer.Name : peer.Id);
            }
        }

        return [.. members.Zip(pages).SelectMany(m => m.Second is null ? [] : Rows(topology, m.First, m.Second, names))];

        Task<MetricsPage?[]> ReadAllAsync(Action<EtcdMember, Exception> onFailure) => Task.WhenAll(members.Select(async (member, i) =>
        {
            try
            {
                return await ReadAsync(topology, member, hosts, etcd, earlier[i], cancellationToken);
            }
            catch (EtcdHaException e)
            {
                onFailure(member, e);
                return null;
            }
        }));
    }

    /// <summary>
    /// Converts one member's metrics into measurements. The disk limits come from etcd's FAQ, and the others from the alert rules in etcd's
    /// monitoring mixin.
    /// </summary>
    /// <param name="names">The member names, by member ID.</param>
    public static IEnumerable<EtcdMeasurement> Rows(
        EtcdTopology topology, EtcdMember member, MetricsPage page, IReadOnlyDictionary<string, string> names)
    {
        const string RoundTrip = "etcd_network_peer_round_trip_time_seconds";
        double? size = page.Gauge("etcd_mvcc_db_total_size_in_bytes") ?? page.Gauge("etcd_debugging_mvcc_db_total_size_in_bytes");
        (EtcdMetric Metric, double? Value, double? Limit, string Unit, string Peer)[] all =
        [
            (EtcdMetric.WalFsync, page.Percentile99("etcd_disk_wal_fsync_duration_seconds"), 0.01, "s", ""),
            (EtcdMetric.BackendCommit, page.Percentile99("etcd_disk_backend_commit_duration_seconds"), 0.025, "s", ""),
            .. page.Labels(RoundTrip + "_bucket", "To").Select(id => (
                EtcdMetric.PeerRoundTrip, page.Percentile99(RoundTrip, $"To=\"{id}\","), (double?)0.15, "s",
                names.GetValueOrDefault(id, id))),
            (EtcdMetric.LeaderChanges, InQuarter("etcd_server_leader_changes_seen_total"), 4, "in 15 min", ""),
            (EtcdMetric.ProposalsFailed, InQuarter("etcd_server_proposals_failed_total"), 5, "in 15 min", ""),
            (EtcdMetric.ProposalsPending, page.Gauge("etcd_server_proposals_pending"), null, "", ""),
            (EtcdMetric.SlowApplies, InQuarter("etcd_server_slow_apply_total"), null, "in 15 min", ""),
            (EtcdMetric.DatabaseSize, 100 * size / page.Gauge("etcd_server_quota_backend_bytes"), 95, "%", ""),
        ];
        return all.Where(m => m.Value is not null).Select(m => new EtcdMeasurement
        {
            Topology = topology,
            Member = member,
            Metric = m.Metric,
            Peer = m.Peer,
            Value = m.Value!.Value,
            Limit = m.Limit,
            Unit = m.Unit,
        });

        // The counter's average increase per 15 minutes. A shorter observation is not extrapolated.
        double? InQuarter(string name) => page.Count(name) * (page.CountedPeriod > Quarter ? Quarter / page.CountedPeriod.Value : 1);
    }

    /// <summary>
    /// Returns etcd's first metrics listener without TLS, or else the client URL. By default, etcd has no metrics listener, and serves the
    /// metrics only on its client port.
    /// </summary>
    /// <param name="settings">Null if the host has neither an etcd process nor a manifest.</param>
    public static MemberUrl UrlOf(EtcdTopology topology, EtcdMember member, EtcdCommandLine? settings)
    {
        if (EtcdUrls.Parse(settings?[EtcdFlags.ListenMetricsUrls]).FirstOrDefault(url => url.Scheme == "http") is not { } listener)
        {
            return new("https", member.ClientHost(topology), member.EffectiveClientPort(topology));
        }

        return listener.IsWildcard ? listener with { Host = "127.0.0.1" } : listener;
    }

    // The metrics can be read without a client certificate, but the member list cannot.
    private static async Task<IReadOnlyList<EtcdClusterMember>> ListAsync(
        EtcdTopology topology, EtcdMember member, EtcdClusterClient etcd, CancellationToken cancellationToken)
    {
        try
        {
            return await etcd.MembersAsync(topology, member, cancellationToken) ?? [];
        }
        catch (EtcdCertificateException)
        {
            return [];
        }
    }

    private static async Task<MetricsPage> ReadAsync(
        EtcdTopology topology, EtcdMember member, ClusterHosts hosts, EtcdClusterClient etcd, MetricsPage? earlier,
        CancellationToken cancellationToken)
    {
        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        HostEtcd found = await session.QueryAsync(HostEtcd.Query(topology, member), cancellationToken);
        MemberUrl url = UrlOf(topology, member, found.Settings);
        try
        {
            return await ReadAsync(topology, member, url, etcd, earlier, cancellationToken);
        }
        catch (EtcdClusterException e) when (url.Scheme == "http" && e.InnerException?.InnerException
            is EtcdConnectionException { IsTunnelForbidden: true })
        {
            return await ReadAsync(topology, member, UrlOf(topology, member, settings: null), etcd, earlier, cancellationToken);
        }
    }

    private static async Task<MetricsPage> ReadAsync(
        EtcdTopology topology, EtcdMember member, MemberUrl url, EtcdClusterClient etcd, MetricsPage? earlier,
        CancellationToken cancellationToken)
    {
        // A listener without TLS is usually on the host's loopback address.
        EtcdRoute route = url.Scheme == "https" ? etcd.Route : etcd.Route with { Order = RouteOrder.SshOnly };
        await using EtcdPath path = route.To(topology, member, new((url with { Scheme = "https" }).ToString()));
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, token) => url.Scheme == "https"
                ? await etcd.OpenHttpAsync(topology, path.Endpoint, token)
                : await path.Endpoint.ConnectAsync(token),
        };
        using var client = new HttpClient(handler) { Timeout = AnswerTimeout };
        try
        {
            // The callback has already set up TLS, so the handler must not do it again.
            MemberUrl plain = url with { Scheme = "http" };
            using HttpResponseMessage answer = await client.GetAsync(new Uri($"{plain}/metrics"), cancellationToken);
            string text = await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellationToken);
            return new MetricsPage(text, answer.Headers.Date ?? DateTimeOffset.UtcNow, earlier);
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or TaskCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            string reason = e.InnerException is EtcdConnectionException fault ? fault.Message : e.GetBaseException().Message;
            throw new EtcdClusterException(e, EtcdError.MetricsUnavailable, member.Name, $"{url}/metrics", reason.TrimEnd('.'))
            {
                Subject = member,
            };
        }
    }
}
