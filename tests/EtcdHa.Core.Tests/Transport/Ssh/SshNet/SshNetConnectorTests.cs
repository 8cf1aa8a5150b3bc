using System.Text;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>Connecting and logging in, against a real sshd.</summary>
[Integration]
public sealed class SshNetConnectorTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    private readonly SshNetConnector _connector = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("ed25519")]
    [InlineData("ecdsa")]
    [InlineData("rsa")]
    public async Task A_key_of_each_type_logs_in(string type)
    {
        TestSshd sshd = fixture.Sshd;
        string key = sshd.CreateKey("login-" + type, type);
        File.AppendAllText(sshd.PathOf("authorized_keys"), File.ReadAllText(key + ".pub"));

        await using ISshTransport transport = await _connector.ConnectAsync(sshd.Target() with { IdentityFiles = [key] }, Token);

        Assert.Equal(sshd.UserName, await Output(transport, "id -un"));
    }

    [Fact]
    public async Task An_unauthorized_key_is_refused_with_the_keys_tried_and_the_methods_offered()
    {
        TestSshd sshd = fixture.Sshd;
        string stranger = sshd.CreateKey("stranger", "rsa");
        string locked = sshd.CreateKey("locked", "ed25519", "correct horse");

        EtcdSshAuthenticationException error = await Refused<EtcdSshAuthenticationException>(
            sshd.Target() with { IdentityFiles = [stranger, locked] }, "SshAuthenticationFailed");

        Assert.Contains(stranger, error.Message, StringComparison.Ordinal);
        Wording.Mentions(error.Message, ": publickey.");
        Assert.Contains("passphrase", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("correct horse", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Several_keys_are_tried_in_order_until_one_is_accepted()
    {
        TestSshd sshd = fixture.Sshd;
        string first = sshd.CreateKey("several", "rsa");
        string second = sshd.CreateKey("several-2", "ecdsa");

        await using ISshTransport transport =
            await _connector.ConnectAsync(sshd.Target() with { IdentityFiles = [first, second, sshd.PathOf("user")] }, Token);

        Assert.Equal("ok", await Output(transport, "echo ok"));
    }

    [Fact]
    public async Task An_unknown_host_key_is_refused_with_its_fingerprint()
    {
        TestSshd sshd = fixture.Sshd;
        string fingerprint = TestSshd.Run("/usr/bin/ssh-keygen", "-lf", sshd.PathOf("host_ed25519.pub")).Split(' ')[1];

        EtcdSshHostKeyException error = await Refused<EtcdSshHostKeyException>(
            sshd.Target() with { KnownHostsFiles = [sshd.PathOf("no-such-file")] }, "SshHostKeyUnknown");

        Assert.Contains($"ssh-ed25519, fingerprint {fingerprint}", error.Message, StringComparison.Ordinal);
        Assert.StartsWith("[127.0.0.1]:", error.KnownHostsLine, StringComparison.Ordinal);
        Assert.False(File.Exists(sshd.PathOf("no-such-file")));

        error = await Refused<EtcdSshHostKeyException>(
            sshd.Target() with { KnownHostsFiles = [sshd.PathOf("no-such-file")], HostKeyAlias = "etcd-a" }, "SshHostKeyUnknown");
        Assert.StartsWith("etcd-a ssh-ed25519 ", error.KnownHostsLine, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_changed_host_key_is_refused_with_both_fingerprints_even_under_AcceptNew()
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.KnownHosts("# comment", "%h " + sshd.PublicKey("user"));
        string before = File.ReadAllText(known);

        foreach (EtcdHostKeyPolicy policy in (EtcdHostKeyPolicy[])[EtcdHostKeyPolicy.Strict, EtcdHostKeyPolicy.AcceptNew])
        {
            EtcdSshHostKeyException error = await Refused<EtcdSshHostKeyException>(
                sshd.Target() with { KnownHostsFiles = [known], HostKeyPolicy = policy }, "SshHostKeyChanged");

            Assert.Contains(known + ":2", error.Message, StringComparison.Ordinal);
            Assert.Contains(
                TestSshd.Run("/usr/bin/ssh-keygen", "-lf", sshd.PathOf("user.pub")).Split(' ')[1], error.Message, StringComparison.Ordinal);
            Assert.Contains(
                TestSshd.Run("/usr/bin/ssh-keygen", "-lf", sshd.PathOf("host_ed25519.pub")).Split(' ')[1],
                error.Message,
                StringComparison.Ordinal);
            Assert.Contains(
                new CommandLine($"ssh-keygen -f '{known}' -R '[127.0.0.1]:{sshd.Port}'"), error.Advice.Lines.Select(l => l.Command));
        }

        Assert.Equal(before, File.ReadAllText(known));
    }

    [Fact]
    public async Task A_revoked_host_key_is_refused_even_if_it_is_also_listed_as_trusted()
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.KnownHosts("%h " + sshd.PublicKey("host_ed25519"), "@revoked * " + sshd.PublicKey("host_ed25519"));

        EtcdSshHostKeyException error =
            await Refused<EtcdSshHostKeyException>(sshd.Target() with { KnownHostsFiles = [known] }, "SshHostKeyRevoked");

        Assert.Contains(known + ":2", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("host_ed25519")]
    [InlineData("host_ecdsa")]
    [InlineData("host_rsa")]
    public async Task The_known_host_key_type_is_negotiated(string key)
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.KnownHosts("%h " + sshd.PublicKey(key));

        await using ISshTransport transport = await _connector.ConnectAsync(sshd.Target() with { KnownHostsFiles = [known] }, Token);

        Assert.Equal("ok", await Output(transport, "echo ok"));
    }

    [Fact]
    public async Task A_hashed_name_is_found()
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.KnownHosts("%h " + sshd.PublicKey("host_ed25519"));
        TestSshd.Run("/usr/bin/ssh-keygen", "-q", "-H", "-f", known);
        Assert.StartsWith("|1|", File.ReadAllText(known), StringComparison.Ordinal);

        await using ISshTransport transport = await _connector.ConnectAsync(sshd.Target() with { KnownHostsFiles = [known] }, Token);
    }

    [Fact]
    public async Task AcceptNew_records_the_key_once_for_concurrent_connections_and_Strict_then_accepts_it()
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.PathOf("new/ssh/known_hosts");
        ResolvedSshTarget target = sshd.Target() with { KnownHostsFiles = [known], HostKeyPolicy = EtcdHostKeyPolicy.AcceptNew };

        ISshTransport[] transports = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _connector.ConnectAsync(target, Token)));
        foreach (ISshTransport transport in transports)
        {
            await transport.DisposeAsync();
        }

        Assert.Equal($"[127.0.0.1]:{sshd.Port} {sshd.PublicKey("host_ed25519")}\n", File.ReadAllText(known));
        Assert.SkipWhen(OperatingSystem.IsWindows(), "modes are Unix");
        Assert.Equal(
            "600 700", TestSshd.Run("/usr/bin/stat", "-c", "%a", known, Path.GetDirectoryName(known)!).ReplaceLineEndings(" ").Trim());
        await using ISshTransport again = await _connector.ConnectAsync(target with { HostKeyPolicy = EtcdHostKeyPolicy.Strict }, Token);
    }

    [Fact]
    public async Task AcceptNew_with_HashKnownHosts_adds_one_hashed_line_for_concurrent_connections()
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.PathOf("hashed-new");
        ResolvedSshTarget target =
            sshd.Target() with { KnownHostsFiles = [known], HostKeyPolicy = EtcdHostKeyPolicy.AcceptNew, HashKnownHosts = true };

        ISshTransport[] transports = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => _connector.ConnectAsync(target, Token)));
        await Task.WhenAll(transports.Select(transport => transport.DisposeAsync().AsTask()));

        string line = Assert.Single(File.ReadAllLines(known));
        Assert.StartsWith("|1|", line, StringComparison.Ordinal);
        Assert.EndsWith("= " + sshd.PublicKey("host_ed25519"), line, StringComparison.Ordinal);
        Assert.Equal("Trusted", sshd.Judge(known));
    }

    [Fact]
    public async Task A_locked_known_hosts_file_is_waited_for()
    {
        string known = fixture.Sshd.PathOf("held");
        ResolvedSshTarget target = fixture.Sshd.Target() with { KnownHostsFiles = [known], HostKeyPolicy = EtcdHostKeyPolicy.AcceptNew };
        FileStream held = new(known, FileMode.Create, FileAccess.Write, FileShare.None);
        Task freed = Blocking.Run(() =>
        {
            Thread.Sleep(300);
            held.Dispose();
        });

        await using ISshTransport transport = await _connector.ConnectAsync(target, Token);

        await freed;
        Assert.Equal("Trusted", fixture.Sshd.Judge(known));
    }

    [Fact]
    public async Task AcceptNew_does_not_record_a_name_that_contains_a_wildcard()
    {
        TestSshd sshd = fixture.Sshd;
        string known = sshd.PathOf("unrecordable");

        await Refused<EtcdSshHostKeyException>(
            sshd.Target() with { KnownHostsFiles = [known], HostKeyPolicy = EtcdHostKeyPolicy.AcceptNew, HostKeyAlias = "etcd-*" },
            "SshHostKeyUnknown");

        Assert.False(File.Exists(known));
    }

    [Fact]
    public async Task A_key_in_RevokedHostKeys_is_refused_under_every_policy()
    {
        TestSshd sshd = fixture.Sshd;
        string list = sshd.KnownHosts("# stolen", sshd.PublicKey("user"), sshd.PublicKey("host_ed25519"));
        string fingerprint =
            SshHostKey.FromText(sshd.PublicKey("host_ed25519").Split(' ')[0], sshd.PublicKey("host_ed25519").Split(' ')[1])!.Fingerprint;
        ResolvedSshTarget target = sshd.Target() with { RevokedHostKeysFiles = [list] };

        foreach (ResolvedSshTarget one in (ResolvedSshTarget[])
            [
                target,
                target with { KnownHostsFiles = [sshd.PathOf("none")], HostKeyPolicy = EtcdHostKeyPolicy.AcceptNew },
                target with { HostKeyPolicy = EtcdHostKeyPolicy.Pinned, HostKeyFingerprint = fingerprint },
            ])
        {
            EtcdSshHostKeyException error = await Refused<EtcdSshHostKeyException>(one, "SshHostKeyRevoked");

            Assert.Contains(list + ":3", error.Message, StringComparison.Ordinal);
            Assert.Contains(fingerprint, error.Message, StringComparison.Ordinal);
        }

        Assert.Equal("Revoked", sshd.Judge(sshd.KnownHosts("%h " + sshd.PublicKey("host_ed25519")), "-o", "RevokedHostKeys=" + list));
        await Refused<EtcdSshHostKeyException>(target with { RevokedHostKeysFiles = [sshd.PathOf("no-list")] }, "SshRevokedKeysInvalid");
    }

    [Fact]
    public async Task A_key_that_cannot_be_recorded_is_not_accepted()
    {
        TestSshd sshd = fixture.Sshd;
        string folder = sshd.PathOf("a-folder");
        Directory.CreateDirectory(folder);

        await Refused<EtcdSshHostKeyException>(
            sshd.Target() with { KnownHostsFiles = [sshd.PathOf("user") + "/known_hosts"], HostKeyPolicy = EtcdHostKeyPolicy.AcceptNew },
            "SshKnownHostsUnwritable");
        await Refused<EtcdSshHostKeyException>(sshd.Target() with { KnownHostsFiles = [folder] }, "SshKnownHostsUnreadable");
    }

    [Fact]
    public async Task Only_the_pinned_key_is_accepted()
    {
        TestSshd sshd = fixture.Sshd;
        string valid = TestSshd.Run("/usr/bin/ssh-keygen", "-lf", sshd.PathOf("host_ed25519.pub")).Split(' ')[1];
        string wrong = TestSshd.Run("/usr/bin/ssh-keygen", "-lf", sshd.PathOf("user.pub")).Split(' ')[1];
        ResolvedSshTarget target = sshd.Target() with { KnownHostsFiles = [], HostKeyPolicy = EtcdHostKeyPolicy.Pinned };

        await using ISshTransport transport = await _connector.ConnectAsync(target with { HostKeyFingerprint = valid }, Token);
        EtcdSshHostKeyException error =
            await Refused<EtcdSshHostKeyException>(target with { HostKeyFingerprint = wrong }, "SshHostKeyPinMismatch");

        Assert.Contains(valid, error.Message, StringComparison.Ordinal);
        Assert.Contains(wrong, error.Message, StringComparison.Ordinal);
        await Refused<EtcdSshHostKeyException>(target with { HostKeyFingerprint = null }, "SshHostKeyPinMismatch");
    }

    [Theory]
    [InlineData("KexAlgorithms diffie-hellman-group14-sha1,diffie-hellman-group1-sha1")]
    [InlineData("Ciphers aes256-cbc,3des-cbc")]
    [InlineData("Ciphers aes256-ctr", "MACs hmac-sha1")]
    [InlineData("HostKeyAlgorithms ssh-rsa")]
    public async Task A_host_with_weak_algorithms_only_is_refused(params string[] options)
    {
        await using TestSshd sshd = await TestSshd.StartAsync(options);

        EtcdSshException error = await Refused<EtcdSshException>(
            sshd.Target() with { KnownHostsFiles = [sshd.KnownHosts("%h " + sshd.PublicKey("host_rsa"))] }, "SshNoCommonAlgorithm");

        Assert.Contains("127.0.0.1:", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("KexAlgorithms curve25519-sha256", "Ciphers aes256-ctr", "MACs hmac-sha2-512-etm@openssh.com")]
    [InlineData("KexAlgorithms sntrup761x25519-sha512@openssh.com", "Ciphers chacha20-poly1305@openssh.com")]
    [InlineData("KexAlgorithms diffie-hellman-group16-sha512", "Ciphers aes128-gcm@openssh.com")]
    [InlineData("KexAlgorithms ecdh-sha2-nistp256", "Ciphers aes128-ctr", "MACs hmac-sha2-256")]
    public async Task A_host_with_any_modern_set_of_algorithms_is_reached(params string[] options)
    {
        await using TestSshd sshd = await TestSshd.StartAsync(options);

        await using ISshTransport transport = await _connector.ConnectAsync(sshd.Target(), Token);

        Assert.Equal("ok", await Output(transport, "echo ok"));
    }

    [Fact]
    public async Task A_command_keeps_running_during_rekeying()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("RekeyLimit 256K");
        await using ISshTransport transport = await _connector.ConnectAsync(sshd.Target(), Token);

        SshExecResult result = await transport.ExecuteAsync("cat", new byte[1 << 20], Token);

        Assert.Equal((0, 1 << 20), (result.ExitStatus, result.Output.Length));
    }

    [Fact]
    public async Task A_closed_port_and_an_unknown_host_name_are_reported_as_unreachable()
    {
        TestSshd sshd = fixture.Sshd;

        EtcdSshException closed = await Refused<EtcdSshException>(sshd.Target() with { Port = 1 }, "SshHostUnreachable");
        EtcdSshException unknown =
            await Refused<EtcdSshException>(sshd.Target() with { HostName = "no-such-host.invalid" }, "SshHostUnreachable");

        Assert.Contains("127.0.0.1:1 ", closed.Message, StringComparison.Ordinal);
        Assert.Contains("no-such-host.invalid:", unknown.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("SSH-2.0-OpenSSH_9.2\r\n")]
    [InlineData("SSH-2.0-Open")]
    public async Task A_stalled_peer_times_out_and_can_be_cancelled(string banner)
    {
        TestSshd sshd = fixture.Sshd;
        using StallingPeer peer = new(banner);
        ResolvedSshTarget target = sshd.Target() with { Port = peer.Port };

        await Refused<EtcdSshException>(target with { ConnectTimeout = TimeSpan.FromSeconds(1) }, "SshConnectTimeout").Guarded();

        using CancellationTokenSource cancel = new(TimeSpan.FromMilliseconds(200));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _connector.ConnectAsync(target with { ConnectTimeout = HangGuard.Never }, cancel.Token).Guarded());
    }

    [Fact]
    public async Task A_peer_that_is_not_an_SSH_server_is_reported_as_a_closed_connection()
    {
        TestSshd sshd = fixture.Sshd;
        using StallingPeer peer = new("HTTP/1.1 400 Bad Request\r\n\r\n", close: true);

        await Refused<EtcdSshException>(sshd.Target() with { Port = peer.Port }, "SshConnectionClosed");
    }

    private static async Task<string> Output(ISshTransport transport, string command) =>
        Encoding.UTF8.GetString((await transport.ExecuteAsync(command, ReadOnlyMemory<byte>.Empty, Token)).Output.Span).TrimEnd('\n');

    private async Task<T> Refused<T>(ResolvedSshTarget target, string errorId)
        where T : EtcdSshException
    {
        T error = await Assert.ThrowsAsync<T>(() => _connector.ConnectAsync(target, Token));
        Assert.Equal(errorId, error.ErrorId);
        return error;
    }
}
