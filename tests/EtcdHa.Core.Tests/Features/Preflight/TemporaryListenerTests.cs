using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>Starts and stops the temporary listener, without the reachability check that uses it.</summary>
[Integration]
public sealed class TemporaryListenerTests : PreflightTest
{
    [Theory]
    [InlineData("127.0.0.9")]
    [InlineData("::1")]
    public async Task The_listener_runs_until_it_is_stopped_and_the_stop_reports_whether_it_was_running(string address)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/systemd-socket-activate"), "systemd-socket-activate is not installed");
        await using TestHost host = await TestHost.CreateAsync();
        CheckSubject subject = Subject(address);
        string marker = "etcdha-preflight-" + Guid.NewGuid().ToString("N");

        string started = await RunAsync(host, TemporaryListener.Script(subject, marker));
        Assert.Equal(
            [.. TemporaryListener.Ports(subject).Select(p => $"listener|{p}")],
            started.Split('\n').Where(l => l.StartsWith("listener|", StringComparison.Ordinal)));
        Assert.All(TemporaryListener.Ports(subject), port => Assert.True(Listens(address, port)));

        Assert.Contains("listener-was|listening", await RunAsync(host, TemporaryListener.StopScript(marker)), StringComparison.Ordinal);
        Assert.All(TemporaryListener.Ports(subject), port => Assert.False(Listens(address, port)));
        Assert.Contains("listener-was|ended", await RunAsync(host, TemporaryListener.StopScript(marker)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_listener_does_not_report_success_on_an_address_that_the_host_does_not_have()
    {
        await using TestHost host = await TestHost.CreateAsync();
        string marker = "etcdha-preflight-" + Guid.NewGuid().ToString("N");
        string started = await RunAsync(host, TemporaryListener.Script(Subject("192.0.2.6"), marker));
        Assert.DoesNotContain("listener|", started, StringComparison.Ordinal);
        Assert.Contains("listener-was|ended", await RunAsync(host, TemporaryListener.StopScript(marker)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_listener_exits_at_its_timeout_if_it_is_not_stopped()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/systemd-socket-activate"), "systemd-socket-activate is not installed");
        await using TestHost host = await TestHost.CreateAsync();
        CheckSubject subject = Subject("127.0.0.9");
        string marker = "etcdha-preflight-" + Guid.NewGuid().ToString("N");
        string script = TemporaryListener.Script(subject, marker);
        Assert.Contains("lifetime=45\n", script, StringComparison.Ordinal);

        await RunAsync(host, script.Replace("lifetime=45\n", "lifetime=1\n", StringComparison.Ordinal));
        await HangGuard.UntilAsync(() => !Listens("127.0.0.9", TemporaryListener.Ports(subject)[0]));

        Assert.Contains("listener-was|ended", await RunAsync(host, TemporaryListener.StopScript(marker)), StringComparison.Ordinal);
    }

    private static CheckSubject Subject(string address)
    {
        EtcdTopology cluster = NewCluster() with { Members = [new("infra0", address)] };
        return new(cluster, cluster.Members[0], TestHost.HostName, NoStaging, new(), Make.Now);
    }

    private static async Task<string> RunAsync(TestHost host, string script)
        => (await host.Session.QueryAsync([new HostQuery(script)], TestContext.Current.CancellationToken, mayFail: true)).Text;
}
