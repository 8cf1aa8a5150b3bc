using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Host.Sessions;

public sealed class ClusterHostsTests
{
    [Fact]
    public async Task A_member_without_an_SSH_target_fails_to_open_and_does_not_fail_the_disposal()
    {
        EtcdMember local = new("infra0", "127.0.0.1");
        var hosts = new ClusterHosts(null!, member => throw Record.Exception(() => MemberRules.RejectLocal(member))!);

        await Assert.ThrowsAsync<EtcdTopologyException>(() => hosts.OpenAsync(local, TestContext.Current.CancellationToken));

        await hosts.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_login_that_nobody_waits_for_neither_delays_the_closing_nor_fails_the_next_caller(bool isClosed)
    {
        EtcdMember member = new("infra0", "10.0.0.6");
        var logins = new Logins();
        await using var hosts = new ClusterHosts(logins, _ => TestHost.Target);
        using var impatient = new CancellationTokenSource();
        Task<HostSession> abandoned = hosts.OpenAsync(member, impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);

        if (isClosed)
        {
            await hosts.CloseAsync(member).Guarded();
        }

        // Without a synchronization context, the continuations run before SetException returns.
        await Task.Run(
            () => logins.First.SetException(new EtcdSshException(EtcdError.SshConnectTimeout, "infra0", 30)),
            TestContext.Current.CancellationToken);

        Assert.NotNull(await hosts.OpenAsync(member, TestContext.Current.CancellationToken).Guarded());
    }

    private sealed class Logins : ISshConnector
    {
        private int _count;

        public TaskCompletionSource<ISshTransport> First { get; } = new();

        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
            => _count++ == 0
                ? First.Task
                : Task.FromResult<ISshTransport>(new FakeSshTransport((_, _) => throw new NotSupportedException()));
    }
}
