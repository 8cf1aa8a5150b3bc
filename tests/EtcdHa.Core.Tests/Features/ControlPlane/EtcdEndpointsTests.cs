using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Documents.StaticPods;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

/// <summary>Queries a test host for the etcd settings of its API server.</summary>
[Integration]
public sealed class EtcdEndpointsTests
{
    [Fact]
    public async Task Endpoints_are_compared_after_their_names_are_resolved_on_the_host()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("getent", """[ "$1 $2" = 'ahosts etcd-b' ] && echo '10.0.0.7 STREAM etcd-b' || exec /usr/bin/getent $*""");
        host.Write(
            ApiServerFacts.Path, ApiServerManifestTests.OfKubeadm.Replace("https://10.0.0.7", "https://etcd-b", StringComparison.Ordinal));
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, new());

        List<EtcdExternalEndpoint> rows = await inspected.CompareEndpointsAsync(Make.Topology(), TestContext.Current.CancellationToken);

        Assert.Equal(["https://10.0.0.6:2379", "https://etcd-b:2379"], inspected.ApiServer.Found.Servers);
        Assert.Equal(
            [("infra0", EtcdExternalState.Ok), ("infra1", EtcdExternalState.Ok), ("infra2", EtcdExternalState.Missing)],
            rows.Where(r => r.Source == EtcdExternalSource.Manifest).Select(r => (r.EndpointMember!.Name, r.State)));
    }

    [Fact]
    public async Task A_name_whose_lookup_hangs_does_not_keep_the_other_names_from_being_resolved()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("getent", "case $2 in etcd-a) exec sleep 600 ;; etcd-b) echo '10.0.0.7 STREAM' ;; *) exec /usr/bin/getent $* ;; esac");
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, new());

        ApiServerEndpoint[] found = await inspected.Endpoints.ResolveAsync(
            Make.Topology(), ["https://etcd-a:2379", "https://etcd-b:2379"], TestContext.Current.CancellationToken);

        Assert.Equal([null, "infra1"], found.Select(endpoint => endpoint.Member?.Name));
    }

    [Fact]
    public async Task The_check_for_clients_of_a_member_waits_for_a_slow_lookup()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("getent", "case $2 in etcd-b) sleep 3; echo '10.0.0.7 STREAM' ;; *) exec /usr/bin/getent $* ;; esac");
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, new());

        Assert.True(
            await inspected.Endpoints.HasMemberAsync(Make.Topology(), ["https://etcd-b:2379"], TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_name_whose_lookup_times_out_may_be_that_of_a_member()
    {
        await using TestHost host = await TestHost.CreateAsync();

        // timeout exits with 124, and getent with 2 for a name that has no address.
        host.Install("getent", "case $2 in etcd-a) exit 124 ;; etcd-b) exit 2 ;; *) exec /usr/bin/getent $* ;; esac");
        EtcdEndpoints endpoints = (await TestControlPlane.InspectAsync(host, new())).Endpoints;
        CancellationToken token = TestContext.Current.CancellationToken;

        bool? timedOut = await endpoints.HasMemberAsync(Make.Topology(), ["https://etcd-a:2379"], token);

        Assert.Null(timedOut);
        Assert.False(await endpoints.HasMemberAsync(Make.Topology(), ["https://etcd-b:2379"], token));
        Assert.True(await endpoints.HasMemberAsync(Make.Topology(), ["https://etcd-a:2379", "https://10.0.0.6:2379"], token));
    }

    [Fact]
    public async Task No_member_is_missing_beside_a_load_balancer_but_a_wrong_HTTP_endpoint_is_found()
    {
        await using TestHost host = await TestHost.CreateAsync();
        FakeHealth cluster = new()
        {
            EditRow = row => row with { ClusterId = "a1", HasQuorum = true },
            ClusterAt = address => address == "10.0.0.99" ? "a1" : null,
        };
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, cluster);
        ObservedExternalEtcd etcd = new(["https://10.0.0.99:2379"])
        {
            AllEndpoints = ["https://10.0.0.99:2379", "https://10.0.0.6:2379", "https://10.9.9.9:2379"],
        };

        IEnumerable<EtcdExternalEndpoint> rows = await inspected.Endpoints.CompareAsync(
            Make.Topology(), EtcdExternalSource.KubeadmConfig, etcd, TestContext.Current.CancellationToken);

        Assert.Equal([EtcdExternalState.Ok, EtcdExternalState.Ok, EtcdExternalState.NotMember], rows.Select(row => row.State));
    }

    [Fact]
    public async Task A_member_is_found_after_any_number_of_other_endpoints()
    {
        await using TestHost host = await TestHost.CreateAsync();
        EtcdEndpoints endpoints = (await TestControlPlane.InspectAsync(host, new())).Endpoints;
        string[] others = [.. Enumerable.Range(1, 12).Select(number => $"https://10.9.9.{number}:2379")];
        CancellationToken token = TestContext.Current.CancellationToken;

        Assert.False(await endpoints.HasMemberAsync(Make.Topology(), others, token));
        Assert.True(await endpoints.HasMemberAsync(Make.Topology(), [.. others, "https://10.0.0.6:2379"], token));
    }

    [Fact]
    public async Task A_host_without_an_API_server_is_refused_and_without_kubectl_the_kubeadm_config_is_unknown()
    {
        await using TestHost host = await TestHost.CreateAsync();
        ControlPlaneHost inspected = await TestControlPlane.InspectAsync(host, new());

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => inspected.CompareEndpointsAsync(Make.Topology(), TestContext.Current.CancellationToken));

        Assert.Equal("ApiServerNotFound", error.ErrorId);
        Assert.Null(await host.Session.QueryAsync(KubeadmConfigMap.Query, TestContext.Current.CancellationToken));
    }
}
