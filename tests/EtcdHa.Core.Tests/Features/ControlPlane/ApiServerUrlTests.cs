using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class ApiServerUrlTests
{
    [Theory]
    [InlineData("--bind-address=10.0.0.10", "https://10.0.0.10:6443/")]
    [InlineData("--bind-address=fd00::10", "https://[fd00::10]:6443/")]
    [InlineData("--secure-port=8443", "https://127.0.0.1:8443/")]
    [InlineData("--secure-port=99999", "https://127.0.0.1:6443/")]
    [InlineData("--bind-address=10.0.0.10/24", "https://127.0.0.1:6443/")]
    [InlineData("--bind-address=a@10.0.0.10", "https://127.0.0.1:6443/")]
    public void The_API_server_is_asked_where_its_flags_say_unless_they_are_invalid(string flag, string expected)
    {
        string manifest = ApiServerManifestTests.OfKubeadm.Replace("--secure-port=6443", flag, StringComparison.Ordinal);

        Assert.Equal(expected, ApiServerHost.UrlOf(ApiServerManifest.Read(manifest)).ToString());
    }
}
