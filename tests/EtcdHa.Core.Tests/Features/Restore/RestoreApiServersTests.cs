using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Restore;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class RestoreApiServersTests
{
    [Fact]
    public async Task An_unreachable_control_plane_host_is_a_warning_before_the_restore_and_an_error_after_it()
    {
        var topology =
            new EtcdTopology { KubernetesVersion = "v1.33.13", Members = [new("infra0", "10.0.0.6")], ControlPlane = [new("cp1")] };
        List<string> warnings = [];
        var context = new ClusterContext(topology, "/staging", null!, null!) { Events = new() { Warning = warnings.Add } };
        var servers = new RestoreApiServers(context, new([], FollowsAddresses: false, MayBeDrill: false));
        var lost = new EtcdSshException(EtcdError.SshConnectionLost, "cp1");

        await servers.InspectAsync(new([], [(new("cp1"), lost)]), TestContext.Current.CancellationToken);
        await servers.RestartAsync(TestContext.Current.CancellationToken);

        Assert.Contains("cp1", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal("RestoreApiServerRestartFailed", servers.Failure().ErrorId);
    }
}
