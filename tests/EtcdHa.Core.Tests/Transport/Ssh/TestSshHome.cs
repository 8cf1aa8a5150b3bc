using System.Globalization;
using System.Text;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>
/// A user's and a system's ssh_config, which both ssh and the module can read. Every name leads to the sshd unless the files say otherwise.
/// In a text, {home} is this folder, {sshd} the sshd's folder, {port} its port, {key} its host key, and {ssh} an ssh that reads the files.
/// </summary>
internal sealed class TestSshHome
{
    private const string Defaults = """
        Host bastion
          HostName localhost
          Port {port}
        Host *
          HostName 127.0.0.1
          Port {port}
          IdentityAgent none
          UserKnownHostsFile {home}/known_hosts
          GlobalKnownHostsFile none
          StrictHostKeyChecking yes
          BatchMode yes
          CheckHostIP no
          UpdateHostKeys no
          ConnectTimeout 120
        """;

    private readonly TestSshd _sshd;
    private readonly string _home;

    public TestSshHome(TestSshd sshd, string config, string systemConfig = "")
    {
        _sshd = sshd;
        _home = sshd.PathOf("home-" + Guid.NewGuid().ToString("N")[..8]);
        Directory.CreateDirectory(PathOf(".ssh"));
        string identity = config.Contains("IdentityFile", StringComparison.Ordinal) ? "" : "\n  IdentityFile {sshd}/user";
        Write(".ssh/config", config + "\n");
        Write("ssh_config", $"{systemConfig}\n{Defaults}{identity}\n");
        Write("both", "Include {home}/.ssh/config\nInclude {home}/ssh_config\n");
        Write("known_hosts", "* {key}\n");

        // Records its arguments, prints the sshd's key for all hosts, or relays to the sshd.
        Write("trace", "#!/bin/sh\nprintf '[%s]' \"$@\" >>{home}/traced\necho >>{home}/traced\n");
        Write("keys", "#!/bin/sh\n{home}/trace \"$@\"\necho '* {key}'\n");
        Write("relay", "#!/bin/sh\n{home}/trace \"$@\"\necho $$ >{home}/pid\nexec {ssh} -W 127.0.0.1:{port} bastion\n");
        Resolver = new(SshEnvironment.Current() with { HomeDirectory = _home, SystemKnownHostsFile = PathOf("ssh_known_hosts") });
    }

    public SshTargetResolver Resolver { get; }

    /// <summary>The arguments of each call of the scripts.</summary>
    public string[] Trace => File.Exists(PathOf("traced")) ? File.ReadAllLines(PathOf("traced")) : [];

    public string PathOf(string name) => Path.Combine(_home, name);

    public string Fill(string text) => new StringBuilder(text)
        .Replace("{ssh}", "/usr/bin/ssh -F {home}/both")
        .Replace("{home}", _home)
        .Replace("{sshd}", Path.GetDirectoryName(_home))
        .Replace("{port}", _sshd.Port.ToString(CultureInfo.InvariantCulture))
        .Replace("{key}", _sshd.PublicKey("host_ed25519"))
        .Replace("{other key}", _sshd.PublicKey("user"))
        .ToString();

    /// <summary>Writes a file that only its owner can use, also as a program.</summary>
    public void Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), Fill(text));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    public ResolvedSshTarget Resolve(string host = "etcd0") => Resolver.Resolve(new EtcdSshTarget(host));

    public Task<ISshTransport> ConnectAsync() => ConnectAsync(Resolve(), TestContext.Current.CancellationToken);

    public static Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
        => new RetryingSshConnector(new SshNetConnector(), (_, _) => Task.CompletedTask).ConnectAsync(target, cancellationToken);

    /// <summary>Returns the output of the real ssh, including its errors.</summary>
    public string RunSsh(string command) => TestSshd.Run("/usr/bin/ssh", "-F", PathOf("both"), "-n", "etcd0", command);
}
