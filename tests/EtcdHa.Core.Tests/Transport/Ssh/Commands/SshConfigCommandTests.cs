using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Commands;

/// <summary>Which commands of ssh_config run, and with which names.</summary>
[Integration]
public sealed class SshConfigCommandTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    private static readonly string[] Commands =
    [
        "Match exec \"{home}/trace %h %n %k %r\"",
        "ProxyCommand {home}/trace %h %n %k '%r'",
        "KnownHostsCommand /bin/sh -c \"{home}/trace %H %n %k %r\"",
    ];

    private static readonly EtcdError[] NameErrors =
        [EtcdError.SshHostNameInvalid, EtcdError.SshUserNameInvalid, EtcdError.SshConfigTokenUnsafe];

    [Theory]
    [InlineData("$(id)", "me")]
    [InlineData("`id`", "me")]
    [InlineData("a;id", "me")]
    [InlineData("a&id", "me")]
    [InlineData("a\nid", "me")]
    [InlineData("a b", "me")]
    [InlineData("-oProxyCommand=id", "me")]
    [InlineData("fe80::1%$(id)", "me")]
    [InlineData("fe80::1%a|id%eth0", "me")]
    [InlineData("etcd0", "a;id")]
    [InlineData("etcd0", "-oProxyCommand")]
    [InlineData("etcd0", "a' 'b")]
    [InlineData("etcd0", "a touch")]
    [InlineData("etcd0", @"a\")]
    [InlineData("etcd0", "a$")]
    public async Task A_hostile_name_of_a_host_or_a_jump_host_runs_no_command(string host, string user)
    {
        EtcdSshTarget hostile = new(host, null, user);
        foreach (string command in Commands)
        {
            TestSshHome home = new(fixture.Sshd, "Host * !inner\n Include {home}/included");
            home.Write("included", command);
            foreach (EtcdSshTarget target in new[] { hostile, new("inner") { JumpHost = [hostile] } })
            {
                EtcdHaException error = await Assert.ThrowsAnyAsync<EtcdHaException>(
                    () => TestSshHome.ConnectAsync(home.Resolver.Resolve(target), TestContext.Current.CancellationToken));

                Assert.Contains(error.Id, NameErrors);
                Assert.Empty(home.Trace);
            }
        }
    }

    [Theory]
    [InlineData("HostKeyAlias \"a;id\"")]
    [InlineData("HostName \"%h;id\"")]
    [InlineData("User \"a b\"")]
    public async Task A_hostile_name_from_an_earlier_line_runs_no_command(string line)
    {
        foreach (string command in Commands)
        {
            TestSshHome home = new(fixture.Sshd, $"{line}\n{command}");

            await Assert.ThrowsAnyAsync<EtcdHaException>(home.ConnectAsync);

            Assert.Empty(home.Trace);
        }
    }

    [Theory]
    [InlineData(@"CORP\jdoe", "'%r'", @"[CORP\jdoe]")]
    [InlineData("jdoe@corp.example.com", "%r", "[jdoe@corp.example.com]")]
    [InlineData("John O'Neil", "%n", "[fe80::1%eth0]")]
    public void A_domain_account_works_with_a_command(string user, string token, string traced)
    {
        TestSshHome home = new(fixture.Sshd, $"Match exec \"{{home}}/trace {token}\"");

        home.Resolver.Resolve(new EtcdSshTarget("fe80::1%eth0", null, user));

        Assert.Equal([traced], home.Trace);
    }

    [Fact]
    public void A_file_that_a_topology_names_runs_no_command_and_neither_do_its_includes()
    {
        foreach (string command in Commands)
        {
            TestSshHome home = new(fixture.Sshd, "");
            home.Write("named", $"{command}\n Port 2222\n");
            home.Write("including", "Include {home}/named\n");
            EtcdSshTarget named = new("etcd0") { ConfigFile = home.PathOf("named") };
            EtcdSshTarget[] targets = [named, named with { ConfigFile = home.PathOf("including") }, new("a") { JumpHost = [named] }];
            foreach (EtcdSshTarget target in targets)
            {
                EtcdSshConfigException error = Assert.Throws<EtcdSshConfigException>(() => home.Resolver.Resolve(target));

                Assert.Equal((EtcdError.SshConfigCommandNotAllowed, home.PathOf("named:1")), (error.Id, error.Subject));
                Assert.Empty(home.Trace);
            }
        }
    }

    [Fact]
    public void Match_exec_runs_once_for_each_command_line()
    {
        TestSshHome home = new(fixture.Sshd, "Match exec \"{home}/trace all\"\nMatch exec \"{home}/trace %n %p\"\nMatch final");

        home.Resolver.Resolve(new EtcdSshTarget("a:1"));
        home.Resolver.Resolve(new EtcdSshTarget("b:2"));
        home.Resolver.Allowing(TimeSpan.FromMinutes(5)).Resolve(new EtcdSshTarget("a:1"));

        Assert.Equal(["[all]", "[a][1]", "[b][2]"], home.Trace);
    }

    [Fact]
    public void Match_exec_does_not_run_in_a_file_that_is_included_for_another_host()
    {
        TestSshHome home = new(fixture.Sshd, "Host other\n Include {home}/included");
        home.Write("included", "Match exec {home}/trace\n");

        home.Resolve();

        Assert.Empty(home.Trace);
    }

    [Fact]
    public void Match_exec_does_not_wait_for_its_daemon()
    {
        TestSshHome home = new(fixture.Sshd, $"Match exec \"({fixture.Sshd.Blocker}) &\"\n Port 7");

        HangGuard.Run(() => Assert.Equal(7, home.Resolve().Port));
    }

    [Fact]
    public async Task Stopping_the_cmdlet_ends_a_Match_exec_that_hangs()
    {
        TestSshHome home = new(fixture.Sshd, $"Match exec \"{{home}}/trace; {fixture.Sshd.Blocker}\"");
        using CancellationTokenSource stop = new();
        SshTargetResolver resolver = new(SshEnvironment.Current() with { HomeDirectory = home.PathOf("") }, stopping: stop.Token);
        Task resolving = Task.Run(() => resolver.Resolve(new EtcdSshTarget("etcd0")), TestContext.Current.CancellationToken);
        await HangGuard.UntilAsync(() => home.Trace.Length > 0);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(resolving.Guarded);
    }
}
