using System.Net;
using System.Net.Sockets;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class ClientConnectionsTests
{
    [Fact]
    public void An_unknown_client_is_reported_by_address_with_the_members_that_it_is_connected_to()
    {
        IPAddress api = IPAddress.Parse("10.0.0.10");
        IPAddress stranger = IPAddress.Parse("10.0.0.50");
        (string, IPAddress)[] seen =
        [
            ("infra1", stranger), ("infra0", stranger), ("infra0", api), ("infra0", IPAddress.Loopback), ("infra0", IPAddress.IPv6Loopback),
            ("infra0", IPAddress.Parse("10.0.0.7")),
        ];

        (IPAddress address, IReadOnlyList<string> members) = Assert.Single(
            ClientConnections.Unknown(seen, new HashSet<IPAddress> { api, IPAddress.Parse("10.0.0.6"), IPAddress.Parse("10.0.0.7") }));

        Assert.Equal(stranger, address);
        Assert.Equal(["infra0", "infra1"], members);
    }

    // Reads the kernel's real socket tables.
    [Integration]
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task Connections_to_a_port_are_listed_by_address_and_a_listening_socket_is_ignored(string address)
    {
        await using TestHost host = await TestHost.CreateAsync();
        using var listener = new TcpListener(IPAddress.Parse(address), 0);
        listener.Start();
        int port = ((IPEndPoint)listener.LocalEndpoint).Port;
        Assert.Empty(await host.Session.QueryAsync(ClientConnections.Query(port), TestContext.Current.CancellationToken));

        using var client = new TcpClient(listener.LocalEndpoint.AddressFamily);
        await client.ConnectAsync(IPAddress.Parse(address), port, TestContext.Current.CancellationToken);

        Assert.Equal(
            [IPAddress.Parse(address)],
            await host.Session.QueryAsync(ClientConnections.Query(port), TestContext.Current.CancellationToken));
        Assert.Equal(
            [IPAddress.Parse(address)],
            await host.Session.QueryAsync(ClientConnections.OutgoingQuery(port), TestContext.Current.CancellationToken));
    }
}
