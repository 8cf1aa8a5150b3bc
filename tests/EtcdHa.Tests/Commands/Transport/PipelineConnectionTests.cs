using System.Management.Automation;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Tests.Async;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>
/// Counts the connections of a pipeline with one real sshd per member. The cmdlets only read, as the user who runs the tests.
/// </summary>
[Integration]
public sealed class PipelineConnectionTests : CommandTest, IClassFixture<PipelineConnectionTests.Fixture>
{
    private readonly IReadOnlyList<TestSshd> _hosts;
    private readonly int[] _before;

    public PipelineConnectionTests(Fixture fixture)
        : base(typeof(SelectFirstCommand))
    {
        Session.OmitsTestFailed = true;
        Assert.SkipUnless(Environment.UserName == "root", "the looks run as root on this machine");
        Assert.SkipUnless(TestSshd.Missing is null, TestSshd.Missing ?? "");
        _hosts = fixture.Hosts;
        _before = [.. Logins()];
        Run(Stage);
        Use(_hosts);
    }

    [Fact]
    public void Cmdlets_of_one_pipeline_share_one_connection_per_host_and_close_it_at_the_end()
    {
        ScriptResult result =
            Run("$topology | Test-EtcdMemberFiles | Test-EtcdMemberFiles "
                + "| Test-EtcdClusterHealth -ThroughSsh -ResponseTimeout 60 -Verbose");
        Assert.Equal(3, result.As<EtcdEndpointHealth>().Count());
        AssertLogins(1);
        AssertAllClosed();
    }

    [Fact]
    public void A_second_pipeline_opens_new_connections()
    {
        ScriptResult result = Run("$topology | Test-EtcdMemberFiles -Verbose; $topology | Test-EtcdMemberFiles -Quiet -Verbose");
        Assert.Equal(6, result.Verbose.Count(line => line.Contains("connecting to", StringComparison.Ordinal)));
        AssertLogins(2);
        AssertAllClosed();
    }

    [Fact]
    public void A_nested_pipeline_shares_the_connections_of_the_outer_pipeline()
    {
        Run(
            "$topology | Test-EtcdMemberFiles | Select-First | ForEach-Object { $topology | Test-EtcdMemberFiles; "
            + "& { $topology | Test-EtcdMemberFiles } } | Test-EtcdMemberFiles");
        AssertLogins(1);
        AssertAllClosed();
    }

    [Fact]
    public void Select_First_closes_the_connections()
    {
        Assert.Single(Run("$topology | Test-EtcdMemberFiles | Test-EtcdMemberFiles | Select-First").Output);
        AssertLogins(1);
        AssertAllClosed();
    }

    [Theory]
    [InlineData("$topology | Test-EtcdMemberFiles -ErrorAction Stop | Test-EtcdMemberFiles")]
    [InlineData(
        "$topology | Test-EtcdMemberFiles -Member infra0 -ErrorAction SilentlyContinue "
        + "| ForEach-Object { throw 'x' } | Test-EtcdMemberFiles")]
    public async Task An_error_that_ends_the_pipeline_closes_the_connections(string script)
    {
        await using TestSshd stranger = await TestSshd.StartAsync();
        File.WriteAllText(stranger.PathOf("authorized_keys"), "");
        Use([_hosts[0], _hosts[1], stranger]);
        Assert.NotNull(Session.Invoke(script).Terminating);
        AssertAllClosed(stranger);
    }

    [Fact]
    public void A_connection_that_broke_between_two_cmdlets_is_replaced()
    {
        Session.Runspace.SessionStateProxy.SetVariable("break", (Action)(() => _hosts[1].KillSessions()));
        Run("$topology | Test-EtcdMemberFiles | ForEach-Object { $_ } -End { $break.Invoke() } | Test-EtcdMemberFiles");
        Assert.Equal([1, 2, 1], Logins().Zip(_before, (now, before) => now - before));
        AssertAllClosed();
    }

    [Fact]
    public void A_host_that_failed_is_tried_again_by_the_next_cmdlet()
    {
        string keys = _hosts[1].PathOf("authorized_keys");
        Session.Runspace.SessionStateProxy.SetVariable("mend", (Action)(() => File.Move(keys + ".away", keys)));
        File.Move(keys, keys + ".away");
        ScriptResult result = Session.Invoke(
            "$topology | Test-EtcdMemberFiles | ForEach-Object { $topology } -End { $mend.Invoke() } | Test-EtcdMemberFiles -Quiet");
        Assert.Equal(
            "SshAuthenticationFailed,EtcdHa.Commands.TestEtcdMemberFilesCommand", Assert.Single(result.Errors).FullyQualifiedErrorId);
        AssertLogins(1);
        AssertAllClosed();
    }

    [Fact]
    public async Task Ctrl_C_returns_while_a_host_hangs_and_closes_the_connections()
    {
        await using TestSshd hung = await TestSshd.StartAsync(sshd => ["ForceCommand " + sshd.Blocker]);
        Use([_hosts[0], hung, _hosts[2]]);
        using PowerShell shell = Session.Create("$topology | Test-EtcdMemberFiles | Test-EtcdMemberFiles");
        IAsyncResult running = shell.BeginInvoke();
        await HangGuard.UntilAsync(() => hung.Logins > 0 && _hosts[0].Logins > _before[0]);

        HangGuard.Run(shell.Stop);

        Assert.Throws<PipelineStoppedException>(() => shell.EndInvoke(running));
        AssertAllClosed(hung);
    }

    [Fact]
    public async Task Runspaces_do_not_share_connections()
    {
        using var other = new PowerShellSession { OmitsTestFailed = true };
        other.Runspace.SessionStateProxy.Path.SetLocation(Folder.Path);
        other.Runspace.SessionStateProxy.SetVariable("topology", Session.Runspace.SessionStateProxy.GetVariable("topology"));
        ScriptResult[] results = await Task.WhenAll(new[] { Session, other }.Select(session => Task.Run(() =>
            session.Invoke("$topology | Test-EtcdMemberFiles | Test-EtcdMemberFiles -Quiet"))));
        Assert.All(results, result => result.RequireNoErrors());
        AssertLogins(2);
        AssertAllClosed();
    }

    private void Use(IReadOnlyList<TestSshd> hosts)
    {
        for (int host = 0; host < 3; host++)
        {
            string known = hosts[host].KnownHosts("%h " + hosts[host].PublicKey("host_ed25519"));
            Session.Runspace.SessionStateProxy.SetVariable("target", new EtcdSshTarget("127.0.0.1", hosts[host].Port, hosts[host].UserName)
            {
                IdentityFile = [hosts[host].PathOf("user")],
                KnownHostsFile = [known],
                HostKeyPolicy = EtcdHostKeyPolicy.Strict,
                CommandTimeout = HangGuard.Never,
            });
            Run($"$member{host} = New-EtcdMember infra{host} 10.0.0.{host + 6} -SshTarget $target");
        }

        Run("$topology = $member0, $member1, $member2 | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256");
    }

    private IEnumerable<int> Logins() => _hosts.Select(host => host.Logins);

    private void AssertLogins(int count) => Assert.Equal(Enumerable.Repeat(count, 3), Logins().Zip(_before, (now, before) => now - before));

    private void AssertAllClosed(params TestSshd[] more) =>
        Assert.True(
            Eventually(() => _hosts.Concat(more).All(host => host.Sessions == 0)), string.Join('\n', _hosts.Select(host => host.Log)));

    private static bool Eventually(Func<bool> condition) => SpinWait.SpinUntil(
        () =>
        {
            Thread.Sleep(20);
            return condition();
        },
        HangGuard.Limit);

    /// <summary>One sshd per member, shared by all tests of the class.</summary>
    public sealed class Fixture : IAsyncLifetime
    {
        public IReadOnlyList<TestSshd> Hosts { get; private set; } = [];

        public async ValueTask InitializeAsync() =>
            Hosts = TestSshd.Missing is null ? await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => TestSshd.StartAsync())) : [];

        public async ValueTask DisposeAsync()
        {
            foreach (TestSshd host in Hosts)
            {
                await host.DisposeAsync();
            }
        }
    }
}
