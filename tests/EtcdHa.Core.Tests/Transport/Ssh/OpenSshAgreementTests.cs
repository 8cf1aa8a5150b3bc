using System.Diagnostics;
using System.Reflection;
using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>
/// Logs in to the host etcd0 with the real ssh and with the module. Both must run the same commands with the same arguments, and either
/// both log in or neither does. docs/ssh.md must list every exception. <see cref="TestSshHome"/> explains the placeholders.
/// </summary>
[Integration]
public sealed class OpenSshAgreementTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    // Only a proxy can reach this host, because nothing listens on its port.
    private const string Hidden = "Host etcd0\n Port 1\n";
    private const string Unknown = "Host etcd0\n UserKnownHostsFile {home}/new\n";

    private static readonly Dictionary<string, Row> Rows = new()
    {
        ["a key"] = new(""),
        ["ProxyJump"] = new("Host etcd0\n ProxyJump bastion"),
        ["ProxyCommand with ssh -W"] = new("Host etcd0\n ProxyCommand {ssh} -W %h:%p bastion"),
        ["the tokens of ProxyCommand"] = new(Hidden + " HostKeyAlias zero\n ProxyCommand {home}/relay %h %p %r %n %k 100%%"),
        ["shell syntax in ProxyCommand"] = new(Hidden + " ProxyCommand={home}/relay \"a b\" $(echo c) ${UNSET:-d} 2>/dev/null # e"),
        ["ProxyCommand none"] = new("Host etcd0\n ProxyCommand none\nHost etcd*\n ProxyCommand {home}/trace never"),
        ["ProxyCommand before ProxyJump"] = new(Hidden + " ProxyCommand {home}/relay first\n ProxyJump bastion"),
        ["ProxyJump before ProxyCommand"] = new("Host etcd0\n ProxyJump bastion\n ProxyCommand {home}/trace never"),
        ["a jump host with a ProxyCommand"] = new("Host etcd0\n ProxyJump outer\nHost outer\n Port 1\n ProxyCommand {home}/relay %n"),
        ["a second jump host with a ProxyCommand"] =
            new("Host etcd0\n ProxyJump bastion,inner\nHost inner\n HostName 127.1\n ProxyCommand {home}/trace never"),
        ["text before the banner"] = new(Hidden + " ProxyCommand sh -c 'echo Starting session; exec {home}/relay'"),
        ["a proxy that writes the host's key, as FreeIPA's does"] =
            new(Unknown + " ProxyCommand sh -c 'cp {home}/known_hosts {home}/new; exec {home}/relay'"),
        ["a proxy that fails"] = new("Host etcd0\n ProxyCommand false") { Error = EtcdError.SshProxyCommandFailed },
        ["a bastion that rejects the key"] = new("Host etcd0\n ProxyCommand {ssh} -o PubkeyAuthentication=no -W %h:%p bastion")
        {
            Error = EtcdError.SshProxyLoginFailed,
        },
        ["an unknown token in ProxyCommand"] = new("Host etcd0\n ProxyCommand {home}/relay %u") { Error = EtcdError.SshConfigInvalid },
        ["a false Match exec with a ProxyCommand"] = new("Match exec \"test %n = gateway\"\n ProxyCommand {home}/trace never"),
        ["a true Match exec with a ProxyCommand"] = new(Hidden + "Match exec \"test %n = etcd0\"\n ProxyCommand {home}/relay"),
        ["Match exec with IdentityAgent"] = new(
            "IdentityFile none\nMatch host * exec \"test -S {home}/agent\"\n IdentityAgent {home}/agent")
        {
            HasAgent = true,
        },
        ["the tokens of Match exec"] =
            new("Host etcd0\n HostName LOCALHOST\nMatch exec \"{home}/trace %n %p %r %u %i %l %L\"\nHost *\n AddressFamily inet"),
        ["a negated Match exec"] = new("Match !exec true\n Port 1\nMatch !exec \"exit 3\"\n Port {port}\nMatch all\n Port 1"),
        ["Match exec after a false criterion"] = new("Match host other exec {home}/trace\nMatch exec false exec {home}/trace"),
        ["Match exec before a false criterion"] = new("Match exec \"{home}/trace %h %k\" host other\n Port 1"),
        ["Match final with exec"] = new("Match final exec \"{home}/trace %h %p\""),
        ["a Match exec that is killed"] = new("Match exec \"kill $$\"") { Error = EtcdError.SshConfigCommandFailed },
        ["Match exec with KnownHostsCommand in the system's file"] = new(Unknown)
        {
            SystemConfig = "Match originalhost etcd0 exec true\n KnownHostsCommand {home}/keys %I %H",
        },
        ["the tokens of KnownHostsCommand"] = new(Unknown + " KnownHostsCommand {home}/keys %t %I %f %K %h %p %n 'a b' $c ; #d ${HOME}"),
        ["a KnownHostsCommand without output"] = new("KnownHostsCommand /bin/true"),
        ["a KnownHostsCommand that fails"] = new("KnownHostsCommand /bin/false") { Error = EtcdError.SshConfigCommandFailed },
        ["a KnownHostsCommand with another key"] = new(Unknown + " KnownHostsCommand /bin/echo %H {other key}")
        {
            Error = EtcdError.SshHostKeyNotFromCommand,
        },
        ["a KnownHostsCommand that revokes the key"] = new("KnownHostsCommand /bin/echo @revoked * {key}")
        {
            Error = EtcdError.SshHostKeyRevoked,
        },
        ["a KnownHostsCommand that omits the port"] = new(Unknown + " KnownHostsCommand /bin/echo %h {key}")
        {
            Error = EtcdError.SshHostKeyUnknown,
        },
        ["an unknown host key"] = new(Unknown) { Error = EtcdError.SshHostKeyUnknown },
        ["accept-new"] = new("UserKnownHostsFile {home}/new\nStrictHostKeyChecking accept-new"),
        ["a banner and one session"] = new("") { Sshd = ["Banner /etc/passwd", "MaxSessions 1"] },
        ["FIPS algorithms"] = new("") { Sshd = ["KexAlgorithms ecdh-sha2-nistp384", "Ciphers aes256-gcm@openssh.com"] },
        ["a bastion without forwarding"] = new("Host etcd0\n ProxyCommand {ssh} -W %h:%p bastion")
        {
            Sshd = ["AllowTcpForwarding no"],
            Error = EtcdError.SshProxyCommandFailed,
        },
        ["weak algorithms"] = new("Ciphers +aes128-cbc")
        {
            Sshd = ["Ciphers aes128-cbc"],
            Error = EtcdError.SshNoCommonAlgorithm,
            Difference = "only weak algorithms",
        },
        ["StrictHostKeyChecking no"] = new("UserKnownHostsFile /dev/null\nStrictHostKeyChecking no")
        {
            Error = EtcdError.SshKnownHostsDisabled,
            Difference = "`UserKnownHostsFile /dev/null`",
        },
        ["StrictHostKeyChecking no with a file"] = new(Unknown + " StrictHostKeyChecking no")
        {
            Error = EtcdError.SshHostKeyUnknown,
            Difference = "`StrictHostKeyChecking no`",
        },
        ["a missing KnownHostsCommand"] = new("KnownHostsCommand {home}/missing")
        {
            Error = EtcdError.SshConfigCommandFailed,
            Difference = "`KnownHostsCommand` whose program is missing",
        },
        ["a relative IdentityFile"] = new("IdentityFile relative\nIdentityFile {sshd}/user")
        {
            Error = EtcdError.SshConfigInvalid,
            Difference = "relative path",
        },
    };

    public static TheoryData<string> Names => [.. Rows.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task The_module_logs_in_where_ssh_does_unless_the_documentation_lists_the_difference(string name)
    {
        Row row = Rows[name];
        await using TestSshd? own = row.Sshd.Length > 0 ? await TestSshd.StartAsync(row.Sshd) : null;
        TestSshd sshd = own ?? fixture.Sshd;
        TestSshHome home = new(sshd, row.Config, row.SystemConfig);
        using Process? agent = row.HasAgent ? await StartAgentAsync(home) : null;
        try
        {
            string output = home.RunSsh("echo logged in");
            string[] commandsOfSsh = home.Trace;
            File.Delete(home.PathOf("traced"));
            File.Delete(home.PathOf("new"));

            Exception? error = await Record.ExceptionAsync(() => LogInAsync(home));

            Assert.True(row.Error is null ? error is null : (error as EtcdHaException)?.Id == row.Error, $"The module: {error}");
            Assert.True(output.StartsWith("logged in", StringComparison.Ordinal) == (error is null || row.Difference is not null), output);
            Assert.Equal(Comparable(commandsOfSsh), Comparable(home.Trace));
        }
        finally
        {
            agent?.Kill();
        }
    }

    [Fact]
    public void The_documentation_lists_every_difference()
    {
        string root = GetType().Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "RepositoryRoot").Value!;
        string[] table = [.. File.ReadLines(Path.Combine(root, "docs", "ssh.md")).Where(line => line.StartsWith('|'))];

        Assert.All(Rows.Values.Select(row => row.Difference).OfType<string>(), difference => Assert.Matches(
            @"^\| (Needs a setting|Unsupported) \|", Assert.Single(table, line => line.Contains(difference, StringComparison.Ordinal))));
    }

    // Before the handshake, OpenSSH 9.2 omits the port from %H, and later versions do not.
    private static IEnumerable<string> Comparable(string[] trace)
        => trace.Distinct().Where(line => !line.StartsWith("[ORDER]", StringComparison.Ordinal));

    private static async Task LogInAsync(TestSshHome home)
    {
        await using ISshTransport transport = await home.ConnectAsync();
        SshExecResult result = await transport.ExecuteAsync("echo logged in", default, TestContext.Current.CancellationToken);
        Assert.Equal("logged in\n", Encoding.UTF8.GetString(result.Output.Span));
    }

    private static async Task<Process> StartAgentAsync(TestSshHome home)
    {
        var agent = Process.Start("/bin/sh", ["-c", home.Fill("exec ssh-agent -D -a {home}/agent >/dev/null 2>&1")]);
        await HangGuard.UntilAsync(() => File.Exists(home.PathOf("agent")));
        TestSshd.Run("/bin/sh", "-c", home.Fill("SSH_AUTH_SOCK={home}/agent ssh-add {sshd}/user"));
        return agent;
    }

    /// <param name="Config">The user's ssh_config.</param>
    private sealed record Row(string Config)
    {
        public string SystemConfig { get; init; } = "";

        /// <summary>Lines of sshd_config.</summary>
        public string[] Sshd { get; init; } = [];

        /// <summary>Whether an agent at {home}/agent has the user's key.</summary>
        public bool HasAgent { get; init; }

        /// <summary>Null if the module logs in.</summary>
        public EtcdError? Error { get; init; }

        /// <summary>If only ssh logs in: the words with which the table in docs/ssh.md lists this case.</summary>
        public string? Difference { get; init; }
    }
}
