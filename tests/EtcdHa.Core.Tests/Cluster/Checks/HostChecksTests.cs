using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Tests.Cluster.Checks;

public sealed class HostChecksTests
{
    [Fact]
    public void The_search_for_a_cause_runs_the_checks_that_can_explain_a_stopped_etcd() => Assert.Equal(
        "AddressCheck SwapCheck RuntimeCheck PortCheck DiskSpaceCheck DataAccessCheck",
        Names(HostChecks.ForCauseSearch(HostKind.Dedicated, isSuspect: true)));

    [Fact]
    public void A_healthy_member_gets_only_the_port_check_and_on_a_node_the_runtime_check()
    {
        Assert.Equal("PortCheck", Names(HostChecks.ForCauseSearch(HostKind.Dedicated, isSuspect: false)));
        Assert.Equal("RuntimeCheck PortCheck", Names(HostChecks.ForCauseSearch(HostKind.KubernetesNode, isSuspect: false)));
    }

    [Fact]
    public void An_API_server_gets_the_checks_that_need_no_member()
        => Assert.Equal("SwapCheck RuntimeCheck PortCheck", Names(HostChecks.ForApiServer));

    private static string Names(IEnumerable<IHostCheck> checks) => string.Join(' ', checks.Select(check => check.GetType().Name));
}
