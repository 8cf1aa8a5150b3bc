using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.ControlPlane;

[Integration]
public sealed class StoppedControlPlaneTests
{
    [Fact]
    public async Task The_manual_start_prints_no_error_if_the_components_already_run()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/manifests/etcd.yaml", "etcd");
        host.Write("/etc/kubernetes/manifests/kube-controller-manager.yaml", "controllers");

        RemoteOutput output = await host.Session.RunAsync(
            "start", $"sh -c {PosixShell.Quote(StoppedControlPlane.Held.ManualStart)}\n", TimeSpan.FromMinutes(1),
            TestContext.Current.CancellationToken);

        Assert.Equal((0, ""), (output.ExitCode, output.ErrorText));
    }
}
