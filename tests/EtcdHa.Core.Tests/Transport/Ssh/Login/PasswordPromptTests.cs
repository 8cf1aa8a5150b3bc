using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

/// <summary>Typed and given passwords, keyboard-interactive, and the advice after a refusal, against a real sshd.</summary>
[Integration]
[Soak]
public sealed class PasswordPromptTests
{
    private const string Password = "pässw0rd";
    private const string OnlyPassword = "AuthenticationMethods password";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(OnlyPassword)]
    [InlineData("AuthenticationMethods keyboard-interactive")]
    [InlineData("AuthenticationMethods any")]
    public async Task One_prompt_serves_all_hosts_and_later_connections(string methods)
    {
        await using TestSshd sshd = await StartAsync(methods);
        TestPrompt prompt = new(Password);
        SshNetConnector connector = new(null, prompt);

        Assert.Equal(["ok", "ok", "ok"], await LogInAsync(connector, Hosts(sshd)));
        await using ISshTransport later = await new SshNetConnector { Passwords = connector.Passwords }.ConnectAsync(Hosts(sshd)[0], Token);

        Assert.Single(prompt.Prompts);
        Assert.NotNull(later.LoginPassword);
        Assert.Equal(0, Failures(sshd));
    }

    [Fact]
    public async Task A_typo_is_sent_once_and_can_be_corrected()
    {
        await using TestSshd sshd = await StartAsync();

        Assert.Equal(["ok", "ok", "ok"], await LogInAsync(new SshNetConnector(null, new TestPrompt("typo", Password)), Hosts(sshd)));

        await RequireFailuresAsync(sshd, 1);
    }

    [Fact]
    public async Task After_two_typos_no_host_prompts_again()
    {
        await using TestSshd sshd = await StartAsync();
        SshNetConnector connector = new(null, new TestPrompt("typo", "typo2", Password));
        string[] errors = ["SshPasswordRejected", "SshPasswordWithheld", "SshPasswordWithheld"];
        ResolvedSshTarget[] hosts = Hosts(sshd);

        Assert.Equal(errors, await LogInAsync(connector, hosts));
        Assert.Equal(errors, await LogInAsync(connector, hosts));

        await RequireFailuresAsync(sshd, 2);
    }

    [Theory]
    [InlineData("AuthenticationMethods any")]
    [InlineData("AuthenticationMethods keyboard-interactive")]
    public async Task A_wrong_given_password_reaches_only_one_host(string methods)
    {
        await using TestSshd sshd = await StartAsync(methods);
        TestPrompt prompt = new(Password);
        ResolvedSshTarget[] hosts = [.. Hosts(sshd).Select(host => host with { Password = TestKeys.Secret("wrong") })];

        string[] results = await LogInAsync(new SshNetConnector(null, prompt), hosts);

        Assert.Equal(["SshPasswordRejected", "SshPasswordWithheld", "SshPasswordWithheld"], results);
        Assert.Empty(prompt.Prompts);
        await RequireFailuresAsync(sshd, 1);
    }

    [Fact]
    public async Task An_empty_answer_is_not_sent_and_ends_the_prompts()
    {
        await using TestSshd sshd = await StartAsync(OnlyPassword);
        TestPrompt prompt = new("", Password);

        string[] results = await LogInAsync(new SshNetConnector(null, prompt), Hosts(sshd));

        Assert.All(results, result => Assert.Equal("SshPasswordRequired", result));
        Assert.Single(prompt.Prompts);
        Assert.Equal(0, Failures(sshd));
    }

    [Fact]
    public async Task Nothing_is_prompted_for_if_a_key_works_the_host_is_unknown_or_ssh_config_forbids_it()
    {
        await using TestSshd sshd = await StartAsync();
        TestPrompt prompt = new(Password);
        ResolvedSshTarget[] hosts =
        [
            sshd.Target(),
            sshd.With() with { KnownHostsFiles = [sshd.KnownHosts()] },
            sshd.With() with { Methods = TestConfig.Resolve("BatchMode yes").Methods },
            sshd.With() with { Methods = new(false, false, false) },
        ];

        string[] results = await LogInAsync(new SshNetConnector(null, prompt), hosts);

        Assert.Equal(["SshHostKeyUnknown", "SshIdentityNotFound", "SshLoginMethodDisabled", "ok"], results);
        Assert.Empty(prompt.Prompts);
    }

    [Fact]
    public async Task A_jump_host_and_a_host_with_another_password_get_their_own_prompts()
    {
        await using TestSshd bastion = await TestSshd.StartWithPasswordAsync("bastion's", "PasswordAuthentication yes");
        await using TestSshd other = await TestSshd.StartWithPasswordAsync("other's", "PasswordAuthentication yes");
        await using TestSshd sshd = await StartAsync();
        TestPrompt prompt = new("bastion's", Password, "other's");
        SshNetConnector connector = new(null, prompt);
        ResolvedSshTarget[] jump = [bastion.With() with { IsJumpHost = true }];

        Assert.Equal(["ok"], await LogInAsync(connector, sshd.With() with { JumpHosts = jump }));
        Assert.Equal(["ok"], await LogInAsync(connector, other.With()));
        Assert.Equal(["ok", "ok"], await LogInAsync(connector, other.With(), sshd.With() with { JumpHosts = jump }));

        Assert.Equal(3, prompt.Prompts.Count);
        Assert.Equal(0, Failures(bastion) + Failures(sshd));
        await RequireFailuresAsync(other, 1);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public async Task A_discovered_host_gets_a_typed_password_only_if_the_operator_has_agreed(bool isTypedFirst, bool agrees)
    {
        await using TestSshd sshd = await StartAsync(OnlyPassword);
        TestPrompt prompt = new(Password);
        SshNetConnector connector = new(null, prompt);
        ResolvedSshTarget[] hosts = Hosts(sshd);
        DiscoveredHosts import = new(new(connector, [hosts[0].Name]), connector.Passwords, _ => false, _ => Task.FromResult(agrees));
        if (isTypedFirst)
        {
            await LogInAsync(connector, hosts[0]);
        }

        await import.AdmitAsync([new EtcdMember("found", hosts[1].Name)]);

        // These are the logins of the next cmdlet in the pipeline, which lists both hosts.
        Assert.Equal(["ok"], await LogInAsync(connector, hosts[0]));
        Assert.Equal([agrees ? "ok" : "SshPasswordRequired"], await LogInAsync(connector, hosts[1]));
    }

    [Fact]
    public async Task A_key_followed_by_keyboard_interactive_without_a_question_logs_in()
    {
        await using TestSshd sshd = await TestSshd.StartWithPamAsync(
            Password, _ => ["pam_permit.so"], "AuthenticationMethods publickey,keyboard-interactive");

        Assert.Equal(["ok"], await LogInAsync(new SshNetConnector(), sshd.Target()));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_one_time_code_is_refused_and_never_answered_with_the_password(bool asksForPasswordFirst, int prompts)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/google-authenticator"), "libpam-google-authenticator is not installed");
        await using TestSshd sshd = await TestSshd.StartWithPamAsync(Password, server =>
        {
            File.WriteAllText(server.PathOf("otp"), "AAAAAAAAAAAAAAAAAAAAAAAAAA\n\" TOTP_AUTH\n");
            string code = $"pam_google_authenticator.so secret={server.PathOf("otp")} allowed_perm=0666";
            return asksForPasswordFirst ? ["pam_unix.so", code] : [code];
        });
        TestPrompt prompt = new(Password, Password);

        string[] typed = await LogInAsync(new SshNetConnector(null, prompt), Hosts(sshd));
        EtcdSshException given = await RefusalAsync(sshd.With() with { Password = TestKeys.Secret(Password) });

        Assert.Contains("SshPromptUnsupported", typed);
        Assert.Equal(prompts, prompt.Prompts.Count);
        Assert.Equal(EtcdError.SshPromptUnsupported, given.Id);
        Wording.Mentions(given.Message, "Verification code");
        Assert.Equal(0, Failures(sshd));
    }

    [Theory]
    [InlineData("SshPasswordRequired", "-Credential", OnlyPassword)]
    [InlineData("SshPasswordRequired", "-Credential", "AuthenticationMethods publickey,password")]
    [InlineData("SshLoginIncomplete", "second key", "AuthenticationMethods publickey,publickey")]
    [InlineData("SshLoginMethodUnsupported", "Kerberos", "GSSAPIAuthentication yes", "AuthenticationMethods gssapi-with-mic")]
    public async Task The_advice_is_not_about_keys_if_no_key_is_at_fault(string id, string advice, params string[] options)
    {
        await using TestSshd sshd = await StartAsync(options);

        EtcdSshException error = await RefusalAsync(sshd.Target());

        Assert.Equal(id, error.ErrorId);
        Wording.Mentions(error.RecommendedAction, advice);
        Assert.DoesNotContain("authorized_keys", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_key_the_advice_names_the_smart_card_and_the_password()
    {
        await using TestSshd sshd = await StartAsync();
        string? provider = TestConfig.Resolve("PKCS11Provider /lib/opensc.so").Pkcs11Provider;

        EtcdSshException error = await RefusalAsync(sshd.With() with { Pkcs11Provider = provider });

        Wording.Mentions(error.RecommendedAction, "ssh-add -s '/lib/opensc.so'", "-Credential");
        Assert.DoesNotContain("ssh-keygen", error.RecommendedAction, StringComparison.Ordinal);
    }

    private static Task<TestSshd> StartAsync(params string[] options)
        => TestSshd.StartWithPamAsync(Password, _ => ["pam_unix.so nodelay"], [.. options, "PasswordAuthentication yes"]);

    // One sshd with three names, and no key to log in with.
    private static ResolvedSshTarget[] Hosts(TestSshd sshd)
    {
        string[] names = ["10.0.0.6", "10.0.0.7", "10.0.0.8"];
        string known = sshd.KnownHosts($"{string.Join(',', names)} {sshd.PublicKey("host_ed25519")}");
        return [.. names.Select(name => sshd.With() with { Name = name, HostKeyAlias = name, KnownHostsFiles = [known] })];
    }

    // Returns "ok" or the error ID of each login, sorted, because any host can be the first.
    private static async Task<string[]> LogInAsync(SshNetConnector connector, params ResolvedSshTarget[] hosts)
    {
        string[] results = await Task.WhenAll(hosts.Select(async host =>
        {
            try
            {
                await using ISshTransport transport = await connector.ConnectAsync(host, Token);
                return "ok";
            }
            catch (EtcdSshException e)
            {
                return e.ErrorId;
            }
        }));
        return [.. results.Order(StringComparer.Ordinal)];
    }

    private static Task<EtcdSshAuthenticationException> RefusalAsync(ResolvedSshTarget target)
        => Assert.ThrowsAsync<EtcdSshAuthenticationException>(() => new SshNetConnector().ConnectAsync(target, Token));

    private static int Failures(TestSshd sshd) => sshd.LogCount("Failed password for") + sshd.LogCount("Failed keyboard-interactive");

    // sshd logs asynchronously, so wait briefly in case another failure follows.
    private static async Task RequireFailuresAsync(TestSshd sshd, int count)
    {
        await HangGuard.UntilAsync(() => Failures(sshd) >= count);
        await Task.Delay(300, Token);
        Assert.Equal(count, Failures(sshd));
    }
}
