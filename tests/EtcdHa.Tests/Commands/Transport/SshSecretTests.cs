using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Passphrases, passwords and keys against a real sshd. Each is prompted for once, and never appears in any stream.</summary>
[Integration]
public sealed class SshSecretTests : CommandTest, IClassFixture<SshSecretTests.Fixture>
{
    private const string Passphrase = "kEypassphr4se";
    private const string Password = "l0ginpassw0rd";
    private const string Check = "$topology | Test-EtcdMemberFiles -Verbose -Debug ";

    private readonly TestSshd _host;
    private readonly string _key;
    private readonly int _earlierFailures;

    public SshSecretTests(Fixture fixture)
    {
        Session.OmitsTestFailed = true;
        Assert.SkipUnless(Environment.UserName == "root", "the looks run as root on this machine");
        Assert.SkipUnless(TestSshd.Missing is null, TestSshd.Missing ?? "");
        _host = fixture.Host!;
        _earlierFailures = _host.LogCount("Failed password");
        _key = _host.CreateKey("k" + Guid.NewGuid().ToString("N"), "ed25519", Passphrase);
        File.AppendAllText(_host.PathOf("authorized_keys"), File.ReadAllText(_key + ".pub"));
        Run(Stage);
        string key = _host.PublicKey("host_ed25519");
        string known = _host.KnownHosts($"h0 {key}", $"h1 {key}", $"h2 {key}");

        // One sshd has three names, so that each member gets its own connection.
        string config = _host.PathOf("config");
        File.WriteAllText(
            config, "Host h0\nHostKeyAlias h0\nHost h1\nHostKeyAlias h1\nHost h2\nHostKeyAlias h2\nHost h*\nHostName 127.0.0.1\n");
        string members = string.Join(", ", Enumerable.Range(0, 3).Select(i =>
            $"(New-EtcdMember infra{i} 10.0.0.{i + 6} -SshTarget (New-EtcdSshTarget h{i} -Port {_host.Port} -IdentityFile {_key} "
                + $"-KnownHostsFile {known} -ConfigFile {config} -IdentityAgent none))"));
        Run($"$topology = {members} | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256");
    }

    [Fact]
    public void The_passphrase_is_prompted_for_once_for_all_hosts_and_is_never_shown()
    {
        Session.Host.Secrets.Enqueue("wr0ngphrase");
        Session.Host.Secrets.Enqueue(Passphrase);

        ScriptResult result = Run(Check);

        Wording.Approve(Session.Host.SecretQuestions.Select(question => question.Replace(_key, "<key>", StringComparison.Ordinal)));
        Assert.Equal(
            3, result.Verbose.Count(line => line.Contains($"logged in with {_key} (ssh-ed25519 SHA256:", StringComparison.Ordinal)));
        AssertNoSecret(result, "wr0ngphrase");
    }

    [Fact]
    public void Without_a_prompt_an_encrypted_key_is_an_error_that_recommends_KeyPassphrase()
    {
        ScriptResult result = Session.Invoke(Check);

        Assert.Equal(3, result.Errors.Count);
        Assert.All(
            result.Errors,
            error => Assert.Equal("SshIdentityFileEncrypted,EtcdHa.Commands.TestEtcdMemberFilesCommand", error.FullyQualifiedErrorId));
        Assert.Contains("-KeyPassphrase", result.Errors[0].ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        Assert.All(
            result.Errors,
            error => Assert.Contains("-KeyPassphrase", ((EtcdHaException)error.Exception).RecommendedAction, StringComparison.Ordinal));
    }

    [Fact]
    public void KeyPassphrase_decrypts_the_key_for_all_hosts_without_a_prompt()
    {
        ScriptResult result = Run(Secret("p", Passphrase) + Check + "-KeyPassphrase $p");

        Assert.Empty(Session.Host.SecretQuestions);
        AssertNoSecret(result);
    }

    [Fact]
    public void Wrong_secrets_are_never_shown_and_the_password_is_tried_once_per_host()
    {
        ScriptResult result = Session.Invoke(Secret("p", "wr0ngphrase") + Secret("w", "wr0ngpassword")
            + "$c = [pscredential]::new('root', $w); " + Check + "-KeyPassphrase $p -Credential $c -Member infra0");

        string message = Assert.Single(result.Errors).Exception.Message;
        Assert.StartsWith("SshPasswordRejected", result.Errors[0].FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("Credentials tried: the password (password)", message, StringComparison.Ordinal);
        Assert.Contains("The passphrase for the private key file", message, StringComparison.Ordinal);

        // The log of sshd is read asynchronously, and can lag behind its reply.
        SpinWait.SpinUntil(() => FailedPasswords > 0, TimeSpan.FromSeconds(30));
        Assert.Equal(1, FailedPasswords);
        AssertNoSecret(result, "wr0ngphrase", "wr0ngpassword");
    }

    [Theory]
    [InlineData("Install-EtcdKubeletService -Confirm:$false")]
    [InlineData("Restart-EtcdMember -Confirm:$false")]
    [InlineData("Get-EtcdCluster -ThroughSsh")]
    public void A_command_that_inspects_the_hosts_several_times_tries_a_wrong_password_once(string command)
    {
        ScriptResult result = Session.Invoke(Secret("p", "wr0ngphrase") + Secret("w", "wr0ngpassword")
            + $"$c = [pscredential]::new('root', $w); $topology | {command} -KeyPassphrase $p -Credential $c");

        // The log of sshd is read asynchronously, and can lag behind its reply.
        SpinWait.SpinUntil(() => FailedPasswords > 1, TimeSpan.FromSeconds(1));
        SpinWait.SpinUntil(() => FailedPasswords >= 1, TimeSpan.FromSeconds(30));
        Assert.True(FailedPasswords == 1, $"{FailedPasswords} attempts. {string.Join('\n', result.Errors)}");
    }

    [Fact]
    public void The_password_is_prompted_for_once_in_a_pipeline_and_is_never_shown()
    {
        Session.Host.Secrets.Enqueue(Password);

        ScriptResult result = Run(Secret("p", "wr0ngphrase") + Check + "-KeyPassphrase $p | ForEach-Object { } -End { $topology } "
            + "| Test-EtcdMemberFiles -KeyPassphrase $p.Copy() -Verbose");

        Assert.Single(Session.Host.SecretQuestions);
        Assert.Equal(6, result.Verbose.Count(line => line.Contains("logged in with the password", StringComparison.Ordinal)));
        AssertNoSecret(result);
    }

    [Fact]
    public void The_time_at_the_prompt_does_not_count_toward_the_timeout_of_a_query()
    {
        Session.Host.Secrets.Enqueue(Password);
        Session.Host.TypeFor(TimeSpan.FromSeconds(11));

        ScriptResult result = Session.Invoke(Secret("p", "wr0ngphrase")
            + "$topology | Get-EtcdCertificate -KeyPassphrase $p -ResponseTimeout 10 -Member infra0");

        Assert.Single(Session.Host.SecretQuestions);
        Assert.DoesNotContain(result.Errors, error => error.Exception is EtcdTimeoutException);
    }

    private int FailedPasswords => _host.LogCount("Failed password") - _earlierFailures;

    private static string Secret(string name, string text)
        => $"${name} = [System.Net.NetworkCredential]::new('', '{text}').SecurePassword; ";

    private void AssertNoSecret(ScriptResult result, params string[] more)
    {
        string shown = string.Join('\n', [
            .. result.Verbose, .. result.Debug, .. result.Warnings, .. result.Output.Select(o => o.ToString()),
            .. result.Errors.Select(e => e + e.Exception.ToString() + e.ErrorDetails + e.TargetObject), .. Session.Host.Lines, _host.Log]);
        Assert.NotEmpty(result.Verbose);
        string[] material = File.ReadAllLines(_key)[1..^1];
        foreach (string secret in (string[])[Passphrase, Password, .. more, .. material])
        {
            Assert.DoesNotContain(secret, shown, StringComparison.Ordinal);
        }
    }

    /// <summary>An sshd that accepts passwords, shared by all tests of the class.</summary>
    public sealed class Fixture : IAsyncLifetime
    {
        public TestSshd? Host { get; private set; }

        public async ValueTask InitializeAsync()
        {
            if (TestSshd.Missing is null && Environment.UserName == "root")
            {
                Host = await TestSshd.StartWithPasswordAsync(Password, "PasswordAuthentication yes");
            }
        }

        public ValueTask DisposeAsync() => Host?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
