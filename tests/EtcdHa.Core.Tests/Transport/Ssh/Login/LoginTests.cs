using System.Net.Sockets;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

/// <summary>Logins with agents, certificates and passwords, against a real sshd and a real ssh-agent.</summary>
[Integration]
[Soak]
public sealed class LoginTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    private readonly TestLog _log = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private SshNetConnector Connector => new(null, null, _log.Log);

    /// <summary>The log entry of the latest login, without the negotiated algorithms, which depend on the version of sshd.</summary>
    private string LastLogin => _log.Text.Split('\n').Last(line => line.StartsWith("VERBOSE", StringComparison.Ordinal)).Split("; ")[0];

    [Theory]
    [InlineData("ed25519")]
    [InlineData("ecdsa", "-b", "256")]
    [InlineData("ecdsa", "-b", "521")]
    [InlineData("rsa", "-b", "2048")]
    public async Task An_agent_key_logs_in_without_its_private_key_file(string type, params string[] options)
    {
        TestSshd sshd = fixture.Sshd;
        using TestAgent agent = new();
        string key = TestKeys.Create(sshd, "agent" + Guid.NewGuid().ToString("N"), type, "", options);
        string other = TestKeys.Create(sshd, "other" + Guid.NewGuid().ToString("N"), "ed25519", "");
        sshd.Authorize(key + ".pub");
        agent.Add(null, other);
        agent.Add(null, key);
        File.Delete(key);

        await using ISshTransport any = await Connector.ConnectAsync(sshd.With() with { IdentityAgent = agent.Socket }, Token);
        ApproveLogin(sshd);
        await using ISshTransport named =
            await Connector.ConnectAsync(sshd.With(key) with { IdentityAgent = agent.Socket, IdentitiesOnly = true }, Token);
        ApproveLogin(sshd);
        await using ISshTransport publicFile =
            await Connector.ConnectAsync(sshd.With(key + ".pub") with { IdentityAgent = agent.Socket, IdentitiesOnly = true }, Token);
    }

    [Fact]
    public async Task An_encrypted_key_in_the_agent_causes_no_passphrase_prompt()
    {
        TestSshd sshd = fixture.Sshd;
        using TestAgent agent = new();
        string key = TestKeys.Create(sshd, "agent-locked", "ed25519", "correct horse");
        sshd.Authorize(key + ".pub");
        agent.Add("correct horse", key);
        TestPrompt prompt = new();

        await using ISshTransport transport =
            await new SshNetConnector(null, prompt, _log.Log).ConnectAsync(sshd.With(key) with { IdentityAgent = agent.Socket }, Token);

        Assert.Empty(prompt.Prompts);
        ApproveLogin(sshd);
    }

    [Fact]
    public async Task IdentitiesOnly_withholds_the_other_agent_keys_and_too_many_keys_are_reported()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxAuthTries 3");
        using TestAgent agent = new();
        foreach (int i in Enumerable.Range(0, 5))
        {
            agent.Add(null, TestKeys.Create(sshd, "many" + i, "ed25519", ""));
        }

        agent.Add(null, sshd.PathOf("user"));
        ResolvedSshTarget target = sshd.With(sshd.PathOf("user")) with { IdentityAgent = agent.Socket, IdentitiesOnly = true };

        await using ISshTransport transport = await Connector.ConnectAsync(target, Token);
        EtcdSshAuthenticationException error =
            await AssertRefusedAsync(target with { IdentityFiles = [], IdentitiesOnly = false }, "SshTooManyAuthenticationFailures");

        Assert.Contains(
            "Credentials tried: the agent's key many0 (ssh-ed25519 " + TestKeys.Fingerprint(sshd.PathOf("many0.pub")),
            error.Message,
            StringComparison.Ordinal);
        Assert.Contains("Credentials not tried: the agent's key many", error.Message, StringComparison.Ordinal);
        Assert.Contains("the agent's key user", error.Message, StringComparison.Ordinal);
        Assert.Contains("IdentitiesOnly", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_locked_or_missing_agent_is_an_error_unless_a_key_file_works()
    {
        TestSshd sshd = fixture.Sshd;
        using TestAgent agent = new();
        agent.Add(null, sshd.PathOf("user"));
        agent.Add("agent secret", "-x");

        // A locked agent lists no keys.
        await AssertRefusedAsync(sshd.With() with { IdentityAgent = agent.Socket }, "SshIdentityNotFound");
        EtcdSshAuthenticationException error =
            await AssertRefusedAsync(sshd.With() with { IdentityAgent = sshd.PathOf("no.sock") }, "SshAgentUnavailable");
        await using ISshTransport transport =
            await Connector.ConnectAsync(sshd.Target() with { IdentityAgent = sshd.PathOf("no.sock") }, Token);

        Assert.Contains(sshd.PathOf("no.sock"), error.Message, StringComparison.Ordinal);
        Assert.Contains("VERBOSE", _log.Text, StringComparison.Ordinal);
        Assert.Contains("skipped a credential: The ssh-agent at", _log.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_that_refuses_to_sign_is_skipped_and_the_next_key_is_used()
    {
        TestSshd sshd = fixture.Sshd;
        using TestAgent agent = new();
        string key = TestKeys.Create(sshd, "unwilling", "ed25519", "");
        sshd.Authorize(key + ".pub");
        agent.Add(null, key);

        // This agent lists the real agent's keys, but refuses to sign. Message 11 requests the keys, and message 5 is a failure.
        byte[] list = await QueryAgentAsync(agent.Socket, [0, 0, 0, 1, 11]);
        using FakeAgent unwilling = new(request => request[4] == 11 ? list : [0, 0, 0, 1, 5]);
        ResolvedSshTarget target = sshd.With(key + ".pub", sshd.PathOf("user")) with { IdentityAgent = unwilling.Socket };

        await using ISshTransport transport = await Connector.ConnectAsync(target, Token);
        EtcdSshAuthenticationException error = await AssertRefusedAsync(target with { IdentityFiles = [] }, "SshAgentUnavailable");

        Wording.Approve(error.Message, UserOf(sshd));
    }

    [Theory]
    [InlineData("ed25519")]
    [InlineData("ecdsa")]
    [InlineData("rsa", "-b", "2048")]
    public async Task A_user_certificate_logs_in_from_beside_its_key_from_CertificateFile_or_from_the_agent(
        string type, params string[] options)
    {
        await using TestSshd sshd = await StartTrustingAsync();
        using TestAgent agent = new();
        string key = TestKeys.Create(sshd, "certified", type, "", options);
        string certificate = TestKeys.Sign(sshd, sshd.PathOf("ca"), key, "-n", sshd.UserName);
        string named = sshd.PathOf("elsewhere.pub");
        File.Copy(certificate, named);

        await using ISshTransport beside = await Connector.ConnectAsync(sshd.With(key), Token);
        ApproveLogin(sshd);

        File.Delete(certificate);
        await AssertRefusedAsync(sshd.With(key), "SshAuthenticationFailed");
        await using ISshTransport byName = await Connector.ConnectAsync(sshd.With(key) with { CertificateFiles = [named] }, Token);
        Wording.Mentions(LastLogin, named);

        File.Copy(named, certificate);
        agent.Add(null, key);
        File.Delete(key);
        File.Delete(certificate);
        await using ISshTransport held = await Connector.ConnectAsync(sshd.With() with { IdentityAgent = agent.Socket }, Token);
        ApproveLogin(sshd);
        await using ISshTransport file = await Connector.ConnectAsync(
            sshd.With() with { IdentityAgent = agent.Socket, CertificateFiles = [named], IdentitiesOnly = true }, Token);
    }

    [Fact]
    public async Task An_unusable_user_certificate_is_explained_and_not_sent()
    {
        await using TestSshd sshd = await StartTrustingAsync();
        string ca = sshd.PathOf("ca");
        string expired = Certified(sshd, "expired", "-V", "20200101:20200201");
        string early = Certified(sshd, "early", "-V", "20900101:20900201");
        string hosts = Certified(sshd, "hosts", "-h");
        string damaged = Certified(sshd, "damaged");
        File.WriteAllText(damaged + "-cert.pub", File.ReadAllText(damaged + "-cert.pub").Replace("AAAA", "AAAB", StringComparison.Ordinal));
        string alone = Certified(sshd, "alone");

        EtcdSshAuthenticationException error = await AssertRefusedAsync(sshd.With(expired), "SshAuthenticationFailed");
        Wording.Mentions(error.Message, $"{expired}-cert.pub", "2020-01-01");
        Wording.Approve(error.Message, UserOf(sshd), Wording.Time);
        error = await AssertRefusedAsync(sshd.With(early), "SshAuthenticationFailed");
        Wording.Mentions(error.Message, "2090-01-0");
        Wording.Approve(error.Message, UserOf(sshd), Wording.Time);
        Wording.Approve((await AssertRefusedAsync(sshd.With(hosts), "SshAuthenticationFailed")).Message, UserOf(sshd));
        Wording.Approve((await AssertRefusedAsync(sshd.With(damaged), "SshAuthenticationFailed")).Message, UserOf(sshd));
        await AssertRefusedAsync(sshd.With() with { CertificateFiles = [alone + "-cert.pub"] }, "SshCertificateKeyNotFound");
        Assert.DoesNotContain("CERT", sshd.Log, StringComparison.Ordinal);

        string stranger = Certified(sshd, "stranger-cert", "-n", "somebody-else");
        error = await AssertRefusedAsync(sshd.With(stranger), "SshAuthenticationFailed");
        Assert.Contains("somebody-else", error.Message, StringComparison.Ordinal);
        Assert.Contains(TestKeys.Fingerprint(stranger + ".pub"), error.Message, StringComparison.Ordinal);

        string Certified(TestSshd server, string name, params string[] options)
        {
            string key = TestKeys.Create(server, name, "ed25519", "");
            TestKeys.Sign(server, ca, key, [.. options.Contains("-n") ? [] : (string[])["-n", server.UserName], .. options]);
            return key;
        }
    }

    [Theory]
    [InlineData("password", "PasswordAuthentication yes")]
    [InlineData("keyboard-interactive", "UsePAM yes", "KbdInteractiveAuthentication yes")]
    [InlineData("password", "UsePAM yes", "PasswordAuthentication yes", "KbdInteractiveAuthentication yes")]
    [InlineData("password", "PasswordAuthentication yes", "AuthenticationMethods publickey,password")]
    public async Task A_password_is_tried_once_after_the_keys_with_a_method_that_the_host_offers(string method, params string[] options)
    {
        await using TestSshd sshd = await TestSshd.StartWithPasswordAsync("pässw0rd", options);
        string stranger = sshd.CreateKey("stranger", "ed25519");
        bool needsKey = options[^1].StartsWith("AuthenticationMethods", StringComparison.Ordinal);
        ResolvedSshTarget target = needsKey ? sshd.Target() : sshd.With(stranger);

        await using ISshTransport transport = await Connector.ConnectAsync(target with { Password = TestKeys.Secret("pässw0rd") }, Token);
        ApproveLogin(sshd);
        Assert.DoesNotContain("pässw0rd", _log.Text, StringComparison.Ordinal);
        Assert.Equal(0, sshd.LogCount("Failed " + method));

        EtcdSshAuthenticationException error =
            await AssertRefusedAsync(target with { Password = TestKeys.Secret("wr0ng") }, "SshPasswordRejected");
        Assert.EndsWith(
            $"the password ({method})",
            error.Message[..error.Message.IndexOf(". The host offers", StringComparison.Ordinal)],
            StringComparison.Ordinal);
        Assert.DoesNotContain("wr0ng", error.ToString(), StringComparison.Ordinal);
        Assert.Equal(1, await FailuresAsync(sshd));

        await AssertRefusedAsync(target, needsKey ? "SshPasswordRequired" : "SshAuthenticationFailed");
        Assert.Equal(1, await FailuresAsync(sshd));
    }

    [Theory]
    [InlineData(6, "PubkeyAcceptedAlgorithms rsa-sha2-256")]
    [InlineData(3, "MaxAuthTries 3")]
    public async Task An_RSA_key_falls_back_to_SHA256_if_required_and_otherwise_uses_one_attempt(int tries, string option)
    {
        await using TestSshd sshd = await TestSshd.StartAsync(option, $"MaxAuthTries {tries}");
        string[] keys = [.. Enumerable.Range(0, 3).Select(i => TestKeys.Create(sshd, "rsa" + i, "rsa", "", "-b", "2048"))];
        sshd.Authorize(keys[2] + ".pub");

        // With three tries, the third key is reached only if each key uses one attempt. The fallback needs only the authorized key.
        await using ISshTransport transport = await Connector.ConnectAsync(sshd.With(tries == 3 ? keys : keys[2..]), Token);

        Wording.Mentions(LastLogin, keys[2]);
    }

    [Fact]
    public async Task A_host_with_only_weak_algorithms_is_refused_unless_they_are_allowed_which_causes_a_warning()
    {
        await using TestSshd sshd = await TestSshd.StartAsync(
            "KexAlgorithms diffie-hellman-group14-sha1", "Ciphers aes128-cbc", "MACs hmac-sha1", "HostKeyAlgorithms ssh-rsa",
            "PubkeyAcceptedAlgorithms ssh-rsa");
        string key = TestKeys.Create(sshd, "weak", "rsa", "", "-b", "2048");
        sshd.Authorize(key + ".pub");
        ResolvedSshTarget target = sshd.With(key) with { KnownHostsFiles = [sshd.KnownHosts("%h " + sshd.PublicKey("host_rsa"))] };

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => Connector.ConnectAsync(target, Token));
        Assert.Equal("SshNoCommonAlgorithm", error.ErrorId);
        Assert.Contains("diffie-hellman-group14-sha1", error.Message, StringComparison.Ordinal);
        Assert.Contains("curve25519-sha256", error.Message, StringComparison.Ordinal);
        Assert.Contains("AllowWeakAlgorithms", error.RecommendedAction, StringComparison.Ordinal);

        await using ISshTransport transport = await Connector.ConnectAsync(target with { AllowWeakAlgorithms = true }, Token);
        string warning = Assert.Single(_log.Text.Split('\n'), line => line.StartsWith($"WARNING {target}: ", StringComparison.Ordinal));
        Wording.Mentions(warning, "diffie-hellman-group14-sha1", "ssh-rsa", "aes128-cbc", "hmac-sha1");
    }

    [Fact]
    public async Task Negotiated_algorithms_are_logged_and_strong_ones_are_preferred_even_if_weak_ones_are_allowed()
    {
        TestSshd sshd = fixture.Sshd;

        await using ISshTransport transport = await Connector.ConnectAsync(sshd.Target() with { AllowWeakAlgorithms = true }, Token);

        Assert.Contains("host key ssh-ed25519, cipher aes256-gcm@openssh.com", _log.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("WARNING", _log.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Login_succeeds_without_credentials_if_the_host_requires_none(bool hasKey)
    {
        await using TestSshd sshd = await TestSshd.StartWithPasswordAsync("", "PasswordAuthentication yes", "PermitEmptyPasswords yes");

        await using ISshTransport transport = await Connector.ConnectAsync(hasKey ? sshd.Target() : sshd.With(), Token);

        ApproveLogin(sshd);
        Assert.Equal(0, sshd.Logins);
    }

    [Fact]
    public async Task The_offered_login_methods_are_reported_without_using_a_login_attempt()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxAuthTries 1");

        EtcdSshAuthenticationException error = await AssertRefusedAsync(sshd.With(), "SshIdentityNotFound");
        await using ISshTransport transport = await Connector.ConnectAsync(sshd.Target(), Token);

        Assert.EndsWith(": publickey.", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("Failed none", sshd.Log, StringComparison.Ordinal);
    }

    private static async Task<TestSshd> StartTrustingAsync()
    {
        TestSshd sshd = await TestSshd.StartAsync("MaxStartups 100");
        sshd.CreateKey("ca", "ed25519");
        File.AppendAllText(sshd.PathOf("authorized_keys"), "cert-authority " + sshd.PublicKey("ca") + "\n");
        return sshd;
    }

    // sshd logs asynchronously. After the first failure appears, wait briefly in case a second one follows.
    private static async Task<int> FailuresAsync(TestSshd sshd)
    {
        int Count() => sshd.LogCount("Failed password for") + sshd.LogCount("Failed keyboard-interactive");
        await HangGuard.UntilAsync(() => Count() > 0);
        await Task.Delay(500, Token);
        return Count();
    }

    private static async Task<byte[]> QueryAgentAsync(string socket, byte[] request)
    {
        using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await client.ConnectAsync(new UnixDomainSocketEndPoint(socket), Token);
        await client.SendAsync(request, Token);
        byte[] answer = new byte[1 << 16];
        int length = await client.ReceiveAsync(answer, Token);
        return answer[..length];
    }

    private async Task<EtcdSshAuthenticationException> AssertRefusedAsync(ResolvedSshTarget target, string errorId)
    {
        EtcdSshAuthenticationException error =
            await Assert.ThrowsAsync<EtcdSshAuthenticationException>(() => Connector.ConnectAsync(target, Token));
        Assert.Equal(errorId, error.ErrorId);
        return error;
    }

    private static string UserOf(TestSshd sshd) => $@"\b{Regex.Escape(sshd.UserName)}\b";

    private void ApproveLogin(TestSshd sshd) => Wording.Approve(LastLogin, UserOf(sshd), "[0-9a-f]{32}");
}
