using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Configuration.Topology;

/// <summary>Compares the etcd endpoints of a control plane with the members.</summary>
public sealed class ExternalEndpointsTests
{
    private static readonly EtcdTopology Cluster = Make.Topology();

    private static readonly ILookup<string, string> Addresses = new (string Name, string Address)[]
    {
        ("etcd-b.example.com", "10.0.0.7"), ("127.0.0.1", "127.0.0.1"), ("127.0.0.1", "10.0.0.8"),
    }.ToLookup(a => a.Name, a => a.Address);

    [Theory]
    [InlineData("https://10.0.0.6:2379", EtcdExternalState.Ok, "infra0")]
    [InlineData("https://10.0.0.6:2379/", EtcdExternalState.Ok, "infra0")]
    [InlineData("https://etcd-b.example.com:2379", EtcdExternalState.Ok, "infra1")]
    [InlineData("https://127.0.0.1:2379", EtcdExternalState.Ok, "infra2")]
    [InlineData("http://10.0.0.6:2379", EtcdExternalState.NotHttps, "infra0")]
    [InlineData("https://10.0.0.6:2380", EtcdExternalState.WrongPort, "infra0")]
    [InlineData("https://10.0.0.6", EtcdExternalState.WrongPort, "infra0")]
    [InlineData("https://10.0.0.9:2379", EtcdExternalState.NotMember, null)]
    [InlineData("https://a\u200db:2379", EtcdExternalState.NotMember, null)]
    [InlineData("10.0.0.6:2379", EtcdExternalState.NotMember, null)]
    public void Each_endpoint_is_matched_to_a_member_or_reported_with_the_reason(string endpoint, EtcdExternalState state, string? member)
    {
        IReadOnlyList<EtcdExternalEndpoint> rows = Compare(endpoint);

        Assert.Equal((endpoint, state, member), (rows[0].Endpoint, rows[0].State, rows[0].EndpointMember?.Name));
        Assert.Equal(Cluster.Members.Select(m => m.Name).Where(m => m != member), rows.Skip(1).Select(r => r.EndpointMember!.Name));
        Assert.All(
            rows.Skip(1), r => Assert.Equal((EtcdExternalState.Missing, r.EndpointMember!.ClientUrl(Cluster)), (r.State, r.Endpoint)));
    }

    private static IReadOnlyList<EtcdExternalEndpoint> Compare(params string[] endpoints) => ExternalEndpoints.Compare(
        new() { Topology = Cluster, Source = EtcdExternalSource.Manifest, Endpoint = "" }, endpoints, Addresses);
}
