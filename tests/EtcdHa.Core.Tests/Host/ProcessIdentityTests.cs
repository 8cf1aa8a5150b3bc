using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Tests.Host;

public sealed class ProcessIdentityTests
{
    [Theory]
    [InlineData(7, 100, "a", true)]
    [InlineData(7, 100, "", true)]
    [InlineData(7, 100, "b", false)]
    [InlineData(7, 101, "", false)]
    [InlineData(8, 100, "a", false)]
    public void A_process_that_exits_while_it_is_read_is_no_new_process(int id, long startedAt, string container, bool isSame)
    {
        EtcdProcess before = new(7, 100, "a", UsesOwnData: true, [], [], EtcdCommandLine.Read([], [], []));

        Assert.Equal(isSame, before.IsSame(before with { Id = id, StartedAt = startedAt, Container = container }));
    }
}
