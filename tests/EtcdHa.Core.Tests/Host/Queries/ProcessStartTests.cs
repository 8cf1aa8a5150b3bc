using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Tests.Host.Queries;

[Integration]
public sealed class ProcessStartTests
{
    private const string CaPath = "/etc/kubernetes/pki/etcd/ca.crt";

    [Fact]
    public async Task An_API_server_is_outdated_if_the_CA_file_changed_after_it_started()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(CaPath, "both", "644");
        string program = Path.Combine(host.Root, "kube-apiserver");
        File.CreateSymbolicLink(program, "/usr/bin/dash");
        using HostProcess server = host.Start(program, "-c", "read -r line; :");
        foreach ((int hours, bool isTooOld) in new[] { (-1, false), (1, true) })
        {
            File.SetLastWriteTimeUtc(host[CaPath], DateTime.UtcNow.AddHours(hours));
            Assert.Equal(
                isTooOld,
                await host.Session.QueryAsync(ProcessStart.IsApiServerOlderThan(CaPath), TestContext.Current.CancellationToken));
        }

        Assert.True(await host.Session.QueryAsync(ProcessStart.IsApiServerRunning, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_test_host_does_not_see_the_processes_of_another()
    {
        await using TestHost one = await TestHost.CreateAsync();
        await using TestHost other = await TestHost.CreateAsync();
        string program = Path.Combine(one.Root, "kube-apiserver");
        File.CreateSymbolicLink(program, "/usr/bin/dash");
        using HostProcess server = one.Start(program, "-c", "read -r line; :");

        Assert.True(await one.Session.QueryAsync(ProcessStart.IsApiServerRunning, TestContext.Current.CancellationToken));
        Assert.False(await other.Session.QueryAsync(ProcessStart.IsApiServerRunning, TestContext.Current.CancellationToken));
    }
}
