using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Text;

public sealed class CommandTextTests
{
    [Theory]
    [InlineData(null, "Repair-EtcdMember <your topology variable> -Member infra2")]
    [InlineData("/home/ada's/etcd.yaml", "Repair-EtcdMember '/home/ada''s/etcd.yaml' -Member infra2")]
    public void A_suggested_command_names_the_topology_file_if_there_is_one(string? path, string expected)
        => Assert.Equal(expected, CommandText.For(Samples.Guide() with { Path = path }, "Repair-EtcdMember", "-Member infra2").Text);
}
