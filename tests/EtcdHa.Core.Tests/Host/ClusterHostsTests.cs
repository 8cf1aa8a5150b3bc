using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Tests.Host;

public sealed class ClusterHostsTests
{
    [Fact]
    public async Task A_member_without_an_SSH_target_fails_to_open_and_does_not_fail_the_disposal()
    {
        EtcdMember local = new("infra0", "127.0.0.1");
        var hosts = new ClusterHosts(null!, member => throw Record.Exception(() => MemberRules.RejectLocal(member))!);

        await Assert.ThrowsAsync<EtcdTopologyException>(() => hosts.OpenAsync(local, TestContext.Current.CancellationToken));

        await hosts.DisposeAsync();
    }
}
