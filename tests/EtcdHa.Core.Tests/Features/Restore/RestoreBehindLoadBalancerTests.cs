using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Documents.StaticPods;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Restore;

/// <summary>What a command may do to a listed host whose API server names no member.</summary>
[Integration]
public sealed class RestoreBehindLoadBalancerTests
{
    private const string Restart = "restart the API server and the kubelet";

    private readonly List<string> _warnings = [];
    private readonly List<string> _errors = [];
    private bool _hasQuorum;
    private string? _behindBalancer;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_rollback_identifies_the_load_balancer_of_the_running_cluster()
    {
        await using TestHost host = await CreateAsync(isApiServerReady: true);
        _hasQuorum = true;
        _behindBalancer = "a1";

        RestoreApiServers servers = await InspectAsync(host);

        Assert.Contains(servers.Changes, change => change.Action == Restart);
        Assert.DoesNotContain(servers.Changes, change => change.Action.Contains("--etcd-servers", StringComparison.Ordinal));
        Assert.Single(servers.Controllers.Pods.Hosts);
    }

    [Theory]
    [InlineData(true, "b2")]
    [InlineData(false, null)]
    public async Task An_API_server_that_works_with_another_etcd_is_left_alone(bool hasQuorum, string? behindBalancer)
    {
        await using TestHost host = await CreateAsync(isApiServerReady: true);
        _hasQuorum = hasQuorum;
        _behindBalancer = behindBalancer;

        RestoreApiServers servers = await InspectAsync(host);

        Assert.Empty(servers.Changes);
        Assert.Empty(servers.Controllers.Pods.Hosts);
        Assert.Single(_warnings);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task While_etcd_is_down_the_controllers_are_stopped_except_in_a_drill(bool mayBeDrill, int stopped)
    {
        await using TestHost host = await CreateAsync(isApiServerReady: false);

        RestoreApiServers servers = await InspectAsync(host, mayBeDrill);

        Assert.Equal(stopped, servers.Controllers.Pods.Hosts.Count);
        Assert.All(servers.Changes, change
            => Assert.StartsWith("if it uses the restored cluster", change.Action, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task The_controllers_beside_an_invalid_API_server_manifest_are_stopped_except_in_a_drill(bool mayBeDrill, int stopped)
    {
        await using TestHost host = await CreateAsync(isApiServerReady: false);
        host.Write(ApiServerFacts.Path, "spec: [");
        ClusterContext context = new(Make.Topology(), "/staging", null!, new FakeHealth());
        RestoreApiServers servers = new(context, new([], FollowsAddresses: false, mayBeDrill));

        await servers.InspectAsync(new([await TestControlPlane.InspectAsync(host, new())], []), Token);
        await servers.RestartAsync(Token);

        Assert.Equal(stopped, servers.Controllers.Pods.Hosts.Count);
        Assert.Contains("not a static pod", servers.Failure().Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_file_is_replaced_if_another_cluster_answers_after_the_restore()
    {
        await using TestHost host = await CreateAsync(isApiServerReady: false);
        string manifest = await File.ReadAllTextAsync(host[ApiServerFacts.Path], Token);
        RestoreApiServers servers = await InspectAsync(host);
        _hasQuorum = true;
        _behindBalancer = "b2";

        await servers.RestartAsync(Token);

        Assert.Equal(manifest, await File.ReadAllTextAsync(host[ApiServerFacts.Path], Token));
        Assert.False(servers.HasFailed);
        Assert.Contains("Another etcd answers", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "b2", true, true)]
    [InlineData(true, null, true, true)]
    [InlineData(true, "a1", false, false)]
    [InlineData(false, null, false, true)]
    public async Task Certificates_are_refused_for_a_host_whose_endpoint_is_not_known_to_lead_to_the_cluster(
        bool hasQuorum, string? behindBalancer, bool isRefusedInPlan, bool isRefusedAtChange)
    {
        await using TestHost host = await CreateAsync(isApiServerReady: true);
        FakeHealth etcd = new() { EditRow = row => row with { ClusterId = "a1", HasQuorum = hasQuorum }, ClusterAt = _ => behindBalancer };
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, etcd);

        Exception? inPlan = await Record.ExceptionAsync(() => inspected.RequireOwnIfRunningAsync(Make.Topology(), Token));
        Exception? atChange = await Record.ExceptionAsync(() => inspected.RequireOwnAsync(Make.Topology(), Token));

        Assert.Equal(isRefusedInPlan ? "ControlPlaneOfOtherCluster" : null, ((EtcdHaException?)inPlan)?.ErrorId);
        Assert.Equal(isRefusedAtChange ? "ControlPlaneOfOtherCluster" : null, ((EtcdHaException?)atChange)?.ErrorId);
    }

    [Fact]
    public async Task A_restore_is_incomplete_if_a_listed_API_server_stays_unidentified()
    {
        await using TestHost host = await CreateAsync(isApiServerReady: false);
        RestoreApiServers servers = await InspectAsync(host);

        await servers.RestartAsync(Token);

        Assert.Equal(["ApiServerNotIdentified"], _errors);
    }

    private static async Task<TestHost> CreateAsync(bool isApiServerReady)
    {
        TestHost host = await TestHost.CreateAsync();
        host.Unit();
        host.Write(
            ApiServerFacts.Path,
            ApiServerManifestTests.OfKubeadm.Replace("10.0.0.6:2379,https://10.0.0.7", "10.0.0.99", StringComparison.Ordinal));
        host.Write("/etc/kubernetes/manifests/kube-controller-manager.yaml", "");
        host.Install("kubectl", isApiServerReady ? "echo ok" : "exit 1");
        return host;
    }

    private async Task<RestoreApiServers> InspectAsync(TestHost host, bool mayBeDrill = false)
    {
        FakeHealth etcd = new()
        {
            Answers = _ => _hasQuorum,
            EditRow = row => row with { ClusterId = "a1", HasQuorum = true },
            ClusterAt = _ => _behindBalancer,
        };
        host.Install("kube-apiserver", "read -r end");
        using HostProcess process = host.Start(Path.Combine(host.Shell.Bin, "kube-apiserver"), "--etcd-servers=https://10.0.0.99:2379");
        await HangGuard.UntilAsync(() => process.Name == "kube-apiserver");
        var context = new ClusterContext(Make.Topology(), "/staging", null!, etcd)
        {
            Events = new() { Warning = _warnings.Add, Incomplete = error => _errors.Add(((EtcdHaException)error).ErrorId) },
        };
        var servers = new RestoreApiServers(context, new([], FollowsAddresses: false, mayBeDrill));
        await servers.InspectAsync(new([await TestControlPlane.InspectAsync(host, etcd)], []), Token);
        return servers;
    }
}
