using System.Diagnostics;
using System.Net.Sockets;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Host;

/// <summary>
/// A host that uses this machine's shell and coreutils. It has its own processes, and its <c>/etc</c>, <c>/run</c> and <c>/var/lib</c> are
/// temporary folders. sudo, systemctl, journalctl and any program that a test installs are scripts. The real scripts therefore run with the
/// real paths, and change nothing on this machine. The test is skipped without root.
/// </summary>
internal sealed class TestHost : IAsyncDisposable
{
    public const string HostName = "ubuntu@10.0.0.6";

    public static readonly ResolvedSshTarget Target =
        new("10.0.0.6", 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(5));

    private static readonly Lazy<bool> CanUnshare =
        new(() => Environment.IsPrivilegedProcess && Run("unshare", "--pid", "--fork", "--mount-proc", "true") == 0);

    private readonly LocalShellTransport _shell;
    private readonly RecordingTransport _transport;
    private HostNamespaces? _namespaces;
    private HostSession? _session;

    private TestHost(string shell)
    {
        _shell = new LocalShellTransport();
        _shell.Link("sh", shell);
        _transport = new RecordingTransport(_shell);
        Root = Path.GetDirectoryName(_shell.Home)!;
        foreach (string folder in (string[])["etc", "var-lib", "run", "cgroup", "home/ubuntu"])
        {
            Directory.CreateDirectory(Path.Combine(Root, folder));
        }

        // The SSH user needs access to the home directory and the programs.
        Run("chmod", "755", Root, _shell.Bin);
        Run("chown", "1000:1000", HomeOfUser);
        File.WriteAllText(
            Path.Combine(Root, "etc/passwd"), $"root:x:0:0::{_shell.Home}:/bin/sh\nubuntu:x:1000:1000::{HomeOfUser}:/bin/sh\n");
        File.WriteAllText(Path.Combine(Root, "etc/group"), "root:x:0:\nubuntu:x:1000:\n");
        InstallSudo();
        InstallSystemd();
    }

    /// <summary>The folder on this machine that holds the host's <c>/etc</c> and <c>/var/lib</c>.</summary>
    public string Root { get; }

    public string HomeOfUser => Path.Combine(Root, "home/ubuntu");

    public LocalShellTransport Shell => _shell;

    public HostNamespaces Namespaces => _namespaces ?? throw new InvalidOperationException("CreateAsync has not finished.");

    public HostSession Session => _session ?? throw new InvalidOperationException("CreateAsync has not finished.");

    /// <summary>Connects to this host, regardless of the target.</summary>
    public ISshConnector Connector => new FakeSshConnector(_ => _transport);

    /// <summary>Every command that was sent to the host, with its result.</summary>
    public IReadOnlyList<(string Command, byte[] Input, SshExecResult? Result)> Traffic => _transport.Traffic;

    /// <summary>The systemctl calls, except queries.</summary>
    public string[] SystemctlCalls => File.Exists(Path.Combine(Root, "systemctl.log"))
        ? [.. File.ReadAllLines(Path.Combine(Root, "systemctl.log")).Where(l => !l.StartsWith("is-", StringComparison.Ordinal))]
        : [];

    public int? BreakInputAt
    {
        set => _shell.BreakInputAt = value;
    }

    public static async Task<TestHost> CreateAsync(string shell = "/usr/bin/dash")
    {
        Tier.RequireIntegration();
        Assert.SkipUnless(CanUnshare.Value, "needs root, and PID and mount namespaces");
        Assert.SkipUnless(File.Exists(shell), shell + " is not installed");
        var host = new TestHost(shell);
        host._namespaces = await HostNamespaces.CreateAsync(
            $"cd {host.Root} && mount --bind etc /etc && mount --bind var-lib /var/lib "
            + $"&& mount --bind cgroup /sys/fs/cgroup && mount --bind run /run");
        host._shell.Launcher = [.. host.Namespaces.Enter, "/usr/bin/env", "-C", host._shell.Home];
        host._session = await host.OpenAsync("20261126T104227Z-00000001");
        return host;
    }

    /// <summary>Opens another session, for another run.</summary>
    public Task<HostSession> OpenAsync(string runId, LockTimes? times = null, OperationLog? log = null)
    {
        return OpenAsync(RunOf(runId, times, log));
    }

    public static HostRun RunOf(string runId, LockTimes? times = null, OperationLog? log = null)
    {
        var identity = new RunIdentity(runId, "ada@ws1", 4711, "Copy-EtcdMemberFiles", "infra0,infra1,infra2");
        return new HostRun(identity, log ?? OperationLog.Silent) { Times = times ?? LockTimes.Default };
    }

    /// <summary>Opens another session. It is read-only if <paramref name="run"/> is null.</summary>
    public Task<HostSession> OpenAsync(HostRun? run) => HostSession.OpenAsync(
        new FakeSshConnector(_ => _transport), Target, run, TestContext.Current.CancellationToken,
        OperationLog.Silent, ReconnectPolicy.Never);

    /// <summary>A topology's first member on this host.</summary>
    public static MemberTarget FirstMember(EtcdTopology topology, string stagingPath = "/staging")
        => new(topology, topology.Members[0], HostName, stagingPath);

    /// <summary>Maps a path on the host to its path on this machine.</summary>
    public string this[string path]
    {
        get
        {
            if (path.StartsWith("/etc/", StringComparison.Ordinal) || path.StartsWith("/run/", StringComparison.Ordinal))
            {
                return Root + path;
            }

            if (path.StartsWith("/var/lib/", StringComparison.Ordinal))
            {
                return Path.Combine(Root, "var-lib", path["/var/lib/".Length..]);
            }

            return path.StartsWith("~/", StringComparison.Ordinal) ? Path.Combine(HomeOfUser, path[2..]) : path;
        }
    }

    /// <summary>Makes the host report an enforcing SELinux. Nothing is denied.</summary>
    public void ReportSELinux()
        => Around("mount -t tmpfs none /sys/fs && mkdir /sys/fs/selinux && printf 1 > /sys/fs/selinux/enforce");

    /// <summary>Creates a file whose reads fail with an I/O error, because no process has memory at address 0.</summary>
    public void FailReads(string path) => Link(path, "/proc/self/mem");

    /// <summary>Creates a path for which stat and open fail, although not with "No such file or directory".</summary>
    public void FailLookups(string path) => Link(path, path);

    /// <summary>Installs a script as a program of the host.</summary>
    public void Install(string name, string script) => _shell.Install(name, script);

    /// <summary>Removes a program that <see cref="Install"/> added.</summary>
    public void Uninstall(string name) => _shell.Remove(name);

    /// <summary>Sets scripts that run in the host's namespace before and after each sudo command, for example to mount something.</summary>
    public void Around(string before, string after = "")
    {
        File.WriteAllText(Path.Combine(Root, "before"), before + "\n");
        File.WriteAllText(Path.Combine(Root, "after"), after + "\n");
    }

    /// <summary>Starts a process on the host. The host does not see processes that a test starts in any other way.</summary>
    public HostProcess Start(params string[] command) => new(Namespaces, command);

    /// <summary>Starts a process that holds a lock on a file, as etcd does on its database.</summary>
    public async Task<HostProcess> LockAsync(string path)
    {
        HostProcess holder = Start("/bin/sh", "-c", "exec 9<\"$0\" && flock 9 && exec cat", path);
        await HangGuard.UntilAsync(() => holder.Name == "cat");
        return holder;
    }

    /// <summary>
    /// Sets whether the host finds the kubelet's healthz port open. All hosts share this machine's network, so no port is opened.
    /// </summary>
    public void KubeletPort(bool isOpen)
    {
        File.WriteAllText(
            Path.Combine(Root, "tcp"),
            isOpen ? "   0: 0100007F:2808 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4242 1\n" : "");
        Install("grep", $"case $* in *:2808*/proc/net/tcp) set -- \"$1\" \"$2\" {Root}/tcp ;; esac; exec /usr/bin/grep \"$@\"");
    }

    /// <summary>
    /// Sets the kubelet's state in systemctl. A restart runs <paramref name="onRestart"/>, with the state file in <c>$unit</c>.
    /// </summary>
    public void Unit(
        string load = "loaded", string active = "active", string sub = "running",
        string file = "enabled", int pid = 0, string onRestart = "")
    {
        File.WriteAllText(
            Path.Combine(Root, "unit"), $"LoadState={load}\nActiveState={active}\nSubState={sub}\nUnitFileState={file}\nMainPID={pid}\n");
        File.WriteAllText(Path.Combine(Root, "restart"), $"unit={Root}/unit\n{onRestart}\n");
    }

    /// <summary>Sets the journalctl output: the kubelet's own entries, and the entries that include those of systemd.</summary>
    public void Journal(string own, string all)
    {
        File.WriteAllText(Path.Combine(Root, "journal-own"), own);
        File.WriteAllText(Path.Combine(Root, "journal-all"), all);
    }

    public void Write(string path, string content, string mode = "644", string owner = "0:0")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[path])!);
        LocalShellTransport.WriteFile(this[path], content, "-m" + mode, "-o" + owner.Split(':')[0], "-g" + owner.Split(':')[1]);
    }

    public string Read(string path) => File.ReadAllText(this[path]);

    /// <summary>Owner, mode and kind as stat prints them.</summary>
    public string Stat(string path)
    {
        using Process stat =
            Process.Start(new ProcessStartInfo("stat", ["-c", "%u:%g %a %F", this[path]]) { RedirectStandardOutput = true })!;
        return stat.StandardOutput.ReadToEnd().Trim();
    }

    /// <summary>Lists every path in the host's folders with its size, mode, owner and times, to verify that nothing changed.</summary>
    public string Snapshot()
    {
        using Process find = Process.Start(new ProcessStartInfo(
            "find", [Path.Combine(Root, "etc"), Path.Combine(Root, "var-lib"), HomeOfUser, "-printf", "%p %y %m %u %g %s %T@ %C@\n"])
        { RedirectStandardOutput = true })!;
        return find.StandardOutput.ReadToEnd();
    }

    /// <summary>The staging directories that placements left behind.</summary>
    public string[] StagingDirectories => Directory.GetDirectories(Root, ".etcdha.*", SearchOption.AllDirectories);

    /// <summary>Observes, compares and places, as the cmdlets do.</summary>
    public async Task<IReadOnlyList<ItemChange>> ApplyAsync(params HostItem[] items)
    {
        HostState state = await Session.ObserveAsync(items, TestContext.Current.CancellationToken);
        IReadOnlyList<ItemChange> changes = ItemComparer.Compare(items, state);
        await Session.PlaceAsync(changes, state, TestContext.Current.CancellationToken);
        return changes;
    }

    public async ValueTask DisposeAsync()
    {
        await Session.DisposeAsync();
        await Namespaces.DisposeAsync();
        Run("chattr", "-R", "-f", "-i", Root);
        await _shell.DisposeAsync();
    }

    public static int Run(string program, params string[] arguments)
    {
        Tier.RequireIntegration();
        using Process process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode;
    }

    private void Link(string path, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[path])!);
        File.CreateSymbolicLink(this[path], target);
    }

    private void InstallSudo()
    {
        Around("");
        File.WriteAllText(Path.Combine(Root, "cgroup", "cgroup.controllers"), "cpu memory\n");
        // .NET ignores SIGPIPE and its children inherit that; sshd's do not.
        Install("sudo", $$"""
            [ "$1" = -n ] || exit 1
            shift
            SUDO_USER=${TEST_USER-ubuntu}; export SUDO_USER
            exec env --default-signal=PIPE unshare -m /usr/bin/dash -c '
                . {{Root}}/before || exit 99
                "$@"; code=$?
                . {{Root}}/after
                exit $code' sh "$@"
            """);
    }

    private void InstallSystemd()
    {
        Unit();
        Journal("", "");
        Install("systemctl", $$"""
            [ "$1" = show ] || echo "$*" >> {{Root}}/systemctl.log
            case $1 in
                show) cat {{Root}}/unit
                    while [ $# -gt 0 ] && [ "$1" != -- ]; do shift; done
                    while [ $# -gt 2 ]; do echo; cat {{Root}}/unit; shift; done ;;
                is-enabled) grep -q '^UnitFileState=enabled' {{Root}}/unit ;;
                enable) sed -i s/^UnitFileState=.*/UnitFileState=enabled/ {{Root}}/unit ;;
                restart) . {{Root}}/restart ;;
            esac
            """);
        Install("journalctl", $"case $* in *_SYSTEMD_UNIT=*) cat {Root}/journal-own ;; *) cat {Root}/journal-all ;; esac");
    }

    private sealed class RecordingTransport(ISshTransport inner) : ISshTransport
    {
        private readonly List<(string, byte[], SshExecResult?)> _traffic = [];

        public IReadOnlyList<(string, byte[], SshExecResult?)> Traffic => _traffic;

        public async Task<SshExecResult> ExecuteAsync(
            string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
        {
            byte[] input = standardInput.ToArray();
            ComposedScripts.Add(input);
            int index;
            lock (_traffic)
            {
                index = _traffic.Count;
                _traffic.Add((command, input, null));
            }

            SshExecResult result = await inner.ExecuteAsync(command, standardInput, cancellationToken);
            lock (_traffic)
            {
                _traffic[index] = (command, input, result);
            }

            return result;
        }

        public Task<SshExecResult> ExecuteDialogueAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken)
            => BufferedDialogue.RunAsync(this, command, dialogue, cancellationToken);

        public async Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(host, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
