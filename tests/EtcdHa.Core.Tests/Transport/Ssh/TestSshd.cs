using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>A temporary sshd on a loopback port, with its own keys. Disposing stops it and deletes its files.</summary>
public sealed partial class TestSshd : IAsyncDisposable
{
    private const string Program = "/usr/sbin/sshd";

    private const int Ports = 3600;

    private static readonly Lock RsaHostKeyLock = new();

    private static int _ports = Random.Shared.Next(Ports);

    // An RSA key takes long to generate, so every sshd of a test run has the same RSA host key.
    private static (string Private, string Public)? _rsaHostKey;

    private readonly DirectoryInfo _folder;
    private readonly ConcurrentQueue<string> _log = new();
    private Process? _process;

    private TestSshd(DirectoryInfo folder, int port)
    {
        _folder = folder;
        Port = port;
    }

    public int Port { get; }

    public string UserName { get; } = Environment.UserName;

    /// <summary>A shell command that does not exit until this sshd is disposed.</summary>
    public string Blocker => $"while [ -d {_folder.FullName} ]; do sleep 1; done";

    public string Log => string.Join('\n', _log);

    /// <summary>Why no sshd can be started here; null when one can.</summary>
    public static string? Missing => !File.Exists(Program) ? Program + " is not installed"
        : !File.Exists("/usr/bin/ssh-keygen") ? "ssh-keygen is not installed"
        : null;

    /// <summary>Starts an sshd and waits until it listens.</summary>
    /// <param name="options">Lines of sshd_config. They come first, so they override the defaults.</param>
    public static Task<TestSshd> StartAsync(params string[] options) => StartAsync(null, _ => options);

    /// <summary>Starts an sshd that needs more files.</summary>
    /// <param name="prepare">Runs after the keys exist. It creates the files and returns the lines of sshd_config.</param>
    public static Task<TestSshd> StartAsync(Func<TestSshd, string[]> prepare) => StartAsync(null, prepare);

    /// <summary>
    /// Starts an sshd that accepts a password for root, using its own shadow file in a mount namespace. An empty
    /// <paramref name="password"/> means that root has none.
    /// </summary>
    public static Task<TestSshd> StartWithPasswordAsync(string password, params string[] options)
    {
        Assert.SkipUnless(Environment.UserName == "root", "a mount namespace takes root");
        Assert.SkipUnless(File.Exists("/usr/bin/openssl"), "openssl is not installed");
        return StartAsync(password, _ => options);
    }

    /// <summary>
    /// Like <see cref="StartWithPasswordAsync"/>, with keyboard-interactive and its own PAM stack. <paramref name="auth"/> returns the
    /// module of each <c>auth required</c> line, with its arguments.
    /// </summary>
    public static Task<TestSshd> StartWithPamAsync(string password, Func<TestSshd, string[]> auth, params string[] options)
    {
        Assert.SkipUnless(Environment.UserName == "root", "a mount namespace takes root");
        return StartAsync(password, sshd =>
        {
            IEnumerable<string> lines = auth(sshd).Select(module => "auth required " + module);
            File.WriteAllLines(sshd.PathOf("pam"), [.. lines, "account required pam_permit.so", "session required pam_permit.so"]);
            return [.. options, "UsePAM yes", "KbdInteractiveAuthentication yes"];
        });
    }

    private static async Task<TestSshd> StartAsync(string? password, Func<TestSshd, string[]> prepare)
    {
        Tier.RequireIntegration();
        Assert.SkipUnless(Missing is null, Missing ?? "");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("etcdha-sshd-");
        TestSshd sshd = new(folder, FreePort());
        sshd.CreateKey("host_ed25519", "ed25519");
        sshd.CreateKey("host_ecdsa", "ecdsa");
        sshd.WriteRsaHostKey();
        sshd.CreateKey("user", "ed25519");
        File.Copy(sshd.PathOf("user.pub"), sshd.PathOf("authorized_keys"));
        sshd.WriteConfiguration(prepare(sshd));
        if (password is not null)
        {
            string hash = password.Length == 0 ? "" : Run("/usr/bin/openssl", "passwd", "-6", password).Trim();
            File.WriteAllText(sshd.PathOf("shadow"), $"root:{hash}:19000:0:99999:7:::\n");
        }

        await sshd.ListenAsync();
        return sshd;
    }

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Creates a key pair. An RSA key has only 2048 bits, for speed.</summary>
    public string CreateKey(string name, string type, string passphrase = "")
    {
        List<string> arguments = ["-q", "-t", type, "-N", passphrase, "-C", name, "-f", PathOf(name)];
        Run("/usr/bin/ssh-keygen", type == "rsa" ? [.. arguments, "-b", "2048"] : [.. arguments]);
        return PathOf(name);
    }

    /// <summary>
    /// Signs the named public key with the named CA, which is created if necessary, and returns the certificate's path.
    /// <paramref name="arguments"/> go to ssh-keygen: <c>-h</c> for a host, <c>-n</c> for principals, <c>-V</c> for the validity.
    /// </summary>
    public string Certify(string key, string ca, params string[] arguments)
    {
        if (!File.Exists(PathOf(ca)))
        {
            CreateKey(ca, "ed25519");
        }

        string output = Run("/usr/bin/ssh-keygen", ["-q", "-s", PathOf(ca), "-I", "id of " + key, .. arguments, PathOf(key + ".pub")]);
        Assert.True(File.Exists(PathOf(key + "-cert.pub")), output);
        return PathOf(key + "-cert.pub");
    }

    /// <summary>Type and blob of a public key.</summary>
    public string PublicKey(string name) => string.Join(' ', File.ReadAllText(PathOf(name + ".pub")).Split(' ')[..2]);

    /// <summary>A file with known_hosts lines; <c>%h</c> stands for <c>[127.0.0.1]:port</c>.</summary>
    public string KnownHosts(params string[] lines)
    {
        string path = PathOf("known_hosts-" + Guid.NewGuid().ToString("N"));
        File.WriteAllLines(
            path,
            lines.Select(
                line => line.Replace("%h", $"[127.0.0.1]:{Port.ToString(CultureInfo.InvariantCulture)}", StringComparison.Ordinal)));
        return path;
    }

    /// <summary>
    /// The verdict of ssh on the host key with this known_hosts file: Trusted, Unknown, Changed or Revoked. <paramref name="options"/>
    /// override the default ssh options.
    /// </summary>
    public string Judge(string knownHosts, params string[] options)
    {
        string output = Run(
            "/usr/bin/ssh",
            [
                .. options, "-F", "none", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=yes",
                "-o", "UserKnownHostsFile=" + knownHosts, "-o", "GlobalKnownHostsFile=none", "-o", "IdentitiesOnly=yes",
                "-i", PathOf("user"), "-p", Port.ToString(CultureInfo.InvariantCulture), "127.0.0.1", "echo trusted",
            ]);
        if (output.Contains("HOST IDENTIFICATION HAS CHANGED", StringComparison.Ordinal))
        {
            return "Changed";
        }

        if (output.Contains("REVOKED HOST KEY", StringComparison.Ordinal) || output.Contains(" revoked by file ", StringComparison.Ordinal))
        {
            return "Revoked";
        }

        if (output.Contains("host key is known for", StringComparison.Ordinal))
        {
            return "Unknown";
        }

        return output.StartsWith("trusted", StringComparison.Ordinal) ? "Trusted" : output;
    }

    /// <summary>Kills sshd, its sessions and their commands, without an SSH disconnect message.</summary>
    public void Kill() => _process?.Kill(entireProcessTree: true);

    /// <summary>Kills every session to simulate a network failure. sshd keeps running.</summary>
    public void KillSessions() => Run("/usr/bin/pkill", "-KILL", "-P", _process!.Id.ToString(CultureInfo.InvariantCulture));

    /// <summary>The number of successful public key logins.</summary>
    public int Logins => _log.Count(line => line.StartsWith("Accepted publickey for ", StringComparison.Ordinal));

    /// <summary>How many connections are open, logged in or not.</summary>
    public int Sessions
        => Run("/usr/bin/pgrep", "-P", _process!.Id.ToString(CultureInfo.InvariantCulture))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;

    /// <summary>Starts it again after <see cref="Kill"/>, on the same port with the same keys.</summary>
    public async Task RestartAsync()
    {
        await _process!.WaitForExitAsync();
        _process.Dispose();
        await ListenAsync();
    }

    /// <summary>The number of log lines that contain the text.</summary>
    public int LogCount(string text) => _log.Count(line => line.Contains(text, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            Kill();
            await _process.WaitForExitAsync();
            _process.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    public static string Run(string program, params string[] arguments)
    {
        Tier.RequireIntegration();
        using Process process =
            Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        Task<string> error = process.StandardError.ReadToEndAsync();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output + error.Result;
    }

    // Stay below the ephemeral port range. Never hand out a port twice, because its sshd listens only after its keys are created.
    private static int FreePort()
    {
        while (true)
        {
            int port = 29_100 + (Interlocked.Increment(ref _ports) % Ports);
            using TcpListener listener = new(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // The port is in use.
            }
        }
    }

    private void WriteRsaHostKey()
    {
        string path = PathOf("host_rsa");
        lock (RsaHostKeyLock)
        {
            _rsaHostKey ??= (File.ReadAllText(CreateKey("host_rsa", "rsa")), File.ReadAllText(path + ".pub"));
            File.WriteAllText(path, _rsaHostKey.Value.Private);
            File.WriteAllText(path + ".pub", _rsaHostKey.Value.Public);
        }

        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    private void WriteConfiguration(string[] options) => File.WriteAllLines(PathOf("sshd_config"),
    [
        .. options,
        $"ListenAddress 127.0.0.1:{Port.ToString(CultureInfo.InvariantCulture)}",
        $"HostKey {PathOf("host_ed25519")}",
        $"HostKey {PathOf("host_ecdsa")}",
        $"HostKey {PathOf("host_rsa")}",
        $"AuthorizedKeysFile {PathOf("authorized_keys")}",
        "StrictModes no",
        "UsePAM no",
        "PermitRootLogin yes",

        // Stop bash from reading this machine's .bashrc, which it does for a top-level shell that sshd starts.
        "SetEnv SHLVL=5",
        "PasswordAuthentication no",
        "KbdInteractiveAuthentication no",
        "PidFile none",
        "LogLevel VERBOSE",
    ]);

    private async Task ListenAsync()
    {
        if (Environment.UserName == "root")
        {
            Directory.CreateDirectory("/run/sshd");
        }

        TaskCompletionSource listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
        string[] command = [Program, "-D", "-e", "-f", PathOf("sshd_config")];
        foreach ((string own, string replaced) in new[] { (PathOf("shadow"), "/etc/shadow"), (PathOf("pam"), "/etc/pam.d/sshd") })
        {
            if (File.Exists(own))
            {
                string script = $"mount --bind \"$1\" {replaced} && shift && exec \"$@\"";
                command = ["/usr/bin/unshare", "-m", "/bin/sh", "-c", script, "sh", own, .. command];
            }
        }

        _process = new Process { StartInfo = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true } };
        _process.ErrorDataReceived += (_, e) =>
        {
            _log.Enqueue(e.Data ?? "");
            if (e.Data?.Contains("Server listening", StringComparison.Ordinal) == true)
            {
                listening.TrySetResult();
            }
        };
        _process.Start();
        _process.BeginErrorReadLine();
        try
        {
            await listening.Task.WaitAsync(HangGuard.Limit);
        }
        catch (TimeoutException)
        {
            throw new InvalidOperationException("sshd did not start: " + Log);
        }
    }
}

/// <summary>One sshd for a class of tests.</summary>
public sealed class SshdFixture : IAsyncLifetime
{
    private TestSshd? _sshd;

    /// <summary>The sshd; skips the test where none can be started.</summary>
    public TestSshd Sshd
    {
        get
        {
            Assert.SkipWhen(_sshd is null, TestSshd.Missing ?? "sshd did not start");
            return _sshd!;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (TestSshd.Missing is null)
        {
            _sshd = await TestSshd.StartAsync("MaxStartups 100");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_sshd is not null)
        {
            await _sshd.DisposeAsync();
        }
    }
}
