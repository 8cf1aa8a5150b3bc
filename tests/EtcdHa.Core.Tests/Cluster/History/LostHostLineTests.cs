using EtcdHa.Core.Cluster.History;

namespace EtcdHa.Core.Tests.Cluster.History;

public sealed class LostHostLineTests
{
    [Theory]
    [InlineData("10.0.0.6", "2379", true)]
    [InlineData("fd00::6", "2379", true)]
    [InlineData("infra0.example", "2379", true)]
    [InlineData("127.0.0.1", "2379", false)]
    [InlineData("10.0.0.6", "99999", false)]
    [InlineData("a\u200db", "2379", false)]
    [InlineData("[fd00::6]", "2379", false)]
    public void A_lost_host_is_read_only_if_another_host_can_dial_it(string address, string port, bool isRead)
        => Assert.Equal(isRead ? [address] : [], LostHost.ParseLines($"{address}|{port}|c0ffee\n").Select(host => host.Address));
}
