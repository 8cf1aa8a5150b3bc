using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Connections;

public sealed class ListedHostsTests
{
    private static readonly EtcdTopology Topology = new()
    {
        KubernetesVersion = "v1.33.0",
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7") { Ssh = new("admin@etcd1.example") }],
        ControlPlane = [new("fd00::10")],
        Ssh = new() { JumpHost = [new("bastion")] },
    };

    private readonly SshTargetResolver _targets = new(new SshEnvironment("me", Path.GetTempPath(), Path.GetTempPath(), _ => false));
    private readonly FakeSshConnector _connector = new(_ => new FakeSshTransport((_, _) => throw new NotSupportedException()));

    [Theory]
    [InlineData("10.0.0.6")]
    [InlineData("ETCD1.example")]
    [InlineData("fd00:0::10")]
    public async Task A_listed_host_and_its_jump_host_get_a_connection(string host)
    {
        ResolvedSshTarget target = _targets.Resolve(new EtcdSshTarget(host), Topology);

        await ConnectAsync(target);
        await ConnectAsync(target.JumpHosts[0]);

        Assert.Equal(2, _connector.Targets.Count);
    }

    [Theory]
    [InlineData("10.0.0.99")]
    [InlineData("10.0.0.7")]
    [InlineData("bastion")]
    public async Task A_host_that_is_not_the_SSH_target_of_a_member_or_of_the_control_plane_is_refused_without_a_connection(string host)
    {
        ResolvedSshTarget target = _targets.Resolve(new EtcdSshTarget(host), Topology with { Ssh = new() });

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => ConnectAsync(target));

        Assert.Equal(EtcdError.SshHostNotListed, error.Id);
        Assert.Empty(_connector.Targets);
    }

    private Task<ISshTransport> ConnectAsync(ResolvedSshTarget target)
        => new ListedHosts(_connector, ListedHosts.NamesIn(Topology)).ConnectAsync(target, TestContext.Current.CancellationToken);
}
