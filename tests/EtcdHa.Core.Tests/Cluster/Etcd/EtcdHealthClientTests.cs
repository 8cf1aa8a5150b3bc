using System.Diagnostics;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>The client against real etcd.</summary>
[Integration]
public sealed class EtcdHealthClientTests(EtcdHealthClientTests.SharedCluster shared)
    : IClassFixture<EtcdHealthClientTests.SharedCluster>, IAsyncLifetime
{
    private readonly EtcdHealthClient _client = new();
    private readonly TestCa _ca = shared.Ca;
    private TestEtcdCluster? _cluster;

    private TestEtcdCluster Cluster => _cluster ?? throw new InvalidOperationException("InitializeAsync has not run.");

    public async ValueTask InitializeAsync() => _cluster = await shared.ClusterAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Three_running_members_are_healthy_and_agree_with_etcdctl()
    {
        EtcdClientCredentials credentials = _ca.Client();

        EtcdEndpointHealth[] rows = await Cluster.CheckAllAsync(credentials);

        Assert.All(rows, row => Assert.True(row.Healthy, row.Error));
        Assert.All(rows, row => Assert.Equal("", row.Error));
        Assert.Single(rows, row => row.IsLeader == true);
        Assert.All(rows, row => Assert.InRange(row.CertificateNotAfter!.Value, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1)));
        Assert.Single(rows.Select(row => (row.ClusterId, row.LeaderId, row.RaftTerm, row.Version)).Distinct());
        Assert.Equal(rows.Single(row => row.IsLeader == true).MemberId, rows[0].LeaderId);
        Assert.All(rows, row => Assert.NotEqual(default, row.Took));
        await AssertAgreesWithEtcdctlAsync(Cluster, rows);
        string[] status = (await Cluster.EtcdctlAsync("endpoint", "status")).Split('\n');
        Assert.All(rows, row => Assert.Contains(
            status,
            line => line.StartsWith(
                $"{row.Endpoint}, {row.MemberId}, {row.Version}, {EtcdHealthText.Size(row.DbSize!.Value)}, ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Client_and_peer_ports_accept_the_own_CA_and_refuse_another_CA_with_the_same_name()
    {
        using var other = new TestCa();
        EtcdClientCredentials own = _ca.Client();
        EtcdClientCredentials foreign = _ca.Client(clientCa: other);
        foreach (int port in new[] { 2379, 2380 })
        {
            var endpoint = new EtcdEndpoint(new Uri($"https://{Cluster.Addresses[0]}:{port}"));
            Assert.True(await EtcdConnection.IsAcceptedAsync(endpoint, own, TestContext.Current.CancellationToken));
            Assert.False(await EtcdConnection.IsAcceptedAsync(endpoint, foreign, TestContext.Current.CancellationToken));
        }

        // A port that does not respond is an error, not a refusal.
        var nobody = new EtcdEndpoint(new Uri($"https://{Cluster.Addresses[0]}:1"));
        await Assert.ThrowsAsync<EtcdConnectionException>(
            () => EtcdConnection.IsAcceptedAsync(nobody, own, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_member_returns_the_full_member_list_with_names_and_client_URLs()
    {
        EtcdClientCredentials credentials = _ca.Client();

        IReadOnlyList<EtcdClusterMember> members = await _client.ListMembersAsync(Cluster.Endpoints[1], credentials, HangGuard.Limit);

        Assert.Equal(["infra0", "infra1", "infra2"], members.Select(member => member.Name).Order());
        Assert.Equal(
            Cluster.Endpoints.Select(endpoint => endpoint.ToString()),
            members.OrderBy(member => member.Name).SelectMany(member => member.ClientUrls));
        EtcdEndpointHealth row = await _client.CheckAsync(Cluster.Endpoints[1], credentials, HangGuard.Limit);
        Assert.Equal("infra1", members.Single(member => member.Id == row.MemberId).Name);
    }

    [Fact]
    public async Task A_leadership_transfer_to_a_hung_member_fails_and_one_to_another_member_succeeds()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(_ca);
        EtcdEndpointHealth[] rows = await cluster.CheckAllAsync(credentials);
        int leader = Array.FindIndex(rows, row => row.IsLeader == true);
        int hangs = (leader + 1) % 3;
        int other = (leader + 2) % 3;
        Process.Start("kill", ["-STOP", $"{cluster.ProcessId(hangs)}"]).WaitForExit();

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => _client.MoveLeaderAsync(cluster.Endpoints[leader], credentials, rows[hangs].MemberId!).Guarded());
        Assert.Equal("LeaderTransferFailed", error.ErrorId);

        await _client.MoveLeaderAsync(cluster.Endpoints[leader], credentials, rows[other].MemberId!, HangGuard.Limit);
        Assert.Equal(rows[other].MemberId, (await _client.CheckAsync(cluster.Endpoints[other], credentials, HangGuard.Limit)).LeaderId);
    }

    [Fact]
    public async Task A_stopped_member_is_unhealthy_and_the_last_member_reports_its_status_without_a_quorum()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(_ca);
        cluster.Kill(2);

        EtcdEndpointHealth[] rows = await cluster.CheckAllAsync(credentials);

        Assert.Equal([true, true, false], rows.Select(row => row.Healthy));
        Assert.Equal($"dial tcp {cluster.Addresses[2]}:2379: connect: connection refused", rows[2].Error);
        Assert.Null(rows[2].Version);
        await AssertAgreesWithEtcdctlAsync(cluster, rows);

        cluster.Kill(1);

        // The last member reports a leader until its election timer expires.
        rows = await cluster.WaitAsync(all => all[0] is { Version: not null, LeaderId: null });

        Assert.All(rows, row => Assert.False(row.Healthy));
        Assert.Matches(@"^no answer within \d+ s \(etcdserver: no leader\)$", rows[0].Error);
        Assert.Equal("context deadline exceeded (etcdserver: no leader)", EtcdHealthText.Error(rows[0]));
        Assert.NotNull(rows[0].Version);
        Assert.NotNull(rows[0].RaftTerm);
        Assert.Null(rows[0].LeaderId);
        Assert.False(rows[0].IsLeader);
        Assert.Equal(3, (await _client.ListMembersAsync(cluster.Endpoints[0], credentials, HangGuard.Limit)).Count);
        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => _client.ListMembersAsync(cluster.Endpoints[1], credentials, HangGuard.Limit));
        Assert.Equal("EtcdMemberListFailed", error.ErrorId);
        Assert.Contains("connection refused", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_learner_that_has_not_started_is_listed_without_a_name()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using TestEtcdCluster single = await TestEtcdCluster.StartAsync(_ca, size: 1);
        using EtcdConnection connection = await EtcdConnection.OpenAsync(single.Endpoints[0], credentials, CancellationToken.None);
        await connection.Cluster.MemberAddAsync(new MemberAddRequest { PeerURLs = { "https://127.0.0.1:1" }, IsLearner = true });

        EtcdClusterMember added =
            (await _client.ListMembersAsync(single.Endpoints[0], credentials, HangGuard.Limit)).Single(member => member.IsLearner);

        Assert.Equal(("", 0), (added.Name, added.ClientUrls.Count));
        Assert.True((await _client.CheckAsync(single.Endpoints[0], credentials, HangGuard.Limit)).Healthy);
    }

    [Fact]
    public async Task A_learner_is_healthy_and_reports_its_Raft_index()
    {
        EtcdClientCredentials credentials = _ca.Client();

        // StartAsync also waits until the learner is healthy.
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(_ca, size: 2, learner: 1);
        EtcdEndpointHealth[] rows = [.. EtcdStatus.Compare(await cluster.CheckAllAsync(credentials))];

        Assert.Equal([(true, true), (true, false)], rows.Select(row => (row.Healthy, row.HasQuorum)));
        Assert.Equal("leader", rows[0].Role);
        Assert.Equal($"learner, index {rows[1].RaftIndex} of {rows.Max(row => row.RaftIndex)}", rows[1].Role);
    }

    [Fact]
    public async Task A_server_certificate_from_another_CA_with_the_same_name_is_rejected()
    {
        using var other = new TestCa();
        EtcdClientCredentials credentials = other.Client(clientCa: _ca);

        EtcdEndpointHealth row = await _client.CheckAsync(Cluster.Endpoints[0], credentials, HangGuard.Limit);

        Wording.Approve(row.Error);
        Assert.False(row.Healthy);
    }

    [Fact]
    public async Task A_client_certificate_of_another_CA_is_refused_with_the_reason()
    {
        using var other = new TestCa();
        EtcdClientCredentials credentials = _ca.Client(clientCa: other);

        EtcdEndpointHealth row = await _client.CheckAsync(Cluster.Endpoints[0], credentials, HangGuard.Never).Guarded();

        ApproveRefusal(row.Error);
        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => _client.ListMembersAsync(Cluster.Endpoints[0], credentials, HangGuard.Limit));
        Wording.Mentions(error.Message, row.Error.Split(" (")[0].Split(':')[0]);
    }

    [Fact]
    public async Task An_expired_client_certificate_is_refused_with_its_expiry_date()
    {
        EtcdClientCredentials credentials = _ca.Client(notAfter: new DateTimeOffset(2025, 1, 2, 3, 4, 5, TimeSpan.Zero));

        EtcdEndpointHealth row = await _client.CheckAsync(Cluster.Endpoints[0], credentials, HangGuard.Limit);

        ApproveRefusal(row.Error);
    }

    [Fact]
    public async Task A_client_certificate_without_client_authentication_is_refused_with_the_reason()
    {
        EtcdClientCredentials credentials = _ca.Client(clientAuth: false);

        EtcdEndpointHealth row = await _client.CheckAsync(Cluster.Endpoints[0], credentials, HangGuard.Limit);

        ApproveRefusal(row.Error);
    }

    // The name of the TLS alert comes from the platform, and is missing if the connection closes first.
    private static void ApproveRefusal(string error) => Wording.Approve(Regex.Replace(error, @" \([a-z ]+\)(?=:)", ""));

    [Fact]
    public async Task An_expired_server_certificate_is_reported_with_its_expiry_date()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using TestEtcdCluster expired = await TestEtcdCluster.StartAsync(
            _ca, size: 1, serverNotAfter: new DateTimeOffset(2025, 1, 2, 3, 4, 5, TimeSpan.Zero));

        await expired.WaitAsync(rows => rows[0].Error == "server certificate expired on 2025-01-02T03:04:05Z");
    }

    [Fact]
    public async Task A_tunneled_connection_is_verified_against_the_client_URL_and_closed_afterwards()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using var relay = TestListener.Relay(Cluster.Addresses[0], 2379);

        EtcdEndpointHealth valid = await CheckAsync(Cluster.Endpoints[0].ToString());
        EtcdEndpointHealth byName = await CheckAsync("https://infra0.example.com:2379");
        EtcdEndpointHealth wrong = await CheckAsync("https://10.0.0.6:2379");

        Assert.True(valid.Healthy, valid.Error);
        Assert.True(byName.Healthy, byName.Error);
        Assert.Equal(Cluster.Endpoints[0].ToString(), valid.Endpoint);
        Wording.Approve(wrong.Error.Replace($"{Cluster.Addresses[0]}", "<address>", StringComparison.Ordinal));
        Assert.Equal(3, relay.Accepted);
        await HangGuard.UntilAsync(() => relay.Open == 0);

        Task<EtcdEndpointHealth> CheckAsync(string url)
            => _client.CheckAsync(new EtcdEndpoint(new Uri(url), relay.DialAsync), credentials, HangGuard.Limit);
    }

    [Fact]
    public async Task A_client_without_read_permission_still_sees_a_healthy_member()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using TestEtcdCluster single = await TestEtcdCluster.StartAsync(_ca, size: 1);
        await single.EtcdctlAsync("user", "add", "root:secret");
        await single.EtcdctlAsync("user", "grant-role", "root", "root");
        await single.EtcdctlAsync("user", "add", "kube-etcd-healthcheck-client:secret");
        await single.EtcdctlAsync("auth", "enable");
        using (EtcdConnection connection = await EtcdConnection.OpenAsync(single.Endpoints[0], credentials, CancellationToken.None))
        {
            RpcException error = await Assert.ThrowsAsync<RpcException>(
                async () => await connection.Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("health") }));
            Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);
        }

        EtcdEndpointHealth row = await _client.CheckAsync(single.Endpoints[0], credentials, HangGuard.Limit);

        Assert.True(row.Healthy, row.Error);
    }

    [Fact]
    public async Task A_healthy_member_of_another_cluster_is_detected_by_its_IDs()
    {
        await using TestEtcdCluster split = await TestEtcdCluster.StartAsync(_ca, strayMember: 2);
        var topology = new EtcdTopology
        {
            KubernetesVersion = "v1.33.13",
            Members = [.. split.Addresses.Select((address, i) => new EtcdMember($"infra{i}", address))],
        };

        EtcdEndpointHealth[] rows = await split.WaitAsync(all => all.All(row => row.Healthy));

        IReadOnlyList<string> texts = BootstrapIds.Explain(
            topology, [.. rows.Select((row, i) => new RunningIds(topology.Members[i], row.ClusterId, row.MemberId))]);
        Assert.Equal(("", ""), (texts[0], texts[1]));
        Wording.Approve(texts[2]!.Replace(rows[2].ClusterId!, "<own cluster>", StringComparison.Ordinal)
            .Replace(rows[0].ClusterId!, "<topology's cluster>", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_proxy_of_the_environment_is_not_used()
    {
        EtcdClientCredentials credentials = _ca.Client();
        IWebProxy before = HttpClient.DefaultProxy;
        HttpClient.DefaultProxy = new WebProxy("http://127.0.0.1:9");
        try
        {
            EtcdEndpointHealth row = await _client.CheckAsync(Cluster.Endpoints[0], credentials, HangGuard.Limit);

            Assert.True(row.Healthy, row.Error);
        }
        finally
        {
            HttpClient.DefaultProxy = before;
        }
    }

    [Fact]
    public async Task An_alarm_of_one_member_makes_every_endpoint_unhealthy()
    {
        EtcdClientCredentials credentials = _ca.Client();
        await using TestEtcdCluster full = await TestEtcdCluster.StartAsync(_ca, quotaBytes: 2 * 1024 * 1024);
        await FillAsync(full.Endpoints[0], credentials);

        EtcdEndpointHealth[] rows = await full.CheckAllAsync(credentials);

        Assert.All(rows, row => Assert.False(row.Healthy));
        Assert.All(rows, row => Assert.StartsWith("Active Alarm(s): NOSPACE", row.Error, StringComparison.Ordinal));
        Assert.All(rows, row => Assert.Equal(["NOSPACE"], row.Alarms.Distinct()));
        Assert.All(rows, row => Assert.NotNull(row.LeaderId));
    }

    private static async Task FillAsync(EtcdEndpoint endpoint, EtcdClientCredentials credentials)
    {
        using EtcdConnection connection = await EtcdConnection.OpenAsync(endpoint, credentials, CancellationToken.None);
        var value = ByteString.CopyFrom(new byte[512 * 1024]);
        for (int i = 0; i < 20; i++)
        {
            try
            {
                await connection.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"fill{i}"), Value = value });
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.ResourceExhausted)
            {
                return;
            }
        }

        Assert.Fail("The quota was not reached.");
    }

    private static async Task AssertAgreesWithEtcdctlAsync(TestEtcdCluster cluster, EtcdEndpointHealth[] rows)
    {
        using var judged = JsonDocument.Parse(await cluster.EtcdctlAsync("endpoint", "health", "-w", "json"));

        Assert.Equal(
            rows.Select(row => (row.Endpoint, row.Healthy)).Order(),
            judged.RootElement.EnumerateArray()
                .Select(row => (row.GetProperty("endpoint").GetString()!, row.GetProperty("health").GetBoolean()))
                .Order());
    }

    /// <summary>
    /// One cluster for all read-only tests. The first test starts it, because a fixture cannot skip a test if etcd is missing.
    /// </summary>
    public sealed class SharedCluster : IAsyncDisposable
    {
        private readonly SemaphoreSlim _starting = new(1);
        private TestEtcdCluster? _cluster;

        internal TestCa Ca { get; } = new();

        public async ValueTask DisposeAsync()
        {
            if (_cluster is not null)
            {
                await _cluster.DisposeAsync();
            }

            _starting.Dispose();
            Ca.Dispose();
        }

        internal async Task<TestEtcdCluster> ClusterAsync()
        {
            await _starting.WaitAsync();
            try
            {
                return _cluster ??= await TestEtcdCluster.StartAsync(Ca);
            }
            finally
            {
                _starting.Release();
            }
        }
    }
}
