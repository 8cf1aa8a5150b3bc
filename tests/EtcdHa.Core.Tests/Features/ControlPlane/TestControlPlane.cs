using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Tests.Documents.Pki;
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
        ClusterContext context = new(Make.Topology(), "/staging", null!, etcd) { Clock = new HealthQueryClock(etcd) };
        EtcdEndpoints endpoints = new(context, host.Session, new("cp0"), ownMember: null);
        ControlPlaneHost opened = new(new("cp0"), new("infra0", "10.0.0.6"), server, endpoints, null!);
        return opened.InspectAsync([StoppedControlPlane.ForExternalRestore.Query], TestContext.Current.CancellationToken);
    }
}
