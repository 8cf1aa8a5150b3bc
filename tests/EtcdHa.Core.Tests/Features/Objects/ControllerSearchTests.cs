using EtcdHa.Core.Features.Objects;

namespace EtcdHa.Core.Tests.Features.Objects;

public sealed class ControllerSearchTests
{
    private static readonly SuspectHost[] Suspects =
        [new(["10.0.0.2"], "Unreachable."), new(["cp2"], "Leader."), new(["cp1", "10.0.0.1"], "Node."), new(["cp2", "10.0.0.2"], "Node.")];

    [Fact]
    public void All_evidence_about_one_host_is_one_obstacle()
        => Assert.Equal(["10.0.0.2, cp2: Unreachable. Leader. Node."], ControllerSearch.Obstacles(Suspects, ["CP1"], []));

    [Theory]
    [InlineData("cp2")]
    [InlineData("10.0.0.2")]
    public void A_host_is_declared_lost_by_any_of_its_names_unless_it_writes_to_etcd(string name)
    {
        Assert.Empty(ControllerSearch.Obstacles(Suspects, ["cp1"], [name]));
        Assert.Single(ControllerSearch.Obstacles([.. Suspects, new(["10.0.0.2"], "API server.", IsAlive: true)], ["cp1"], [name]));
    }
}
