using System.Text;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Shell;

/// <summary>
/// sudo with a password. A script imitates how sudo handles its input, prompts and file descriptors. The lab's SudoTests use the real sudo.
/// </summary>
public sealed class RemoteSudoTests
{
    private const string Password = "s3cret $HOME 'it' \\n \"ä\" !x ";

    private const string Dash = "/usr/bin/dash";

    // Like sudo, this allows three attempts with the same prompt, reads one line each time, and closes the descriptors above 2. It logs the
    // lines that it reads.
    private const string Sudo = """
        log=$HOME/asked
        while :; do case $1 in -k | -S) shift ;; -n) echo 'sudo: a password is required' >&2; exit 1 ;; *) break ;; esac; done
        for try in 1 2 3; do
            printf %s "${SUDO_PROMPT-Password: }" >&2
            IFS= read -r line || { printf '\nsudo: no password was provided\n' >&2; exit 1; }
            printf '%s\n' "$line" >> "$log"
            if [ "$line" = "$(cat "$HOME/password")" ]; then exec "$@" 3<&- 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-; fi
            echo 'Sorry, try again.' >&2
        done
        echo 'sudo: 3 incorrect password attempts' >&2
        exit 1
        """;

    public static TheoryData<string, string> LoginAndScriptShells()
    {
        TheoryData<string, string> data = [];
        foreach (string login in
            (string[])["/usr/bin/dash", "/usr/bin/bash", "/usr/bin/zsh", "/usr/bin/fish", "/usr/bin/tcsh", "/usr/bin/busybox sh"])
        {
            data.Add(login, "/usr/bin/dash");
            data.Add(login, "/usr/bin/bash");
            data.Add(login, "/usr/bin/busybox");
        }

        return data;
    }

    [Integration]
    [Theory]
    [MemberData(nameof(LoginAndScriptShells))]
    public async Task The_correct_password_is_read_by_sudo_and_the_script_gets_its_input(string login, string inner)
    {
        await using LocalShellTransport transport = Host(Sudo, login, inner);

        // Each script shell is tested once with more data than a pipe holds. The login shell does not read the input.
        byte[] secret = [.. Enumerable.Range(0, login == "/usr/bin/dash" ? 100_000 : 1000).Select(i => (byte)(i * 7))];

        RemoteOutput output = await Shell(transport).RunAsync(
            new RemoteScript("copy", "echo said >&2; cat; input; input | wc -c") { AsRoot = true, Inputs = [secret, secret] },
            TestContext.Current.CancellationToken);

        Assert.Equal(0, output.ThrowIfFailed().ExitCode);
        Assert.Equal(secret, output.Output[..secret.Length].ToArray());
        Assert.Equal($"{secret.Length}", Encoding.ASCII.GetString(output.Output[secret.Length..].Span).Trim());
        Assert.Equal("said\n", output.ErrorText);
        Assert.Equal([Password], ReceivedPasswords(transport));
    }

    [Integration]
    [Theory]
    [InlineData("/usr/bin/dash", "Sorry, try again.")]
    [InlineData("/usr/bin/bash", "Sorry, try again.")]
    [InlineData("/usr/bin/busybox", "Sorry, try again.")]
    [InlineData("/usr/bin/dash", "Your mind just hasn't been the same since the electro-shock, has it?")]
    [InlineData("/usr/bin/dash", "sudo: Authentication failed, try again.")]
    public async Task A_wrong_password_is_tried_once_and_nothing_runs(string inner, string sudoMessage)
    {
        await using LocalShellTransport transport = Host(
            Sudo.Replace("Sorry, try again.", sudoMessage.Replace("'", "'\\''", StringComparison.Ordinal), StringComparison.Ordinal),
            "/usr/bin/dash",
            inner);
        await File.WriteAllTextAsync(Path.Combine(transport.Home, "password"), "another", TestContext.Current.CancellationToken);
        string trace = Path.Combine(transport.Home, "trace");

        EtcdSudoException error = await Assert.ThrowsAsync<EtcdSudoException>(() => Shell(transport).RunAsync(
            new RemoteScript("try", $"echo ran > {PosixShell.Quote(trace)}") { AsRoot = true, Inputs = [new byte[100]] },
            TestContext.Current.CancellationToken));

        Assert.Equal("SudoPasswordIncorrect", error.ErrorId);
        Assert.DoesNotContain("s3cret", error.ToString(), StringComparison.Ordinal);
        Assert.Equal([Password], ReceivedPasswords(transport));
        Assert.False(File.Exists(trace));
    }

    [Integration]
    [Fact]
    public async Task A_rejected_password_is_not_sent_again_for_the_next_script()
    {
        await using LocalShellTransport transport = Host(Sudo, "/usr/bin/dash", "/usr/bin/dash");
        await File.WriteAllTextAsync(Path.Combine(transport.Home, "password"), "another", TestContext.Current.CancellationToken);
        RemoteShell shell = Shell(transport);
        Task RunAsync() => shell.RunAsync(new RemoteScript("try", "true") { AsRoot = true }, TestContext.Current.CancellationToken);

        await Assert.ThrowsAsync<EtcdSudoException>(RunAsync);
        EtcdSudoException error = await Assert.ThrowsAsync<EtcdSudoException>(RunAsync);

        Assert.Equal("SudoPasswordIncorrect", error.ErrorId);
        Assert.Equal([Password], ReceivedPasswords(transport));
    }

    [Integration]
    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task The_script_never_sees_the_password_if_sudo_does_not_prompt(string inner)
    {
        await using LocalShellTransport transport = Host(
            "while :; do case $1 in -k | -S) shift ;; *) break ;; esac; done; exec \"$@\" 3<&- 4<&- 5<&- 6<&-", "/usr/bin/dash", inner);

        RemoteOutput output = await Shell(transport).RunAsync(
            new RemoteScript("look", """
                env; set
                input
                ! IFS= read -r rest <&3 || exit 9
                tr '\000' '\n' < /proc/$PPID/cmdline
                """)
            {
                AsRoot = true,
                Inputs = ["in"u8.ToArray()],
            },
            TestContext.Current.CancellationToken);

        Assert.Equal(0, output.ExitCode);
        Assert.DoesNotContain("s3cret", output.Text + output.ErrorText, StringComparison.Ordinal);
        Assert.DoesNotContain(
            Convert.ToBase64String(Encoding.UTF8.GetBytes(Password))[..12], output.Text + output.ErrorText, StringComparison.Ordinal);
    }

    [Integration]
    [Fact]
    public async Task The_password_is_in_no_command_line_or_environment_while_sudo_runs()
    {
        await using LocalShellTransport transport = Host(
            Sudo.Replace(
                "for try in",
                "cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ > \"$HOME/processes\" 2>/dev/null; for try in",
                StringComparison.Ordinal),
            "/usr/bin/dash",
            "/usr/bin/dash");

        await Shell(transport).RunAsync(new RemoteScript("try", "true") { AsRoot = true }, TestContext.Current.CancellationToken);

        string processes = await File.ReadAllTextAsync(Path.Combine(transport.Home, "processes"), TestContext.Current.CancellationToken);
        Assert.Contains("sudo\0-k\0-S", processes, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", processes, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToBase64String(Encoding.UTF8.GetBytes(Password))[..12], processes, StringComparison.Ordinal);
    }

    [Integration]
    [Theory]
    [InlineData("operator is not in the sudoers file.", "SudoNotAllowed")]
    [InlineData("Sorry, user operator is not allowed to execute '/usr/bin/env LC_ALL=C sh' as root on infra0.", "SudoNotAllowed")]
    [InlineData("sudo: I'm sorry operator. I'm afraid I can't do that", "SudoNotAllowed")]
    [InlineData("sudo: Account or password is expired, reset your password and try again", "SudoAccountRejected")]
    [InlineData(
        "sudo: Account expired or PAM config lacks an \"account\" section for sudo, contact your system administrator",
        "SudoAccountRejected")]
    [InlineData("sudo: account validation failure, is your account locked?", "SudoAccountRejected")]
    [InlineData("The account is locked due to 3 failed logins.\nSorry, try again.", "SudoAccountRejected")]
    [InlineData("sudo: sorry, you must have a tty to run sudo", "SudoTerminalRequired")]
    [InlineData("sudo: PAM error: System error", "SudoFailed")]
    public async Task Each_sudo_refusal_after_the_password_has_its_own_error_ID(string sudoMessage, string errorId)
    {
        await using LocalShellTransport transport = Host(
            $"printf %s \"$SUDO_PROMPT\" >&2; read -r line; cat >&2 <<'EOF'\n"
                + $"Your password will expire in 3 days.\n{sudoMessage}\nEOF\nexit 1",
            "/usr/bin/dash",
            "/usr/bin/dash");

        EtcdSudoException error = await Assert.ThrowsAsync<EtcdSudoException>(() => Shell(transport).RunAsync(
            new RemoteScript("try", "true") { AsRoot = true }, TestContext.Current.CancellationToken));

        Assert.Equal(errorId, error.ErrorId);
        Assert.DoesNotContain("EtcdHa", error.Message, StringComparison.Ordinal);
    }

    [Integration]
    [Fact]
    public async Task A_root_login_needs_neither_sudo_nor_the_password()
    {
        await using LocalShellTransport transport = Host("exit 1", "/usr/bin/dash", "/usr/bin/dash");
        transport.Install("id", "echo 0");

        RemoteOutput output = await Shell(transport).RunAsync(
            new RemoteScript("try", "input") { AsRoot = true, Inputs = ["ok"u8.ToArray()] }, TestContext.Current.CancellationToken);

        Assert.Equal("ok", output.Text);
    }

    [Integration]
    [Theory]
    [InlineData(EtcdSudoMode.NonInteractive, "SudoPasswordRequired")]
    [InlineData(EtcdSudoMode.None, "SudoDisabled")]
    public async Task The_NonInteractive_and_None_modes_never_send_the_password(EtcdSudoMode mode, string errorId)
    {
        await using LocalShellTransport transport = Host(Sudo, "/usr/bin/dash", "/usr/bin/dash");

        EtcdSudoException error = await Assert.ThrowsAsync<EtcdSudoException>(() => Shell(transport, mode).RunAsync(
            new RemoteScript("try", "true") { AsRoot = true }, TestContext.Current.CancellationToken));

        Assert.Equal(errorId, error.ErrorId);
        Assert.Empty(ReceivedPasswords(transport));
    }

    [Theory]
    [InlineData(null, "SudoPasswordMissing")]
    [InlineData("", "SudoPasswordInvalid")]
    [InlineData("a\nb", "SudoPasswordInvalid")]
    [InlineData("a\0b", "SudoPasswordInvalid")]
    [InlineData("long", "SudoPasswordInvalid")]
    public async Task A_password_that_sudo_cannot_read_is_refused_before_connecting(string? password, string errorId)
    {
        FakeSshConnector connector = new(_ => throw new InvalidOperationException());
        ResolvedSshTarget target = new("10.0.0.6", 22, "operator", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(5))
        {
            SudoMode = EtcdSudoMode.Password,
            SudoPassword = password is null ? null : Secrets.Secure(password == "long" ? new string('x', 1023) : password),
        };

        EtcdSudoException error = await Assert.ThrowsAsync<EtcdSudoException>(
            () => HostSession.OpenAsync(connector, target, null, TestContext.Current.CancellationToken));

        Assert.Equal((errorId, "operator@10.0.0.6"), (error.ErrorId, error.Subject));
        Assert.Empty(connector.Targets);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_password_is_sent_to_stop_a_script_only_if_sudo_has_accepted_it_before(bool isVerified)
    {
        bool stall = false;
        FakeSshTransport transport = new(async (command, token) =>
        {
            await Task.Delay(stall ? Timeout.Infinite : 0, token);
            return FakeSshTransport.Framed(command, 0, "", "");
        });
        RemoteShell shell = new(transport, "infra0", new RemoteSudo(EtcdSudoMode.Auto, Secrets.Secure(Password)));
        if (isVerified)
        {
            await shell.RunAsync(new RemoteScript("try", "true") { AsRoot = true }, TestContext.Current.CancellationToken);
        }

        stall = true;
        using CancellationTokenSource cancel = new(TimeSpan.FromMilliseconds(50));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => shell.RunAsync(new RemoteScript("try", "true") { AsRoot = true }, cancel.Token));

        byte[] password = Encoding.ASCII.GetBytes(Convert.ToBase64String([.. Encoding.UTF8.GetBytes(Password), (byte)'\n']) + "\n");
        Assert.Equal(isVerified, transport.Commands[^1].StandardInput.AsSpan().IndexOf(password) >= 0);
    }

    [Integration]
    [Theory]
    [InlineData(Password, "ok ok ok")]
    [InlineData("wrong", "SudoPasswordIncorrect SudoPasswordWithheld SudoPasswordWithheld")]
    public async Task A_login_password_serves_for_sudo_and_a_wrong_one_reaches_one_host_that_asks(string password, string expected)
    {
        PasswordTrial trial = new();
        await using LocalShellTransport lax = Host("""while :; do case $1 in -?) shift ;; *) exec "$@" ;; esac; done""", Dash, Dash);
        await using LocalShellTransport strict = Host(Sudo, Dash, Dash);

        Assert.Equal("ok", await RunAsync(lax, "lax0"));
        string[] results = await Task.WhenAll(Enumerable.Range(0, 3).Select(i => RunAsync(strict, $"infra{i}")));

        Assert.Equal(expected, string.Join(' ', results.Order(StringComparer.Ordinal)));
        Assert.Equal(results[0], await RunAsync(strict, "infra0"));
        Assert.Equal("ok", await RunAsync(lax, "lax1"));
        Assert.True(ReceivedPasswords(strict).Count(line => line == "wrong") <= 1);

        async Task<string> RunAsync(LocalShellTransport transport, string host)
        {
            transport.Trial = trial;
            transport.LoginPassword = Secrets.Secure(password);
            RemoteSudo sudo = new();
            sudo.UseLogin(transport);
            RemoteShell shell = new(transport, host, sudo);
            try
            {
                await shell.RunAsync(new RemoteScript("try", "true") { AsRoot = true }, TestContext.Current.CancellationToken);
                return "ok";
            }
            catch (EtcdSudoException e)
            {
                return e.ErrorId;
            }
            finally
            {
                shell.Close();
            }
        }
    }

    private static RemoteShell Shell(LocalShellTransport transport, EtcdSudoMode mode = EtcdSudoMode.Auto) =>
        new(transport, "infra0", new RemoteSudo(mode, Secrets.Secure(Password)));

    private static string[] ReceivedPasswords(LocalShellTransport transport)
    {
        string log = Path.Combine(transport.Home, "asked");
        return File.Exists(log) ? File.ReadAllLines(log) : [];
    }

    private static LocalShellTransport Host(string sudo, string login, string inner)
    {
        string[] words = login.Split(' ');
        Assert.SkipUnless(File.Exists(words[0]), words[0] + " is not installed");
        Assert.SkipUnless(File.Exists(inner), inner + " is not installed");
        LocalShellTransport transport = new(words);
        transport.Link("sh", inner);
        transport.Install("sudo", sudo);
        File.WriteAllText(Path.Combine(transport.Home, "password"), Password);
        return transport;
    }
}
