using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Target;

public sealed class SshNameTests
{
    private static readonly SshTargetResolver Resolver = new(new SshEnvironment("me", Path.GetTempPath(), "ssh_known_hosts", _ => false));

    [Theory]
    [InlineData("10.0.0.6", "ubuntu")]
    [InlineData("fd00::6", @"CORP\jdoe")]
    [InlineData("fe80::1%eth0", "jdoe@corp.example.com")]
    [InlineData("Etcd-0.example.com.", "John O'Neil")]
    [InlineData("prod_etcd_0", "HOST01$")]
    [InlineData("bastion", "jürgen.müller")]
    [InlineData("gateway", "jdoe@root#corp%10.0.0.6:22")]
    public void Real_host_and_user_names_are_valid_everywhere(string host, string user)
    {
        foreach (EtcdTopology topology in TopologiesWith(new(host, null, user)))
        {
            TopologyRules.Validate(topology);
            ResolveAll(topology);
        }
    }

    [Theory]
    [InlineData("id>~/marker;", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("$(id)", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("-oProxyCommand", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("..", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("host\n", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("fe80::1%`id`", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("", "ubuntu", EtcdError.SshHostNameInvalid)]
    [InlineData("host", "a;id", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "$HOME", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "-oProxyCommand", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "a -oProxyCommand", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "a/b", EtcdError.SshUserNameInvalid)]
    [InlineData("host", @"a\..\..\b", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "other-jump-host,a", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "a\e[2J", EtcdError.SshUserNameInvalid)]
    [InlineData("host", "", EtcdError.SshUserNameInvalid)]
    public void Other_names_are_refused_in_a_topology_and_before_a_connection(string host, string user, EtcdError expected)
    {
        foreach (EtcdTopology topology in TopologiesWith(new(host, null, user)))
        {
            Assert.Equal(expected, Assert.Throws<EtcdTopologyException>(() => TopologyRules.Validate(topology)).Id);
            Assert.Equal(expected, Assert.Throws<EtcdTopologyException>(() => ResolveAll(topology)).Id);
        }
    }

    [Fact]
    public void The_shared_user_name_of_a_topology_is_validated()
    {
        EtcdTopology topology = Samples.Guide() with { Ssh = new() { User = "a;id" } };

        Assert.Equal(EtcdError.SshUserNameInvalid, Assert.Throws<EtcdTopologyException>(() => TopologyRules.Validate(topology)).Id);
        Assert.Equal(EtcdError.SshUserNameInvalid, Assert.Throws<EtcdTopologyException>(() => ResolveAll(topology)).Id);
    }

    private static EtcdTopology[] TopologiesWith(EtcdSshTarget target)
    {
        EtcdTopology plain = Samples.Guide();
        EtcdSshTarget behind = new("inner") { JumpHost = [target] };
        return
        [
            plain with { Members = [plain.Members[0] with { Ssh = target }] },
            plain with { Members = [plain.Members[0] with { Ssh = behind }] },
            plain with { ControlPlane = [target] },
            plain with { Ssh = new() { JumpHost = [behind] } },
        ];
    }

    private static void ResolveAll(EtcdTopology topology)
    {
        foreach (EtcdSshTarget target in topology.ControlPlaneHosts().Append(topology.Members[0].SshTargetOrDefault()))
        {
            Resolver.Resolve(target, topology);
        }
    }
}
