using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

internal static class TestControlPlane
{
    /// <summary>Inspects a test host as a control plane host without a member. Its client certificate cannot be used.</summary>
    public static Task<ControlPlaneHost> InspectAsync(TestHost host, FakeHealth etcd)
    {
        ApiServerHost server = new(
            host.Session, token => host.Connector.ConnectAsync(TestHost.Target, token), TimeSpan.Zero, new(_ => { }, _ => { }),
            TimeProvider.System);
        ControlPlaneHost opened = new(null!, server, new("infra0", "10.0.0.6"))
        {
            Target = new("cp0"),
            Endpoints = new(host.Session, new("cp0"), ownMember: null, etcd),
        };
        return opened.InspectAsync([StoppedControlPlane.ForExternalRestore.Query], TestContext.Current.CancellationToken);
    }
}
