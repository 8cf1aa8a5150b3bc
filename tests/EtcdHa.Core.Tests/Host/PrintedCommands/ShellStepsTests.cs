using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Host.PrintedCommands;

/// <summary>etcd may never answer a request that it has forwarded to a dead leader, and curl waits forever by default.</summary>
public sealed class ShellStepsTests
{
    private static readonly EtcdTopology Topology = Samples.Guide();

    [Fact]
    public void A_printed_request_to_etcd_has_a_time_limit()
    {
        Message remove = ShellSteps.RemoveMember(Topology, Topology.Members[0], "8e9e05c52164694d");

        Assert.Matches(@"curl .*--max-time \d+ ", remove.ToString());
    }

    // curl also retries after a timeout, and applies --max-time to each attempt.
    [Fact]
    public void A_printed_request_with_retries_has_a_time_limit_for_each_attempt_and_for_all_of_them()
    {
        string update = ShellSteps.UpdateMember(Topology, Topology.Members[0], "8e9e05c52164694d", "https://10.0.0.9:2380");

        Assert.Matches(@"--max-time \d+ ", update);
        Assert.Matches(@"--retry-max-time \d+ ", update);
    }
}
