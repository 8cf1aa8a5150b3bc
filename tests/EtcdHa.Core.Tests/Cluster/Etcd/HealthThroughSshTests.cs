using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>Runs alone: other tests of this process open ports.</summary>
[Integration]
[CollectionDefinition(nameof(HealthThroughSshTests), DisableParallelization = true)]
[Collection(nameof(HealthThroughSshTests))]
public sealed class HealthThroughSshTests(SshdFixture fixture) : IClassFixture<SshdFixture>, IDisposable
{
    private readonly TestCa _ca = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _ca.Dispose();

    [Fact]
    public async Task A_health_check_through_SSH_opens_no_listening_port_on_the_workstation()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        TaskCompletionSource requested = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var member = TestListener.Start(async (stream, stop) =>
        {
            await stream.ReadExactlyAsync(new byte[1], stop);
            requested.TrySetResult();
            await stream.CopyToAsync(Stream.Null, stop);
        });
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(fixture.Sshd.Target(), Token);
        using var cancel = new CancellationTokenSource();
        string[] before = Listening();

        Task<EtcdEndpointHealth> check = CheckAsync(transport, member.Address.Port, cancel.Token);
        await requested.Task.WaitAsync(TimeSpan.FromSeconds(60), Token);
        string[] during = Listening();
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => check);
        Assert.NotEmpty(before);
        Assert.Equal(before, during);
    }

    [Fact]
    public async Task A_closed_port_is_reported_with_the_error_of_the_SSH_host()
    {
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(fixture.Sshd.Target(), Token);

        EtcdEndpointHealth row = await CheckAsync(transport, 1, Token);

        Wording.Mentions(row.Error, "127.0.0.1:1 ", $" {fixture.Sshd.Target()}: Connection refused.");
    }

    private async Task<EtcdEndpointHealth> CheckAsync(ISshTransport transport, int port, CancellationToken cancellationToken)
    {
        EtcdClientCredentials credentials = _ca.Client();
        SshTargetResolver targets = new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));
        HealthProbe probe = new(new EtcdHealthClient(), new(new FakeSshConnector(_ => transport), targets) { Order = RouteOrder.SshOnly });
        EtcdTopology topology = Make.Topology();
        var listed = new EtcdClusterMember("9", "infra9", [], [$"https://127.0.0.1:{port}"], IsLearner: false);
        return await probe.CheckAsync(
            topology with { Members = [topology.Members[0]] }, listed, new(credentials, TimeSpan.FromSeconds(60)), cancellationToken);
    }

    // Returns the addresses of this process's listening sockets.
    private static string[] Listening()
    {
        HashSet<string?> own = [.. Directory.GetFiles("/proc/self/fd").Select(path => new FileInfo(path).LinkTarget)];
        return [.. File.ReadLines("/proc/self/net/tcp").Concat(File.ReadLines("/proc/self/net/tcp6"))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields[3] == "0A" && own.Contains($"socket:[{fields[9]}]")).Select(fields => fields[1]).Order()];
    }
}
