using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

[Integration]
public sealed class ApiServerRequestsTests
{
    private const string Refused = "connection refused";
    private const string Forbidden = "Error from server (Forbidden): no access";

    [Theory]
    [InlineData("nothing", "", null, null, 1067L)]
    [InlineData("*kubeadm-config*", "Error from server (NotFound): configmaps not found", null, null, 1067L)]
    [InlineData("*kubeadm-config", Refused, null, Refused, 1067L)]
    [InlineData("*--server*", Forbidden, Forbidden, null, null)]
    [InlineData("*--server*", "Error: unknown flag: --tls-server-name", null, null, null)]
    [InlineData("*", Forbidden, Forbidden, Forbidden, null)]
    public async Task A_failure_is_assigned_to_the_API_server_or_to_the_control_plane_endpoint(
        string failing, string message, string? error, string? endpointError, long? cache)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/admin.conf", "");
        host.Install("kubectl", $$"""
            case $* in {{failing}}) echo '{{message}}' >&2; exit 1 ;; esac
            echo 'Warning: deprecated' >&2
            echo '{"metadata": {"resourceVersion": "1067"} }'
            """);

        ApiServerRequests? found = await host.Session.QueryAsync(
            ApiServerRequests.Query(new("https://127.0.0.1:6443"), TimeSpan.FromSeconds(10)), TestContext.Current.CancellationToken);

        Assert.Equal(new(error, endpointError, cache, Configuration: null), found);
    }
}
