using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class ClientErrorTests
{
    private const string Expired = "error: You must be logged in to the server (Unauthorized)";

    [Theory]
    [InlineData(Expired, true, true)]
    [InlineData(Expired, null, true)]
    [InlineData(Expired, false, false)]
    [InlineData("The connection to the server 10.0.0.6:6443 was refused", null, false)]
    [InlineData("Error from server (InternalError): etcdserver: leader changed", null, false)]
    public void An_expired_admin_conf_is_not_blamed_on_an_API_server_whose_readiness_is_unknown(string error, bool? isReady, bool expected)
        => Assert.Equal(expected, new ApiServerRequests(error, error, null, null).BlamesClient(isReady));
}
