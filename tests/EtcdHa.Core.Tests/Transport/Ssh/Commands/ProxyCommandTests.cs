using System.Security.Cryptography;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Commands;

[Integration]
public sealed class ProxyCommandTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    // It reads no input and ignores SIGHUP, so only SIGKILL ends it.
    private const string Stubborn = "trap '' HUP; echo 'Open the link' >&2; echo $$ >{home}/pid; exec sleep 600";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Binary_data_passes_through_the_proxy_unchanged()
    {
        byte[] data = RandomNumberGenerator.GetBytes(3 << 20);
        await using ISshTransport transport = await HomeWith("exec {home}/relay").ConnectAsync();

        SshExecResult result = await transport.ExecuteAsync("cat", data, Token);

        Assert.True(result.Output.Span.SequenceEqual(data));
    }

    [Fact]
    public async Task The_proxy_ends_with_its_connection_and_its_daemon_does_not()
    {
        TestSshHome home = HomeWith($"({fixture.Sshd.Blocker}) & echo $! >{{home}}/daemon; exec {{home}}/relay");
        ISshTransport transport = await home.ConnectAsync();
        Assert.True(IsRunning(home, "pid"));

        await transport.DisposeAsync();

        await HangGuard.UntilAsync(() => !IsRunning(home, "pid"));
        Assert.True(IsRunning(home, "daemon"));
    }

    [Fact]
    public async Task The_connection_survives_the_interrupt_that_a_terminal_sends_to_the_proxy()
    {
        TestSshHome home = HomeWith("exec {home}/relay");
        await using ISshTransport transport = await home.ConnectAsync();

        TestSshd.Run("/bin/sh", "-c", home.Fill("kill -INT $(cat {home}/pid)"));

        Assert.Equal(0, (await transport.ExecuteAsync("true", default, Token)).ExitStatus);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancellation_ends_a_proxy_that_hangs(bool isScan)
    {
        TestSshHome home = HomeWith(Stubborn);
        ResolvedSshTarget target = home.Resolve() with { ConnectTimeout = HangGuard.Never };
        using CancellationTokenSource cancel = new();
        Task connecting = isScan
            ? SshHostKeyScanner.ScanAsync(target, new SshNetConnector(), cancel.Token)
            : TestSshHome.ConnectAsync(target, cancel.Token);
        await HangGuard.UntilAsync(() => IsRunning(home, "pid"));

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(connecting.Guarded);
        await HangGuard.UntilAsync(() => !IsRunning(home, "pid"));
    }

    [Fact]
    public async Task A_silent_proxy_gets_the_whole_connect_timeout_and_is_then_ended()
    {
        TestSshHome home = HomeWith(Stubborn);
        ResolvedSshTarget target = home.Resolve() with { ConnectTimeout = TimeSpan.FromSeconds(4) };
        EtcdSshException error;
        using (SilentHosts hosts = new(new SshNetConnector()))
        {
            error = await Assert.ThrowsAsync<EtcdSshException>(
                () => hosts.ForOptionalHosts(TimeSpan.FromMilliseconds(100)).ConnectAsync(target, Token));

            Assert.Same(error, await Assert.ThrowsAsync<EtcdSshException>(() => hosts.ConnectAsync(target, Token)));
        }

        Assert.Equal((EtcdError.SshConnectTimeout, true), (error.Id, error.IsProxySilent));
        Wording.Mentions(error.Message, home.PathOf(".ssh/config:2"), "Open the link");
        await HangGuard.UntilAsync(() => !IsRunning(home, "pid"));
    }

    [Fact]
    public async Task A_host_that_returns_is_found_through_the_proxy_and_not_through_its_port()
    {
        TestSshHome home = HomeWith("test -e {home}/up && exec {home}/relay; sleep 1.2; exit 1");
        ResolvedSshTarget target = home.Resolve();
        using SilentHosts hosts = new(new SshNetConnector());
        await Assert.ThrowsAsync<EtcdSshException>(() => hosts.ConnectAsync(target, Token));

        // The host's port answers the workstation, but that is not the way to the host.
        await hosts.Ports.ProbeAgainAsync(Token);
        Assert.NotNull(hosts.Ports.ErrorOf(SilentHosts.PortOf(target)));
        home.Write("up", "");
        await hosts.Ports.ProbeAgainAsync(Token);

        await HangGuard.UntilAsync(() => hosts.Ports.ErrorOf(SilentHosts.PortOf(target)) is null);
    }

    [Fact]
    public async Task The_end_of_the_error_output_reaches_the_error_although_a_daemon_keeps_it_open()
    {
        TestSshHome home = HomeWith($"({fixture.Sshd.Blocker}) >/dev/null & seq 100000 >&2; printf 'token\\033[2J\\nexpired' >&2; exit 7");

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => home.ConnectAsync().Guarded());

        Assert.Equal(EtcdError.SshProxyCommandFailed, error.Id);
        Wording.Mentions(error.Message, home.PathOf(".ssh/config:2"), "code 7", "token\uFFFD[2J; expired");
        Assert.InRange(error.Message.Length, 0, 1500);
    }

    [Fact]
    public async Task The_error_output_of_a_proxy_that_dies_later_reaches_the_error()
    {
        TestSshHome home = HomeWith("{home}/relay; echo 'session expired' >&2");
        await using ISshTransport transport = await home.ConnectAsync();

        TestSshd.Run("/bin/sh", "-c", home.Fill("kill -KILL $(cat {home}/pid)"));
        await HangGuard.UntilAsync(() => !transport.IsOpen);

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => transport.ExecuteAsync("true", default, Token));
        Wording.Mentions(error.Message, "session expired");
    }

    [Theory]
    [InlineData("exit 0", RetryingSshConnector.MaximumAttempts)]
    [InlineData("echo 'kex_exchange_identification: read: Connection reset by peer' >&2; exit 255", RetryingSshConnector.MaximumAttempts)]
    [InlineData("echo 'me@bastion: Permission denied (password).' >&2; exit 255", 1)]
    [InlineData("echo 'not authorized' >&2; exit 0", 1)]
    public async Task A_proxy_is_started_again_only_if_a_busy_sshd_has_hung_up(string script, int starts)
    {
        TestSshHome home = HomeWith("{home}/trace; " + script);

        await Assert.ThrowsAnyAsync<EtcdSshException>(home.ConnectAsync);

        Assert.Equal(starts, home.Trace.Length);
    }

    [Fact]
    public async Task Host_keys_are_scanned_through_the_proxy()
    {
        TestSshHome home = HomeWith("exec {home}/relay");

        IReadOnlyList<EtcdSshHostKey> keys =
            await SshHostKeyScanner.ScanAsync(home.Resolve() with { Port = 1 }, new SshNetConnector(), Token);

        Assert.Equal((3, EtcdSshHostKeyStatus.Known), (keys.Count, keys[0].Status));
    }

    [Fact]
    public async Task An_unknown_key_behind_the_proxy_can_be_trusted_at_the_prompt()
    {
        TestSshHome home = HomeWith("exec {home}/relay");
        ResolvedSshTarget target = home.Resolve() with { Port = 1, KnownHostsFiles = [home.PathOf("new")] };
        UnknownHostKeys connector = new(new SshNetConnector(), _ => Task.FromResult<bool?>(true), []);

        await using ISshTransport transport = await connector.ConnectAsync(target, Token);

        Assert.Equal(home.Fill("[127.0.0.1]:1 {key}\n"), await File.ReadAllTextAsync(home.PathOf("new"), Token));
    }

    [Fact]
    public async Task At_a_terminal_the_other_proxies_wait_until_the_first_has_reached_its_host()
    {
        TestSshHome home = HomeWith("{home}/trace start; until [ -e {home}/answered ]; do sleep 0.1; done; exec {home}/relay logged-in");
        ProxyTurns turns = new() { HeadStart = HangGuard.Never };
        Task<ISshTransport>[] connecting =
            [.. Enumerable.Range(0, 3).Select(i => TestSshHome.ConnectAsync(home.Resolve($"etcd{i}") with { ProxyTurns = turns }, Token))];
        await HangGuard.UntilAsync(() => home.Trace.Length > 0);

        home.Write("answered", "");
        foreach (ISshTransport transport in await Task.WhenAll(connecting).Guarded())
        {
            await transport.DisposeAsync();
        }

        Assert.Equal(["[start]", "[logged-in]"], home.Trace[..2]);
    }

    private static bool IsRunning(TestSshHome home, string pidFile)
    {
        string pid = File.Exists(home.PathOf(pidFile)) ? File.ReadAllText(home.PathOf(pidFile)).Trim() : "";
        return pid.Length > 0 && TestSshd.Run("/bin/sh", "-c", $"kill -0 {pid}").Length == 0;
    }

    private TestSshHome HomeWith(string script)
    {
        TestSshHome home = new(fixture.Sshd, "Host etcd*\n ProxyCommand /bin/sh {home}/proxy");
        home.Write("proxy", script + "\n");
        return home;
    }
}
