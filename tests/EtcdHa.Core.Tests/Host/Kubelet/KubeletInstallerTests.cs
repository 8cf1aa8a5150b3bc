using System.Net.Sockets;
using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.Kubelet;

/// <summary>Places the kubelet's files on a test host with a fake systemctl and journalctl.</summary>
[Integration]
public sealed class KubeletInstallerTests
{
    private const string Argument = "--config=" + KubeletOptions.DefaultConfigPath;

    [Fact]
    public async Task A_running_kubelet_that_never_opens_its_health_port_fails_the_installation()
    {
        await using TestHost host = await WithKubeletAsync();
        host.KubeletPort(isOpen: false);
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(active: "activating", sub: "auto-restart", onRestart: Becomes("active", "running", kubelet.Id));
        host.Journal("E1127 05:19:51.750000    1234 kubelet.go:1] \"Failed to reach the runtime\"\n", "");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal("KubeletNotRunning", error.ErrorId);
        Assert.EndsWith("\"Failed to reach the runtime\"", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_kubelet_is_configured_enabled_and_restarted_and_a_second_run_touches_nothing(string shell)
    {
        await using TestHost host = await WithKubeletAsync(shell);
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(active: "activating", sub: "auto-restart", file: "disabled", onRestart: Becomes("active", "running", kubelet.Id));

        EtcdKubeletService first = await InstallAsync(host);
        string[] calls = host.SystemctlCalls;

        MakeOlder(host, KubeletOptions.DefaultDropInPath, KubeletOptions.DefaultConfigPath);
        string before = host.Snapshot();
        EtcdKubeletService second = await InstallAsync(host);

        Assert.Equal((EtcdChange.Created, "active", "v1.36.3"), (first.Status, first.ActiveState, first.KubeletVersion));
        Assert.Equal(["daemon-reload", "enable -- kubelet.service", "restart -- kubelet.service"], calls);
        Assert.Equal((EtcdChange.Unchanged, calls.Length), (second.Status, host.SystemctlCalls.Length));
        Assert.Equal(before, host.Snapshot());
        Assert.Equal(KubeletFiles.DropIn(new KubeletOptions(), new KubeletSettings()), host.Read(KubeletOptions.DefaultDropInPath));
        Assert.Equal(KubeletFiles.Configuration(new KubeletOptions(), new KubeletSettings()), host.Read(KubeletOptions.DefaultConfigPath));
        Assert.Equal("0:0 700 directory", host.Stat(EtcdTopology.DefaultManifestDirectory));
    }

    [Fact]
    public async Task A_running_kubelet_is_restarted_only_if_its_files_are_newer_than_its_process()
    {
        await using TestHost host = await WithKubeletAsync();
        host.Write(KubeletOptions.DefaultConfigPath, KubeletFiles.Configuration(new KubeletOptions(), new KubeletSettings()));
        host.Write(KubeletOptions.DefaultDropInPath, KubeletFiles.DropIn(new KubeletOptions(), new KubeletSettings()));
        Directory.CreateDirectory(host[EtcdTopology.DefaultManifestDirectory]);
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(pid: kubelet.Id);

        Assert.Equal(EtcdChange.Unchanged, (await InstallAsync(host)).Status);

        File.SetLastWriteTimeUtc(host[KubeletOptions.DefaultConfigPath], DateTime.UtcNow.AddSeconds(10));
        Wording.Approve((await InstallAsync(host)).Steps[^1].Reason);
    }

    [Theory]
    [InlineData("")]
    [InlineData("--config=/etc/kubernetes/kubelet-etcd.yaml.old")]
    public async Task A_kubelet_that_ignores_the_drop_in_is_reported(string argument)
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, argument);
        host.Unit(pid: kubelet.Id);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal("KubeletDropInOverridden", error.ErrorId);
        Assert.Contains(KubeletOptions.DefaultDropInPath, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_configuration_path_with_a_space_is_one_argument()
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, "--config=/etc/my kubelet.yaml");
        host.Unit(pid: kubelet.Id);

        EtcdKubeletService service = await InstallAsync(host, new KubeletOptions(ConfigPath: "/etc/my kubelet.yaml"));

        Assert.Equal(EtcdChange.Created, service.Status);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_crash_loop_fails_with_the_last_journal_entries_of_the_kubelet(string shell)
    {
        await using TestHost host = await WithKubeletAsync(shell);
        host.Unit(active: "activating", sub: "auto-restart", pid: 0);
        const string end =
            """E1127 05:19:51.750000    1234 run.go:74] "command failed" """
            + """err="failed to run Kubelet: running with swap on is not supported" """;
        host.Journal(
            "I1127 05:19:51.700000    1234 server.go:1] \"Kubelet version\" v1.36.3\n" + end + "\n",
            "kubelet.service: Failed with result 'exit-code'.\n");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal("KubeletNotRunning", error.ErrorId);
        Wording.Approve(error.Message);
        Assert.Equal("infra0", Assert.IsType<EtcdMember>(error.Subject).Name);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task A_kubelet_that_opens_its_port_and_then_exits_fails_the_installation(bool wasOpen, bool etcdVerifiesKubelet)
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(pid: kubelet.Id);
        host.Install("sleep", $"unit={host.Root}/unit; case $1 in 0.0*) /usr/bin/sleep $1 ;; *) {Becomes("failed", "failed", 0)} ;; esac");
        string opens = wasOpen ? "true" : $"/usr/bin/grep -qs ^restart {host.Root}/systemctl.log";
        host.Install("grep", $"case $* in *:2808*) {opens} ;; *) exec /usr/bin/grep \"$@\" ;; esac");
        ChangeTools tools =
            new(OperationLog.Silent) { KubeletTimeout = TimeSpan.FromSeconds(1), EtcdVerifiesKubelet = etcdVerifiesKubelet };

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => KubeletInstaller.InstallAsync(host.Session, TestHost.FirstMember(Samples.Guide()), new(), tools, default));

        Assert.Equal("KubeletNotRunning", error.ErrorId);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_wait_ends_early_if_the_current_kubelet_process_logs_that_it_has_started(bool isItsOwn)
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(pid: kubelet.Id);
        host.Install("sleep", $"echo $1 >> {host.Root}/slept");
        host.Install("journalctl", $"[ $1 {(isItsOwn ? "!=" : "=")} _PID={kubelet.Id} ] || echo '\"Starting Kubelet Plugin Manager\"'");

        await InstallAsync(host);

        Assert.Equal(isItsOwn ? 1 : 6, File.ReadAllLines($"{host.Root}/slept").Length);
    }

    [Fact]
    public async Task A_kubelet_whose_PID_keeps_changing_fails_the_installation()
    {
        await using TestHost host = await WithKubeletAsync();
        host.Unit();
        host.Install("systemctl", $$"""
            case $1 in
                show) n=$(cat {{host.Root}}/count 2>/dev/null || echo 1); echo $((n + 1)) > {{host.Root}}/count
                      printf 'LoadState=loaded\nActiveState=active\nSubState=running\nUnitFileState=enabled\nMainPID=%s\n' \
                          "$((n + 100000))" ;;
            esac
            """);
        host.Journal("", "kubelet.service: Main process exited, code=killed, status=9/KILL\n");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal("KubeletNotRunning", error.ErrorId);
        Assert.EndsWith("status=9/KILL", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_journal_the_error_ends_with_the_systemctl_output()
    {
        await using TestHost host = await WithKubeletAsync();
        host.Unit(active: "failed", sub: "failed", onRestart: "echo 'Failed to restart kubelet.service: Unit is bad.' >&2; exit 1");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.EndsWith("Failed to restart kubelet.service: Unit is bad.", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("not-found", "inactive", "KubeletServiceNotFound")]
    [InlineData("masked", "inactive", "KubeletMasked")]
    public async Task A_missing_or_masked_unit_is_refused_before_any_change(string load, string active, string errorId)
    {
        await using TestHost host = await WithKubeletAsync();
        host.Unit(load, active, "dead", "");
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal(errorId, error.ErrorId);
        Assert.Contains(TestHost.HostName, error.Message, StringComparison.Ordinal);
        Assert.Equal(before, host.Snapshot());
        Assert.Empty(host.SystemctlCalls);
    }

    [Fact]
    public async Task A_missing_kubelet_binary_is_refused_before_any_change()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Assert.SkipWhen(File.Exists("/usr/bin/kubelet"), "this machine has a kubelet");
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal("KubeletBinaryNotFound", error.ErrorId);
        Assert.Equal(before, host.Snapshot());
    }

    [Fact]
    public async Task A_unit_that_cannot_be_enabled_is_a_warning()
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(file: "disabled", pid: kubelet.Id);
        host.Install("sed", "case $* in -i*) exit 1 ;; esac; exec /usr/bin/sed \"$@\"");
        List<string> warnings = [];

        await InstallAsync(host, log: new OperationLog(_ => { }, warnings.Add));

        Wording.Approve(warnings);
    }

    [Fact]
    public async Task A_host_without_systemd_fails_with_the_systemctl_error()
    {
        await using TestHost host = await WithKubeletAsync();
        host.Install("systemctl", "echo 'System has not been booted with systemd as init system (PID 1).' >&2; exit 1");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host));

        Assert.Equal("RemoteCommandFailed", error.ErrorId);
        Assert.EndsWith("System has not been booted with systemd as init system (PID 1).", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_kubelet_gets_flags_and_no_configuration_file()
    {
        await using TestHost host = await WithKubeletAsync(version: "v1.22.17");
        string[] arguments = ["--address=127.0.0.1", "--pod-manifest-path=/etc/kubernetes/manifests", "--cgroup-driver=systemd"];
        using HostProcess kubelet = Kubelet(host, arguments);
        host.Unit(pid: kubelet.Id);

        EtcdKubeletService service = await InstallAsync(host);

        Assert.Equal(
            (EtcdKubeletGeneration.Flags115, (string?)null, "systemd", "v1.22.17"),
            (service.Generation, service.ConfigPath, service.CgroupDriver, service.KubeletVersion));
        Assert.Contains(
            $"\nExecStart=/usr/bin/kubelet {string.Join(' ', arguments)}\n",
            host.Read(KubeletOptions.DefaultDropInPath),
            StringComparison.Ordinal);
        Assert.False(File.Exists(host[KubeletOptions.DefaultConfigPath]));
        MakeOlder(host, KubeletOptions.DefaultDropInPath);
        Assert.Equal(EtcdChange.Unchanged, (await InstallAsync(host)).Status);
    }

    [Fact]
    public async Task Switching_to_flags_restarts_the_kubelet_without_the_configuration_file()
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess configured = Kubelet(host, Argument);
        host.Unit(pid: configured.Id);
        await InstallAsync(host);
        string[] arguments = ["--address=127.0.0.1", "--pod-manifest-path=/etc/kubernetes/manifests", "--cgroup-driver=systemd"];
        using HostProcess flagged = Kubelet(host, arguments);
        host.Unit(pid: configured.Id, onRestart: Becomes("active", "running", flagged.Id));

        EtcdKubeletService service = await InstallAsync(host, new KubeletOptions(Generation: EtcdKubeletGeneration.Flags115));

        Assert.Equal((EtcdChange.Updated, EtcdKubeletGeneration.Flags115), (service.Status, service.Generation));
        Assert.Equal(EtcdChange.Restarted, service.Steps[^1].Change);
        Wording.Approve(service.Steps[^1].Reason);
        Assert.DoesNotContain("--config", host.Read(KubeletOptions.DefaultDropInPath), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_kubelet_that_runs_without_a_required_flag_is_reported_with_that_flag()
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, "--address=127.0.0.1", "--pod-manifest-path=/etc/kubernetes/manifests");
        host.Unit(pid: kubelet.Id);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => InstallAsync(host, new KubeletOptions(Generation: EtcdKubeletGeneration.Flags115)));

        Assert.Equal("KubeletDropInOverridden", error.ErrorId);
        Assert.Contains("--cgroup-driver=systemd", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/busybox")]
    public async Task The_kubelet_binary_is_taken_from_its_unit_or_found_in_opt(string shell)
    {
        await using TestHost host = await WithKubeletAsync(shell, program: "/opt/bin/kubelet");
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(pid: kubelet.Id);
        await InstallAsync(host);
        Assert.Contains("\nExecStart=/opt/bin/kubelet --config=", host.Read(KubeletOptions.DefaultDropInPath), StringComparison.Ordinal);

        string own = Path.Combine(host.Root, "own/kubelet");
        host.Write(own, "#!/bin/sh\necho Kubernetes v1.36.3\n", "755");
        File.WriteAllText(Path.Combine(host.Root, "kubelet.service"), $"[Service]\nExecStart=-{own} --config=/x\n");
        File.AppendAllText(Path.Combine(host.Root, "unit"), $"FragmentPath={host.Root}/kubelet.service\n");
        await InstallAsync(host);
        Assert.Contains($"\nExecStart={own} --config=", host.Read(KubeletOptions.DefaultDropInPath), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_node_name_or_cgroup_v1_is_refused_before_any_change()
    {
        await using TestHost host = await WithKubeletAsync();
        File.Delete(Path.Combine(host.Root, "cgroup/cgroup.controllers"));
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(pid: kubelet.Id);
        string before = host.Snapshot();

        host.Write("/run/hostname", "etcd_1\n");
        File.AppendAllText(Path.Combine(host.Root, "before"), "mount --bind /run/hostname /proc/sys/kernel/hostname\n");
        Assert.Equal("NodeNameInvalid", (await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host))).ErrorId);
        host.Write("/run/hostname", "infra0\n");
        Assert.Equal("CgroupV1Unsupported", (await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host))).ErrorId);
        Assert.Equal(before, host.Snapshot());

        await InstallAsync(host, new KubeletOptions(Setting: """{"failCgroupV1":false}"""));
        Assert.EndsWith("\nfailCgroupV1: false\n", host.Read(KubeletOptions.DefaultConfigPath), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/busybox")]
    public async Task Customized_files_are_reported_and_kept_under_another_name(string shell)
    {
        const string DropIn =
            "[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=/etc/systemd/system/kubelet.service.d/kubelet.conf "
            + "--pod-infra-container-image=r/pause:3.2\n";
        await using TestHost host = await WithKubeletAsync(shell);
        host.Write(KubeletOptions.DefaultDropInPath, DropIn, "640");
        host.Write(KubeletOptions.GuideConfigPath, "kind: KubeletConfiguration\nfailSwapOn: false\n");
        host.Write(KubeletOptions.DefaultConfigPath, "kind: KubeletConfiguration\ncgroupDriver: cgroupfs\n");
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(pid: kubelet.Id);
        List<string> warnings = [];

        EtcdKubeletService service = await InstallAsync(host, log: new OperationLog(_ => { }, warnings.Add));

        string kept = Assert.Single(
            Directory.GetFiles(host["/etc/systemd/system/kubelet.service.d"]), f => !f.EndsWith(".conf", StringComparison.Ordinal));
        Assert.Equal((DropIn, "0:0 640 regular file"), (File.ReadAllText(kept), host.Stat(kept)));
        Wording.Approve(service.Steps.Single(s => s.Target == KubeletOptions.DefaultDropInPath)
            .Reason.Replace(kept[host.Root.Length..], "<kept file>", StringComparison.Ordinal));
        Assert.Equal(["kubelet-etcd.yaml"], Directory.GetFiles(host["/etc/kubernetes"]).Select(Path.GetFileName));
        Assert.Contains(warnings, w => Regex.IsMatch(w, "20-etcd-service-manager.conf .*--pod-infra-container-image"));
        Assert.Contains(warnings, w => Regex.IsMatch(w, "/kubelet.conf .*failSwapOn"));

        warnings.Clear();
        await InstallAsync(host, log: new OperationLog(_ => { }, warnings.Add));
        Assert.DoesNotContain(warnings, w => w.Contains(" sets ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("v1.15.0", EtcdKubeletGeneration.Flags113, null, "KubeletFlagRemoved")]
    [InlineData("v1.26.1", EtcdKubeletGeneration.ConfigFile, null, "KubeletFieldUnsupported")]
    [InlineData("v1.33.1", EtcdKubeletGeneration.Auto, "cgroupfs", "CgroupDriverMismatch")]
    public async Task An_incompatible_generation_or_cgroup_driver_is_refused_before_any_change(
        string version, EtcdKubeletGeneration generation, string? driver, string errorId)
    {
        List<Socket> sockets = [];
        await using TestHost host = await WithKubeletAsync(version: version, sockets: sockets);
        using Socket socket = Assert.Single(sockets);
        host.Install(
            "containerd",
            "case $1 in config) printf '[plugins.cri.containerd.runtimes.runc.options]\\nSystemdCgroup = true\\n' ;; "
                + "*) echo containerd 1.7.2 ;; esac");
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => InstallAsync(host, new KubeletOptions(Generation: generation, CgroupDriver: driver)));

        Assert.Equal(errorId, error.ErrorId);
        Assert.Equal(before, host.Snapshot());
        Assert.Empty(host.SystemctlCalls);
    }

    [Theory]
    [InlineData("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--resolv-conf=/s3cret --v=2", true)]
    [InlineData("/etc/sysconfig/kubelet", "KUBELET_EXTRA_ARGS=\"--resolv-conf=/s3cret --v=2\"", true)]
    [InlineData("/etc/sysconfig/kubelet", "KUBELET_EXTRA_ARGS=", false)]
    [InlineData("/etc/default/kubelet", "# KUBELET_EXTRA_ARGS=--resolv-conf=/s3cret", false)]
    public async Task Only_the_first_installation_warns_that_the_flags_in_KUBELET_EXTRA_ARGS_no_longer_apply(
        string path, string line, bool hasFlags)
    {
        await using TestHost host = await WithKubeletAsync();
        using HostProcess kubelet = Kubelet(host, Argument);
        host.Unit(active: "activating", sub: "auto-restart", onRestart: Becomes("active", "running", kubelet.Id));
        host.Write(path, line + "\n");

        string[] first = await WarningsAsync();
        await InstallAsync(host);

        Assert.Equal(hasFlags ? [$"The file {path} sets --resolv-conf, --v"] : [], first.Select(warning => warning.Split(". ")[0]));
        Assert.Empty(await WarningsAsync());

        async Task<string[]> WarningsAsync()
        {
            KubeletDecision decision = await host.Session.QueryAsync(
                KubeletInstaller.Query(TestHost.FirstMember(Samples.Guide()), new KubeletOptions()), TestContext.Current.CancellationToken);
            return [.. decision.Settings.Warnings.Where(warning => warning.Contains("KUBELET_EXTRA_ARGS", StringComparison.Ordinal))];
        }
    }

    internal static async Task<TestHost> WithKubeletAsync(
        string shell = "/usr/bin/dash", string version = "v1.36.3", List<Socket>? sockets = null, string program = "/usr/bin/kubelet")
    {
        TestHost host = await KubeletFactsTests.HostAsync(sockets ?? [], shell, sockets is null ? [] : ["containerd/containerd.sock"]);
        string folder = Directory.CreateDirectory(Path.Combine(host.Root, "usr-bin")).FullName;
        host.Write(Path.Combine(folder, "kubelet"), $"#!/bin/sh\necho Kubernetes {version}\n", "755");
        string place = program.StartsWith("/opt/", StringComparison.Ordinal)
            ? $"mount -t tmpfs tmpfs /opt && mkdir -p /opt/bin && cp {folder}/kubelet {program}"
            : $"mount -t overlay overlay -o lowerdir={folder}:/usr/bin /usr/bin";
        host.Around($"{KubeletFactsTests.OwnFolders} && {place}");
        host.KubeletPort(isOpen: true);
        return host;
    }

    // A process with a kubelet's arguments.
    private static HostProcess Kubelet(TestHost host, params string[] arguments)
        => host.Start(["/bin/sh", "-c", "read -r line; :", "kubelet", .. arguments]);

    // The fake kubelet starts before its files are written. Backdate the files, because a restarted kubelet is newer than they are.
    private static void MakeOlder(TestHost host, params string[] files)
    {
        foreach (string file in files)
        {
            File.SetLastWriteTimeUtc(host[file], DateTime.UtcNow.AddMinutes(-10));
        }
    }

    private static string Becomes(string active, string sub, int pid)
        => $"sed -i -e s/^ActiveState=.*/ActiveState={active}/ -e s/^SubState=.*/SubState={sub}/ -e s/^MainPID=.*/MainPID={pid}/ $unit";

    private static Task<EtcdKubeletService> InstallAsync(TestHost host, KubeletOptions? options = null, OperationLog? log = null)
        => KubeletInstaller.InstallAsync(
            host.Session, TestHost.FirstMember(Samples.Guide()), options ?? new KubeletOptions(),
            new ChangeTools(log ?? OperationLog.Silent) { KubeletTimeout = TimeSpan.FromSeconds(1) },
            TestContext.Current.CancellationToken);
}
