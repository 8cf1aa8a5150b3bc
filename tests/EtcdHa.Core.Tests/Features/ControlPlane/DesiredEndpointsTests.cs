using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class DesiredEndpointsTests
{
    // A digit is a member, "lb" leads to the cluster, "other" to another cluster, and "dead" nowhere.
    [Theory]
    [InlineData("2 0 1", "2 0 1")]
    [InlineData("", "0 1 2")]
    [InlineData("0 1", "0 1 2")]
    [InlineData("0 1 2 dead", "0 1 2")]
    [InlineData("other", "0 1 2")]
    [InlineData("lb", "lb")]
    [InlineData("lb 0 1 2", "lb 0 1 2")]
    [InlineData("lb 0 dead", "0 1 2 lb")]
    public void A_load_balancer_is_kept_and_other_endpoints_become_the_members(string present, string desired)
    {
        EtcdTopology topology = Make.Topology();

        IReadOnlyList<string> urls = ApiServerEndpoint.DesiredUrls([.. Parse(present)], topology);

        Assert.Equal(Parse(desired).Select(endpoint => endpoint.Url), urls);

        IEnumerable<ApiServerEndpoint> Parse(string words) => words.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(EndpointOf);

        ApiServerEndpoint EndpointOf(string word) => word switch
        {
            "dead" => new(word, null) { Error = "no route to host" },
            "lb" or "other" => new(word, null) { IsOfCluster = word == "lb" },
            _ => new($"https://10.0.0.{word[0] - '0' + 6}:2379", topology.Members[word[0] - '0']),
        };
    }
}
