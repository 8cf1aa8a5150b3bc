using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.Etcd;

public sealed class EtcdUnitTests
{
    [Theory]
    [InlineData("etcd.service|failed|disabled etcd.service|failed|disabled", "etcd.service")]
    [InlineData("etcd.service|inactive|disabled member.service|inactive|enabled", "member.service")]
    [InlineData("etcd-events.service|inactive|enabled etcd.service|inactive|enabled", "etcd.service")]
    [InlineData("one.service|inactive|enabled other.service|inactive|enabled", null)]
    [InlineData("etcd.service|active|enabled", null)]
    public void A_stopped_unit_is_named_only_if_the_choice_is_clear(string rows, string? expected)
    {
        var answer = new RemoteAnswer("host", string.Concat(rows.Split(' ').Select(row => $"etcd-service|{row}\n")));

        Assert.Equal(expected, EtcdUnit.ReadStopped(answer)?.Name);
    }
}
