using EtcdHa.Core.Tests.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Target;

/// <summary>The order of precedence is parameters, topology, ssh_config, defaults.</summary>
[Integration] // The workstation paths are Unix paths.
public sealed class SshTargetConfigTests
{
    private const string Main = "/home/me/.ssh/config";

    private const string Everything = """
        Host etcd0
          HostName 10.0.0.6
          User ubuntu
          Port 2200
          IdentityFile ~/keys/%h-%r-%p
          IdentityFile /keys/missing
          UserKnownHostsFile ~/known
          GlobalKnownHostsFile none
          StrictHostKeyChecking accept-new
          HostKeyAlias Etcd-Zero
          ConnectTimeout 7
          ServerAliveInterval 0
        """;

    [Fact]
    public void The_SSH_configuration_overrides_the_defaults()
    {
        ResolvedSshTarget target = Resolve(Everything, new EtcdSshTarget("etcd0"));

        Assert.Equal("ubuntu@10.0.0.6:2200", target.ToString());
        Assert.Equal(["/home/me/keys/10.0.0.6-ubuntu-2200"], target.IdentityFiles);
        Assert.Equal(["/home/me/known"], target.KnownHostsFiles);
        Assert.Equal((EtcdHostKeyPolicy.AcceptNew, "Etcd-Zero"), (target.HostKeyPolicy, target.HostKeyAlias));
        Assert.Equal((TimeSpan.FromSeconds(7), TimeSpan.Zero), (target.ConnectTimeout, target.KeepAliveInterval));
        Assert.Equal("etcd-zero", target.KnownHostsName.Text);
    }

    [Fact]
    public void The_topology_overrides_the_SSH_configuration_and_an_explicit_port_22_overrides_both()
    {
        EtcdSshSettings shared = new()
        {
            User = "root",
            Port = 2222,
            IdentityFile = ["/keys/lab"],
            KnownHostsFile = ["/known"],
            HostKeyPolicy = EtcdHostKeyPolicy.Strict,
            ConnectTimeout = TimeSpan.FromSeconds(5),
        };

        ResolvedSshTarget fromTopology = Resolve(Everything, new EtcdSshTarget("etcd0"), shared);
        ResolvedSshTarget own = Resolve(Everything, new EtcdSshTarget("etcd0:22"), shared);

        Assert.Equal("root@10.0.0.6:2222", fromTopology.ToString());
        Assert.Equal(("/keys/lab", "/known"), (Assert.Single(fromTopology.IdentityFiles), Assert.Single(fromTopology.KnownHostsFiles)));
        Assert.Equal((EtcdHostKeyPolicy.Strict, TimeSpan.FromSeconds(5)), (fromTopology.HostKeyPolicy, fromTopology.ConnectTimeout));
        Assert.Equal("root@10.0.0.6", own.ToString());
    }

    [Theory]
    [InlineData("ProxyCommand -", "SshConfigUnsupported", "/home/me/.ssh/config:1")]
    [InlineData("ProxyCommand nc -F %h %p\nProxyUseFdpass yes", "SshConfigUnsupported", "/home/me/.ssh/config:2")]
    [InlineData("KnownHostsCommand sss_ssh_knownhosts %H", "SshConfigInvalid", "/home/me/.ssh/config:1")]
    [InlineData("User \"John Doe\"\nProxyCommand gateway %r", "SshConfigTokenUnsafe", "/home/me/.ssh/config:2")]
    [InlineData("RevokedHostKeys revoked", "SshConfigInvalid", "'revoked'")]
    [InlineData("IdentityFile relative", "SshConfigInvalid", "/home/me/.ssh/config:1")]
    [InlineData("IdentityFile ~/%x", "SshConfigInvalid", "/home/me/.ssh/config:1")]
    [InlineData("IdentityFile ${NOT_SET}/id", "SshConfigInvalid", "'NOT_SET'")]
    [InlineData("IdentityAgent ${HOME", "SshConfigInvalid", "/home/me/.ssh/config:1")]
    [InlineData("IdentityAgent relative", "SshConfigInvalid", "/home/me/.ssh/config:1")]
    [InlineData("ProxyJump a,", "SshConfigInvalid", "/home/me/.ssh/config:1")]
    public void An_unsupported_or_invalid_setting_is_refused_with_its_position(string text, string errorId, string value)
    {
        EtcdSshConfigException error = Assert.Throws<EtcdSshConfigException>(() => Resolve(text, new EtcdSshTarget("etcd0")));

        Assert.Equal(errorId, error.ErrorId);
        Wording.Mentions(error.Message, value);
        Wording.Approve(error.Message.Replace('\\', '/'));
    }

    [Theory]
    [InlineData("HostKeyAlias etcd-a\nUserKnownHostsFile ~/.ssh/known_hosts.d/%k", "/home/me/.ssh/known_hosts.d/etcd-a")]
    [InlineData("UserKnownHostsFile /run/user/%i/known", "/run/user/1000/known")]
    [InlineData("ProxyJump a,u@b:2022\nUserKnownHostsFile /%j", "/b")]
    [InlineData("UserKnownHostsFile /known%j", "/known")]
    public void Tokens_in_UserKnownHostsFile_are_expanded(string text, string file)
        => Assert.Equal(file, Resolve("Host etcd0\n" + text, new EtcdSshTarget("etcd0")).KnownHostsFiles[0]);

    [Fact]
    public void The_system_file_applies_after_the_user_file_but_not_with_an_explicit_ConfigFile()
    {
        FakeSshConfigFiles files = new()
        {
            [Main] = "User ubuntu",
            ["/etc/ssh/ssh_config"] = "Include ssh_config.d/*\nHost *\n User nobody\n Port 2222",
            ["/etc/ssh/ssh_config.d/04-ipa.conf"] = "Match host ipa\n KnownHostsCommand /usr/bin/sss_ssh_knownhosts %H",
            ["/home/me/other"] = "User other",
        };
        string Of(EtcdSshTarget target) => Resolver(files).Resolve(target).ToString();

        Assert.Equal("ubuntu@etcd0:2222", Of(new EtcdSshTarget("etcd0")));
        Assert.Equal("other@etcd0", Of(new EtcdSshTarget("etcd0") { ConfigFile = "~/other" }));
        Assert.NotNull(Resolver(files).Resolve(new EtcdSshTarget("ipa")).KnownHostsCommand);
    }

    [Theory]
    [InlineData("KnownHostsCommand /khc %H", "SshConfigCommandNotAllowed")]
    [InlineData("KnownHostsCommand none", null)]
    [InlineData("Host other\nKnownHostsCommand /khc %H", null)]
    [InlineData("ProxyJump none\nProxyCommand nc", null)]
    [InlineData("Match host * exec \"gpg-connect-agent UPDATESTARTUPTTY /bye\"\nHost etcd0\n User lab", null)]
    public void A_command_in_a_named_file_is_refused_only_if_it_matters_for_the_host(string text, string? errorId)
    {
        SshTargetResolver resolver = Resolver(new FakeSshConfigFiles { ["/home/me/other"] = text });

        Exception? error = Record.Exception(() => resolver.Resolve(new EtcdSshTarget("etcd0") { ConfigFile = "~/other" }));

        Assert.Equal(errorId, (error as EtcdHaException)?.ErrorId);
    }

    [Fact]
    public void Match_final_sees_the_HostName_from_a_later_block()
        => Assert.Equal(
            "/kh.good",
            Resolve(
                "Match final host 127.0.0.1\n UserKnownHostsFile /kh.good\nHost etcd0\n HostName 127.0.0.1",
                new EtcdSshTarget("etcd0")).KnownHostsFiles[0]);

    [Theory]
    [InlineData("Host other\nProxyJump jump\nProxyCommand nc")]
    [InlineData("ProxyJump none\nProxyCommand nc\nRevokedHostKeys none\nIdentityAgent none\nCertificateFile none")]
    public void Unsupported_settings_that_do_not_apply_to_the_host_are_not_refused(string text) =>
        Assert.Equal("me@etcd0", Resolve(text, new EtcdSshTarget("etcd0")).ToString());

    [Fact]
    public void Identity_settings_of_the_SSH_configuration_apply_unless_the_target_or_topology_overrides_them()
    {
        const string Config =
            "IdentityAgent ~/agent-%r\nCertificateFile ${KEYS}/lab-cert.pub\nCertificateFile /c/missing\n"
            + "IdentitiesOnly yes\nIdentityFile ~/none";

        ResolvedSshTarget target = Resolve(Config, new EtcdSshTarget("etcd0"));
        ResolvedSshTarget own = Resolve(
            Config,
            new EtcdSshTarget("etcd0") { IdentityFile = ["/keys/lab"], CertificateFile = [], IdentityAgent = "none" },
            new EtcdSshSettings { IdentitiesOnly = false });

        Assert.Equal(
            ("/keys/lab-cert.pub", "/home/me/agent-me", true),
            (Assert.Single(target.CertificateFiles), target.IdentityAgent, target.IdentitiesOnly));
        Assert.Equal(
            ("/keys/lab", 0, null, false),
            (Assert.Single(own.IdentityFiles), own.CertificateFiles.Count, own.IdentityAgent, own.IdentitiesOnly));
    }

    [Theory]
    [InlineData("", "/run/agent.sock")]
    [InlineData("IdentityAgent none", null)]
    [InlineData("IdentityAgent SSH_AUTH_SOCK", "/run/agent.sock")]
    [InlineData("IdentityAgent $OTHER_AGENT", "/run/other.sock")]
    [InlineData("IdentityAgent $NOT_SET", null)]
    [InlineData("IdentityAgent ${KEYS}/sock", "/keys/sock")]
    public void The_agent_comes_from_the_environment_unless_IdentityAgent_overrides_it(string text, string? agent) =>
        Assert.Equal(agent, Resolve(text, new EtcdSshTarget("etcd0")).IdentityAgent);

    [Fact]
    public void ProxyJump_resolves_to_a_chain_with_separate_settings_for_each_hop()
    {
        const string Config = """
            Host etcd0
              ProxyJump admin@outer:2022,inner
            Host outer
              HostName outer.example.com
              IdentityFile /keys/lab
              ProxyJump first
            Host inner
              HostName 10.0.0.1
              User jumper
              ProxyJump ignored
            """;

        ResolvedSshTarget target = Resolve(
            Config, new EtcdSshTarget("etcd0"), new EtcdSshSettings { User = "ubuntu", Port = 2222, KnownHostsFile = ["/known"] });

        // As in ssh, only the first hop's own ProxyJump applies. Each later hop is reached through the previous one.
        Assert.Equal(["me@first", "admin@outer.example.com:2022", "jumper@10.0.0.1"], target.JumpHosts.Select(hop => hop.ToString()));
        Assert.All(target.JumpHosts, hop => Assert.Empty(hop.JumpHosts));
        Assert.All(target.JumpHosts, hop => Assert.Equal(["/known"], hop.KnownHostsFiles));
        Assert.Equal(["/keys/lab"], target.JumpHosts[1].IdentityFiles);
        Assert.Equal("ubuntu@etcd0:2222", target.ToString());
    }

    [Theory]
    [InlineData("ProxyJump jump")]
    [InlineData("ProxyCommand nc %h")]
    public void Explicit_jump_hosts_override_ProxyJump_and_ProxyCommand(string text)
    {
        Assert.True(Resolve(text, new EtcdSshTarget("etcd0") { JumpHost = [] }).IsDirect);
        Assert.Equal(
            "me@topology",
            Assert.Single(
                Resolve("Host etcd0\n" + text, new EtcdSshTarget("etcd0"), new EtcdSshSettings { JumpHost = [new("topology")] }).JumpHosts)
                .ToString());
    }

    [Theory]
    [InlineData("ProxyJump bastion", "SshJumpHostLoop")]
    [InlineData("Host etcd0\nProxyJump a,b,a", "SshJumpHostLoop")]
    [InlineData("Host etcd0\nProxyJump etcd0", "SshJumpHostLoop")]
    [InlineData("Host etcd0\nProxyJump a\nHost a\nProxyJump b\nHost b\nProxyJump a", "SshJumpHostLoop")]
    [InlineData("Host etcd0\nProxyJump a1,a2,a3,a4,a5,a6,a7,a8,a9,a10,a11,a12,a13,a14,a15,a16,a17", "SshJumpHostsTooMany")]
    public void A_jump_host_chain_that_loops_or_is_too_long_is_refused(string text, string errorId) =>
        Assert.Equal(errorId, Assert.Throws<EtcdTopologyException>(() => Resolve(text, new EtcdSshTarget("etcd0"))).ErrorId);

    [Fact]
    public void Only_the_first_hop_may_have_jump_hosts_of_its_own()
    {
        EtcdSshTarget nested = new("b") { JumpHost = [new("a")] };

        Assert.Equal(
            ["me@a", "me@b", "me@c"],
            Resolve("", new EtcdSshTarget("etcd0") { JumpHost = [nested, new("c")] }).JumpHosts.Select(hop => hop.ToString()));
        Assert.Equal("SshJumpHostNested", Assert.Throws<EtcdTopologyException>(
            () => Resolve("", new EtcdSshTarget("etcd0") { JumpHost = [new("c"), nested] })).ErrorId);
    }

    [Fact]
    public void RevokedHostKeys_and_HashKnownHosts_are_applied()
    {
        ResolvedSshTarget target = Resolve("RevokedHostKeys ~/.ssh/revoked\nHashKnownHosts yes", new EtcdSshTarget("etcd0"));
        ResolvedSshTarget plain = Resolve("RevokedHostKeys none\nHashKnownHosts no", new EtcdSshTarget("etcd0"));

        Assert.Equal((true, "/home/me/.ssh/revoked"), (target.HashKnownHosts, Assert.Single(target.RevokedHostKeysFiles)));
        Assert.Equal((false, 0), (plain.HashKnownHosts, plain.RevokedHostKeysFiles.Count));
    }

    [Theory]
    [InlineData("no")]
    [InlineData("off")]
    public void Disabled_StrictHostKeyChecking_is_ignored_with_a_notice(string value)
    {
        ResolvedSshTarget target = Resolve("StrictHostKeyChecking " + value, new EtcdSshTarget("etcd0"));

        Assert.Equal(EtcdHostKeyPolicy.Strict, target.HostKeyPolicy);
        Assert.Contains(":1: StrictHostKeyChecking " + value, Assert.Single(target.Notices), StringComparison.Ordinal);
    }

    [Fact]
    public void ConfigFile_replaces_or_disables_the_user_configuration()
    {
        EtcdSshTarget target = new("etcd0");

        Assert.Equal("other@etcd0", Resolve(Everything, target with { ConfigFile = "~/other" }).ToString());
        Assert.Equal("me@etcd0", Resolve("nonsense", target with { ConfigFile = "none" }).ToString());
        Assert.Equal("me@etcd0", Resolve("nonsense", target with { ConfigFile = "None" }).ToString());
        Assert.Equal(
            "SshConfigMissing", Assert.Throws<EtcdSshConfigException>(() => Resolve("", target with { ConfigFile = "/none" })).ErrorId);
        Assert.Equal(
            "SshPathNotAbsolute", Assert.Throws<EtcdTopologyException>(() => Resolve("", target with { ConfigFile = "config" })).ErrorId);
    }

    [Fact]
    public void A_member_without_an_SSH_target_is_matched_by_its_address()
    {
        EtcdMember member = new("infra0", "10.0.0.6");
        EtcdTopology topology = new() { Members = [member], KubernetesVersion = "v1.34.0" };

        Assert.Equal("lab@10.0.0.6", Resolver("Host 10.0.0.*\n User lab").Resolve(member, topology).ToString());
    }

    private static ResolvedSshTarget Resolve(string text, EtcdSshTarget target, EtcdSshSettings? shared = null)
    {
        EtcdMember member = new("infra0", "10.9.9.9") { Ssh = target };
        return Resolver(text)
            .Resolve(member, new EtcdTopology { Members = [member], KubernetesVersion = "v1.34.0", Ssh = shared ?? new EtcdSshSettings() });
    }

    private static SshTargetResolver Resolver(string text)
        => Resolver(new FakeSshConfigFiles { [Main] = text, ["/home/me/other"] = "User other" });

    private static SshTargetResolver Resolver(FakeSshConfigFiles files) => new(new SshEnvironment(
        "me",
        "/home/me",
        "/etc/ssh/ssh_known_hosts",
        path => path is "/keys/lab" or "/keys/lab-cert.pub" or "/home/me/other" or "/home/me/keys/10.0.0.6-ubuntu-2200")
    {
        Variable =
            name => name switch { "SSH_AUTH_SOCK" => "/run/agent.sock", "OTHER_AGENT" => "/run/other.sock", "KEYS" => "/keys", _ => null },
        LocalUserId = "1000",
        ConfigFiles = files,
    });
}
