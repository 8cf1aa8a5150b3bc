using System.Security;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>Creates keys and certificates with ssh-keygen, and authorizes them on a test sshd.</summary>
internal static class TestKeys
{
    public const string Keygen = "/usr/bin/ssh-keygen";

    public static SecureString Secret(string text)
    {
        SecureString secret = new();
        foreach (char c in text)
        {
            secret.AppendChar(c);
        }

        return secret;
    }

    /// <summary>Creates a key with extra ssh-keygen options, and returns the path of the private key.</summary>
    public static string Create(TestSshd sshd, string name, string type, string passphrase, params string[] options)
    {
        string path = sshd.PathOf(name);
        TestSshd.Run(Keygen, ["-q", "-t", type, "-N", passphrase, "-C", name, "-f", path, .. options]);
        Assert.True(File.Exists(path), $"ssh-keygen made no {type} key with {string.Join(' ', options)}");
        return path;
    }

    public static void Authorize(this TestSshd sshd, string publicKeyPath) =>
        File.AppendAllText(sshd.PathOf("authorized_keys"), File.ReadAllText(publicKeyPath).TrimEnd() + "\n");

    /// <summary>Signs a key, and writes <c>&lt;key&gt;-cert.pub</c> next to it.</summary>
    public static string Sign(TestSshd sshd, string ca, string key, params string[] options)
    {
        TestSshd.Run(Keygen, ["-q", "-s", ca, "-I", "test", .. options, key + ".pub"]);
        string certificate = key + "-cert.pub";
        Assert.True(File.Exists(certificate), "ssh-keygen made no certificate");
        return certificate;
    }

    /// <summary>SHA256 fingerprint of a public key file.</summary>
    public static string Fingerprint(string publicKeyPath) => TestSshd.Run(Keygen, "-lf", publicKeyPath).Split(' ')[1];

    /// <summary>The sshd's target with only these identity files.</summary>
    public static ResolvedSshTarget With(this TestSshd sshd, params string[] identityFiles)
        => sshd.Target() with { IdentityFiles = identityFiles };
}

/// <summary>Answers passphrase and password prompts from a list, and with null when the list is exhausted.</summary>
internal sealed class TestPrompt(params string?[] answers) : ISshSecretPrompt
{
    private readonly Queue<string?> _answers = new(answers);

    public List<(string Path, bool IsRepeated)> Prompts { get; } = [];

    public Task<SecureString?> PromptForPasswordAsync(string question, CancellationToken cancellationToken)
        => PromptForPassphraseAsync(question, isRepeated: false, cancellationToken);

    public async Task<SecureString?> PromptForPassphraseAsync(string keyPath, bool isRepeated, CancellationToken cancellationToken)
    {
        // Simulate a slow user, so that the other connections reach the same prompt in the meantime.
        await Task.Delay(50, cancellationToken);
        lock (_answers)
        {
            Prompts.Add((keyPath, isRepeated));
            return _answers.TryDequeue(out string? answer) && answer is not null ? TestKeys.Secret(answer) : null;
        }
    }
}

/// <summary>Records the messages that are logged while connecting.</summary>
internal sealed class TestLog
{
    private readonly List<string> _lines = [];

    public TestLog()
        => Log = new SshConnectionLog(text => Add("VERBOSE " + text), text => Add("DEBUG " + text), text => Add($"WARNING {text}"));

    public SshConnectionLog Log { get; }

    public string Text
    {
        get
        {
            lock (_lines)
            {
                return string.Join('\n', _lines);
            }
        }
    }

    private void Add(string line)
    {
        lock (_lines)
        {
            _lines.Add(line);
        }
    }
}
