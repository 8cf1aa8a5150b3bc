using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Engine;

public sealed class EtcdClusterClientTests
{
    [Fact]
    public async Task A_call_from_another_host_does_not_get_the_time_of_a_member_that_has_answered()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        EtcdTopology topology = Make.Topology() with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256 };
        using var files = new TemporaryFolder();
        await new StagingFolder(files["staging"]).Ca.EnsureAsync(topology, DateTimeOffset.UtcNow, token);
        SshTargetResolver targets = new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));
        var probe = new HealthProbe(new EtcdHealthClient(), new(new HostWithSilentTunnels(), targets));
        TimeSpan timeout = TimeSpan.FromMilliseconds(50);
        await using EtcdClusterClient etcd = new(probe, hosts: null, files["staging"], timeout) { RequestTimeout = HangGuard.Never };

        Task<string> call =
            etcd.CallFromAsync(topology, topology.Members[0], topology.Members[1], UnreachableProbe.ReadClusterId(timeout), token);

        Assert.Contains("no answer within 0.05 s", (await Assert.ThrowsAsync<EtcdClusterException>(call.Guarded)).Message);
    }

    private sealed class HostWithSilentTunnels : ISshConnector, ISshTransport
    {
        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
            => Task.FromResult<ISshTransport>(this);

        public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
            => new TaskCompletionSource<Stream>().Task.WaitAsync(cancellationToken);

        public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
            => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
