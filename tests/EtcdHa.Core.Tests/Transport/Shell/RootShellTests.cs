using System.Text;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Tests.Transport.Shell;

/// <summary>Scripts that share one root shell, through a real sshd. A script's <c>$PPID</c> is that shell.</summary>
[Integration]
public sealed class RootShellTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Scripts_share_a_shell_but_no_variables_directory_or_umask() => WithShellAsync(async shell =>
    {
        HashSet<string> shells = [];
        for (int i = 0; i < 10; i++)
        {
            RemoteOutput output = await shell.RunAsync(
                Root($"echo $PPID; printf %s \"${{left-}}$PWD $(umask) {i}\" >&2; export left=over; cd /tmp; umask 0; exit {i}"), Token);

            Assert.Equal((i, $"/ 0077 {i}"), (output.ExitCode, Encoding.UTF8.GetString(output.ErrorOutput.Span)));
            shells.Add(output.Text);
        }

        // On a busy machine, a shell may reach its idle timeout.
        Assert.InRange(shells.Count, 1, 5);
    });

    [Fact]
    public Task Unread_inputs_are_neither_executed_nor_passed_to_the_next_script() => WithShellAsync(async shell =>
    {
        ReadOnlyMemory<byte>[] inputs = ["one"u8.ToArray(), "exit 7"u8.ToArray(), "exit 7"u8.ToArray(), default, new byte[100_000]];

        Assert.Equal("one", (await shell.RunAsync(Root("input") with { Inputs = inputs }, Token)).Text);
        Assert.Equal("two", (await shell.RunAsync(Root("input") with { Inputs = ["two"u8.ToArray()] }, Token)).Text);
    });

    [Fact]
    public Task An_idle_shell_exits_and_the_next_script_starts_a_new_one() => WithShellAsync(async shell =>
    {
        await RequireGoneAsync(await RunAsync(shell, "echo $PPID"));

        Assert.Equal("next", await RunAsync(shell, "echo next"));
    });

    [Fact]
    public Task A_script_whose_shell_is_killed_is_an_error_and_is_not_run_again() => WithShellAsync(async shell =>
    {
        string file = await RunAsync(shell, "mktemp");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => RunAsync(shell, $"echo ran >> {file}; kill -KILL 0"));

        Assert.Equal(("RemoteScriptKilled", "ran"), (error.ErrorId, await RunAsync(shell, $"cat {file}; rm {file}")));
    });

    [Fact]
    public Task Cancelling_a_later_script_stops_its_processes_on_the_host() => WithShellAsync(async shell =>
    {
        string file = await RunAsync(shell, "mktemp");
        using CancellationTokenSource stop = new();
        Task running = shell.RunAsync(Root($"sleep 600 & echo $! > {file}; wait"), stop.Token);
        string sleeper = await RunAsync(shell, $"until [ -s {file} ]; do sleep 0.05; done; cat {file}; rm {file}");

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await RequireGoneAsync(sleeper);
    });

    [Fact]
    public Task A_busy_shell_does_not_monopolize_the_only_SSH_session() => WithShellAsync(
        async shell =>
        {
            await RunAsync(shell, ":");
            Task<RemoteOutput> other = shell.RunAsync(new("ask", "printf other"), Token);
            while (!other.IsCompleted)
            {
                await RunAsync(shell, ":");
                await Task.Delay(200, Token);
            }

            Assert.Equal("other", (await other).Text);
        },
        "MaxSessions 1");

    [Theory]
    [InlineData("2>/dev/null")]
    [InlineData("2>&1")]
    [InlineData("| tac | tac")]
    public Task Scripts_work_on_a_host_that_drops_merges_or_buffers_an_output_stream(string wrapper) => WithShellAsync(
        async shell =>
        {
            for (int i = 0; i < 3; i++)
            {
                Assert.Contains("said", await RunAsync(shell, "echo said"), StringComparison.Ordinal);
            }
        },
        $"ForceCommand sh -c \"$SSH_ORIGINAL_COMMAND\" {wrapper}");

    [Fact]
    public async Task A_shell_accepts_no_further_script_after_five_seconds()
    {
        await using LocalShellTransport host = new();
        byte[] lines =
        [
            .. RemoteShellProtocol.EncodeTurn(Root("sleep 5"), "first", isFirst: true),
            .. RemoteShellProtocol.EncodeTurn(Root(":"), "late", isFirst: false),
        ];

        SshExecResult result = await host.ExecuteAsync(RemoteShellProtocol.Command(new(), "first"), lines, Token);

        Assert.EndsWith("first next\n", Encoding.UTF8.GetString(result.Output.Span), StringComparison.Ordinal);
    }

    [Fact]
    public Task A_shell_is_not_kept_open_if_sudo_uses_a_password() => WithShellAsync(
        async shell => Assert.Equal("", await RunAsync(shell, "timeout 20 cat <&3")),
        sudo: new(EtcdSudoMode.Auto, new System.Net.NetworkCredential("", "secret").SecurePassword));

    [Fact]
    public async Task A_turn_ends_when_both_streams_have_sent_the_end_marker_even_in_pieces()
    {
        SshDialogue dialogue = new();
        Task answered = dialogue.Send(default, "over"u8.ToArray())!;
        dialogue.Receive("over, and noise"u8, isError: false);
        dialogue.Receive("late ov"u8, isError: true);
        Assert.NotSame(answered, await Task.WhenAny(answered, Task.Delay(50, Token)));

        dialogue.Receive("er"u8, isError: true);

        await answered.Guarded();
    }

    private static RemoteScript Root(string text) => new("try", text) { AsRoot = true };

    private static async Task<string> RunAsync(RemoteShell shell, string text) => (await shell.RunAsync(Root(text), Token)).Text.Trim();

    // Check cwd, because a zombie process still has its /proc folder.
    private static Task RequireGoneAsync(string pid) => HangGuard.UntilAsync(() => !Directory.Exists($"/proc/{pid}/cwd"));

    private static async Task WithShellAsync(Func<RemoteShell, Task> test, string config = "MaxSessions 10", RemoteSudo? sudo = null)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        await using TestSshd sshd = await TestSshd.StartAsync(config);
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);
        await test(new RemoteShell(transport, "host", sudo));
    }
}
