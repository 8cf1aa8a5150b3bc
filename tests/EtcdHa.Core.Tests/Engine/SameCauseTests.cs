namespace EtcdHa.Core.Tests.Engine;

public sealed class SameCauseTests
{
    [Fact]
    public void Messages_that_differ_only_in_their_host_are_merged()
    {
        (string? Host, string Message)[] errors =
        [
            ("infra1", "infra1: ubuntu@10.0.0.7 cannot pull etcd:3.5.99 (read udp 10.0.0.7:41234)."),
            ("infra10", "infra10: ubuntu@10.0.0.16 cannot pull etcd:3.5.99 (read udp 10.0.0.16:52345)."),
            ("infra2", "infra2: ubuntu@10.0.0.8 cannot pull etcd:3.5.98 (read udp 10.0.0.8:41234)."),
        ];

        Assert.Equal(
            [errors[0].Message + " The same happened on infra10.", errors[2].Message],
            SameCause.Merge(errors, error => error.Host, error => error.Message));
    }
}
