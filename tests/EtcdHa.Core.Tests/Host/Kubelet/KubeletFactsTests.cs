using System.Net.Sockets;
using System.Text;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Tests.Host.Kubelet;

/// <summary>Runs the real script on a host with fake runtime sockets, programs and configuration files.</summary>
[Integration]
public sealed class KubeletFactsTests : IDisposable
{
    private readonly List<Socket> _sockets = [];

    public void Dispose()
    {
        foreach (Socket socket in _sockets)
        {
            socket.Dispose();
        }
    }

    public static TheoryData<string> Shells => ["/usr/bin/dash", "/usr/bin/bash", "/usr/bin/busybox"];

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task A_host_without_a_runtime_reports_none(string shell)
    {
        await using TestHost host = await HostAsync(shell);
        Assert.Empty(await ObserveAsync(host));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task The_containerd_configuration_dump_takes_precedence_over_its_file(string shell)
    {
        await using TestHost host = await HostAsync(shell, "containerd/containerd.sock");
        host.Install("containerd", """
            case "$*" in
                --version) echo 'containerd containerd.io v2.1.3 c787fb98911740dd3ff2d0e45ce88cdf01410486' ;;
                "config dump") printf '%s\n' "version = 3" "disabled_plugins = []" "required_plugins = ['cri']" \
                    "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]" \
                    "  SystemdCgroup = true" "  password = 'sesame'" ;;
            esac
            """);
        host.Write("/etc/containerd/config.toml", "disabled_plugins = ['cri']\n");

        Assert.Equal([Containerd("systemd", new Version(2, 1, 3))], await ObserveAsync(host));
        Assert.DoesNotContain("sesame", Answer(host), StringComparison.Ordinal);
    }

    /// <summary>Each golden file is the dump of golden/containerd/config.toml by that containerd version.</summary>
    [Theory]
    [InlineData("1.4.13", "/usr/bin/dash")]
    [InlineData("1.6.20", "/usr/bin/busybox")]
    [InlineData("1.7.24", "/usr/bin/bash")]
    [InlineData("2.1.9", "/usr/bin/dash")]
    public async Task The_dump_of_a_real_containerd_is_parsed_and_its_passwords_stay_on_the_host(string version, string shell)
    {
        await using TestHost host = await HostAsync(shell, "containerd/containerd.sock");
        host.Install(
            "containerd", $"[ \"$1\" = --version ] && echo containerd {version} || cat {Golden.PathOf($"containerd/{version}.toml")}");
        host.Write("/etc/containerd/config.toml", Golden.Text("containerd/config.toml"));

        ObservedRuntime runtime = Assert.Single(await ObserveAsync(host));

        string? mirrors = version == "1.4.13" ? "docker.io" : null;
        Assert.Equal(
            Containerd("systemd", Version.Parse(version)) with { SandboxImage = "registry.example/pause:3.9", InlineMirrors = mirrors },
            runtime);
        Assert.DoesNotContain("sesame", Answer(host), StringComparison.Ordinal);
        Assert.DoesNotContain("username", Answer(host), StringComparison.Ordinal);
    }

    /// <summary>Each golden file is the dump by a Debian containerd that had the folder as its /etc/containerd.</summary>
    [Theory]
    [InlineData("dotted", "1.7.24", "systemd", "registry.example/pause:3.9")]
    [InlineData("imports", "1.7.24", "systemd", "registry.example/pause:3.9")]
    [InlineData("imports-replace", "1.7.24", "cgroupfs", "registry.example/pause:3.9")] // An import replaces the plugin's section.
    [InlineData("imports-replace", "2.1.9", "systemd", "registry.example/pause:3.9")] // This version merges the sections.
    [InlineData("version3-old-section", "2.1.9", "cgroupfs", "registry.k8s.io/pause:3.10")]
    [InlineData("legacy-systemd-cgroup", "1.7.24", null, "registry.k8s.io/pause:3.8")]
    [InlineData("legacy-systemd-cgroup", "2.1.9", "cgroupfs", "registry.k8s.io/pause:3.10")]
    public async Task The_driver_and_sandbox_image_are_those_that_containerd_actually_uses(
        string folder, string version, string? driver, string image)
    {
        await using TestHost host = await HostAsync("/usr/bin/dash", "containerd/containerd.sock");
        host.Write("/etc/containerd/config.toml", Golden.Text($"containerd/{folder}/config.toml"));
        ObservedRuntime dumped = await WithDumpAsync($"cat {Golden.PathOf($"containerd/{folder}/{version}.toml")}");

        Assert.Equal((driver, image), (dumped.ServesCri ? dumped.CgroupDriver : null, dumped.SandboxImage));

        // Without a dump, EtcdHa parses the file itself. That parser knows neither imports nor the default image.
        if (!folder.StartsWith("imports", StringComparison.Ordinal))
        {
            Assert.Equal(dumped, await WithDumpAsync("false") with { SandboxImage = image });
        }

        async Task<ObservedRuntime> WithDumpAsync(string dump)
        {
            host.Install("containerd", $"[ \"$1\" = --version ] && echo containerd {version} || {dump}");
            return Assert.Single(await ObserveAsync(host));
        }
    }

    [Fact]
    public async Task A_password_on_the_same_line_as_a_setting_stays_on_the_host()
    {
        await using TestHost host = await HostAsync("/usr/bin/dash", "containerd/containerd.sock");
        host.Write(
            "/etc/containerd/config.toml",
            "plugins = { cri = { sandbox_image = 'p', registry = { configs = { r = { auth = { password = 'sesame' } } } } } }\n");
        await ObserveAsync(host);
        Assert.DoesNotContain("sesame", Answer(host), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--config", "/etc/own.toml")]
    [InlineData("--config=/etc/own.toml")]
    public async Task The_configuration_file_is_the_one_that_the_running_containerd_was_started_with(params string[] arguments)
    {
        await using TestHost host = await HostAsync("/usr/bin/dash", "containerd/containerd.sock");
        using HostProcess running = host.Start(["/bin/sh", "-c", "read -r line; :", "containerd", .. arguments]);
        host.Unit(pid: running.Id);
        host.Write("/etc/own.toml", "[plugins.cri]\nsandbox_image = 'r.example/pause:1'\n");
        Assert.Equal("r.example/pause:1", Assert.Single(await ObserveAsync(host)).SandboxImage);
        host.Install("containerd", "[ \"$*\" = '--config /etc/own.toml config dump' ] && echo 'plugins.cri.sandbox_image = \"dumped\"'");
        Assert.Equal("dumped", Assert.Single(await ObserveAsync(host)).SandboxImage);
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task Without_the_containerd_binary_its_file_is_read_and_its_passwords_stay_on_the_host(string shell)
    {
        await using TestHost host = await HostAsync(shell, "containerd/containerd.sock");
        host.Write("/etc/containerd/config.toml", """
            version = 2
            disabled_plugins = [
              "io.containerd.grpc.v1.cri",
              "other"
            ]
            [plugins."io.containerd.grpc.v1.cri".registry.configs."r".auth]
              password = "sesame"
            [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
              SystemdCgroup = true
            """, "600");

        Assert.Equal([Containerd("systemd") with { ServesCri = false }], await ObserveAsync(host));
        Assert.DoesNotContain("sesame", Answer(host), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_driver_of_containerd_is_cgroupfs_without_a_file_and_unknown_without_a_binary()
    {
        await using TestHost host = await HostAsync("/usr/bin/dash", "containerd/containerd.sock");
        Assert.Equal([Containerd(null)], await ObserveAsync(host));
        host.Install("containerd", "[ \"$1\" != config ] && echo containerd github.com/containerd/containerd 1.6.20~ds1 || exit 1");
        Assert.Equal([Containerd("cgroupfs")], (await ObserveAsync(host)).Select(r => r with { Version = null }));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task The_CRI_O_driver_is_queried_or_read_from_its_files_in_name_order(string shell)
    {
        await using TestHost host = await HostAsync(shell, "crio/crio.sock");
        Assert.Equal("systemd", Assert.Single(await ObserveAsync(host)).CgroupDriver);
        host.Write("/etc/crio/crio.conf", "[crio.runtime]\n# cgroup_manager = \"none\"\n");
        host.Write("/etc/crio/crio.conf.d/20-b.conf", "[crio.runtime]\ncgroup_manager = \"cgroupfs\"\n");
        host.Write("/etc/crio/crio.conf.d/10-a.conf", "[crio.runtime]\ncgroup_manager = \"systemd\"\n");
        Assert.Equal("cgroupfs", Assert.Single(await ObserveAsync(host)).CgroupDriver);
        host.Install("crio", "[ \"$*\" = 'status config' ] && printf '[crio]\\n  [crio.runtime]\\n    cgroup_manager = \"systemd\"\\n'");
        Assert.Equal("systemd", Assert.Single(await ObserveAsync(host)).CgroupDriver);
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task The_CRI_O_sandbox_image_is_queried_or_read_from_its_files(string shell)
    {
        await using TestHost host = await HostAsync(shell, "crio/crio.sock");
        host.Write("/etc/crio/crio.conf", "[crio.image]\npause_image = \"a\"\npause_image_auth_file = \"/x\"\n");
        host.Write("/etc/crio/crio.conf.d/10-crio.conf", "[crio.image]\n  pause_image=\"r.example/pause:1\"\n");
        host.Write("/etc/crio/crio.conf.d/20-more.conf", "[crio.image]\n# pause_image = \"b\"\n");
        Assert.Equal("r.example/pause:1", Assert.Single(await ObserveAsync(host)).SandboxImage);
        host.Install("crio", "[ \"$*\" = config ] && printf '# [crio.image]\\n# pause_image = \"the/default\"\\n'");
        Assert.Equal("the/default", Assert.Single(await ObserveAsync(host)).SandboxImage);
    }

    [Fact]
    public async Task The_sandbox_image_of_Docker_comes_from_the_kubelet_and_that_of_cri_dockerd_from_its_own_flag()
    {
        await using TestHost host = await HostAsync("/usr/bin/dash", "docker.sock", "cri-dockerd.sock");
        host.Install(
            "cri-dockerd", "[ \"$1\" = --help ] && echo '      --pod-infra-container-image string   The image (default \"its/default\")'");
        Assert.Equal(["its/default", null], (await ObserveAsync(host)).Select(r => r.SandboxImage));
        using HostProcess running = host.Start("/bin/sh", "-c", "read -r line; :", "x", "--pod-infra-container-image=r.example/pause:1");
        host.Unit(pid: running.Id);
        Assert.Equal(["r.example/pause:1", "r.example/pause:1"], (await ObserveAsync(host)).Select(r => r.SandboxImage));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task The_Docker_driver_is_queried_or_read_from_daemon_json(string shell)
    {
        await using TestHost host = await HostAsync(shell, "docker.sock", "cri-dockerd.sock");
        Assert.Equal([(EtcdContainerRuntime.CriDockerd, null), (EtcdContainerRuntime.Docker, (string?)null)], await DriversAsync(host));
        host.Write("/etc/docker/daemon.json", "{ \"exec-opts\": [\"native.cgroupdriver=systemd\"], \"log-driver\": \"none\" }");
        Assert.Equal(
            [(EtcdContainerRuntime.CriDockerd, "systemd"), (EtcdContainerRuntime.Docker, (string?)"systemd")], await DriversAsync(host));
        host.Install("docker", "[ \"$*\" = 'info --format {{.CgroupDriver}}' ] && echo cgroupfs");
        Assert.Equal(
            [(EtcdContainerRuntime.CriDockerd, "cgroupfs"), (EtcdContainerRuntime.Docker, (string?)"cgroupfs")], await DriversAsync(host));
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "cgroupfs")]
    public async Task Docker_beside_containerd_is_queried_only_if_it_already_runs(bool isRunning, string? driver)
    {
        await using TestHost host = await HostAsync("/usr/bin/dash", "containerd/containerd.sock", "docker.sock");
        string systemctl = File.ReadAllText(Path.Combine(host.Shell.Bin, "systemctl"));
        host.Install("systemctl", $"[ \"$*\" != 'is-active -q docker.service' ] || exit {(isRunning ? 0 : 3)}\n{systemctl}");
        host.Install("docker", "touch /etc/docker-was-queried; echo cgroupfs");

        Assert.Contains((EtcdContainerRuntime.Docker, driver), await DriversAsync(host));
        Assert.Equal(isRunning, File.Exists(host["/etc/docker-was-queried"]));
    }

    [Fact]
    public async Task All_runtimes_are_detected_without_changing_the_host()
    {
        await using TestHost host =
            await HostAsync("/usr/bin/dash", "containerd/containerd.sock", "crio/crio.sock", "cri-dockerd.sock", "docker.sock");
        string before = host.Snapshot();
        Assert.Equal(Enum.GetValues<EtcdContainerRuntime>(), (await ObserveAsync(host)).Select(r => r.Runtime));
        Assert.Equal(before, host.Snapshot());
    }

    /// <summary>Creates a host whose /run has only these sockets. As on current distributions, /var/run links to /run.</summary>
    internal static async Task<TestHost> HostAsync(List<Socket> sockets, string shell, params string[] names)
    {
        TestHost host = await TestHost.CreateAsync(shell);
        string run = Directory.CreateDirectory(Path.Combine(host.Root, "run")).FullName;
        foreach (string path in names.Select(name => Path.Combine(run, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Bind(new UnixDomainSocketEndPoint(path));
            sockets.Add(socket);
        }

        host.Around(OwnFolders);
        return host;
    }

    /// <summary>Hides the programs in this machine's /usr/local.</summary>
    internal const string OwnFolders = "mount -t tmpfs tmpfs /usr/local";

    private static ObservedRuntime Containerd(string? driver, Version? version = null)
        => new(EtcdContainerRuntime.Containerd, "/var/run/containerd/containerd.sock", driver, version);

    private static async Task<IReadOnlyList<ObservedRuntime>> ObserveAsync(TestHost host)
        => (await host.Session.QueryAsync(KubeletFacts.Query, TestContext.Current.CancellationToken)).Runtimes;

    private static async Task<(EtcdContainerRuntime, string?)[]> DriversAsync(TestHost host)
        => [.. (await ObserveAsync(host)).Select(r => (r.Runtime, r.CgroupDriver))];

    private static string Answer(TestHost host) => Encoding.UTF8.GetString(host.Traffic[^1].Result!.Output.Span);

    private Task<TestHost> HostAsync(string shell, params string[] names) => HostAsync(_sockets, shell, names);
}
