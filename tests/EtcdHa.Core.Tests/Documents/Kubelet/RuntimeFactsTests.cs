using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Tests.Documents.Kubelet;

public sealed class RuntimeFactsTests
{
    // The table names of the CRI plugin and its runtime options in each version of the configuration file. The expected values come from
    // `containerd config dump` of 1.4.13, 1.6.20, 1.7.24 and 2.1.9.
    private const string V1 = "[plugins.cri.containerd.runtimes.runc.options]\n";
    private const string V2 = "version = 2\n" + V2Options;
    private const string V2Plugin = "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\"]\n";
    private const string V2Options = "[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.runc.options]\n";
    private const string V3 = "version = 3\n[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]\n";

    [Theory]
    [InlineData(V1 + "SystemdCgroup = true", "systemd")]
    [InlineData(V2 + "  SystemdCgroup = true", "systemd")]
    [InlineData(V3 + "  SystemdCgroup = true", "systemd")]
    [InlineData("  [ plugins.cri.containerd.runtimes.runc.options ]\n\tSystemdCgroup=true # why not", "systemd")]
    [InlineData("[plugins.cri.containerd.runtimes.runc]\n options = { \"SystemdCgroup\" = true }", "systemd")]
    [InlineData("version = 3\nplugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options.SystemdCgroup = true", "systemd")]
    [InlineData(
        "[plugins.cri.containerd]\ndefault_runtime_name = 'kata.v2'\n"
            + "[plugins.cri.containerd.runtimes.'kata.v2'.options]\nSystemdCgroup = true\n"
            + V1 + "SystemdCgroup = false",
        "systemd")]
    [InlineData(V2 + "SystemdCgroup = false", "cgroupfs")]
    [InlineData(V2 + "# SystemdCgroup = true", "cgroupfs")]
    [InlineData("[plugins.cri.containerd.runtimes.gvisor.options]\nSystemdCgroup = true", "cgroupfs")]
    [InlineData("[plugins.cri.containerd.untrusted_workload_runtime.options]\nSystemdCgroup = true", "cgroupfs")]
    [InlineData("", "cgroupfs")]
    [InlineData("]][[ = \"\u0000'\n[plugins.", null)]
    public void The_cgroup_driver_of_containerd_is_read_from_its_default_runtime(string config, string? driver)
        => Assert.Equal(driver, Containerd(config).CgroupDriver);

    [Theory]
    [InlineData(V3 + "SystemdCgroup = false\n" + V2Options + "SystemdCgroup = true")]
    [InlineData("version = 3\n" + V2Options + "SystemdCgroup = true")]
    [InlineData(V2Options + "SystemdCgroup = true")]
    [InlineData("version = 2\n" + V1 + "SystemdCgroup = true")]
    public void Options_under_the_plugin_name_of_another_configuration_version_are_ignored(string config)
        => Assert.Equal("cgroupfs", Containerd(config).CgroupDriver);

    [Theory]
    [InlineData("1.3.7", V2Plugin + "systemd_cgroup = true", false, "systemd")]
    [InlineData("1.7.24", V2Plugin + "systemd_cgroup = true", false, "systemd")]
    [InlineData("1.7.24", "[plugins.cri]\nsystemd_cgroup = true", false, "systemd")]
    [InlineData(null, V2Plugin + "systemd_cgroup = true", false, "systemd")]
    [InlineData("1.2.13", "[plugins.cri]\nsystemd_cgroup = true", true, "systemd")]
    [InlineData(null, "[plugins.cri]\nsystemd_cgroup = true", true, "systemd")]
    [InlineData(
        "1.6.20",
        V2Plugin + "systemd_cgroup = true\ncontainerd.runtimes.runc.runtime_type = 'io.containerd.runtime.v1.linux'",
        true,
        "systemd")]
    [InlineData("1.7.24", V2Plugin + "systemd_cgroup = false", true, "cgroupfs")]
    [InlineData("2.1.9", V2Plugin + "systemd_cgroup = true", true, "cgroupfs")]
    public void The_legacy_systemd_cgroup_flag_stops_the_CRI_plugin_from_loading_in_containerd_1_3_to_1_7(
        string? version, string config, bool servesCri, string driver)
    {
        ObservedRuntime runtime = Containerd(config, version);
        Assert.Equal((servesCri, !servesCri, driver), (runtime.ServesCri, runtime.HasUnsupportedCgroupFlag, runtime.CgroupDriver));
    }

    [Theory]
    [InlineData("disabled_plugins = [\"cri\"]", false)]
    [InlineData("version = 2\ndisabled_plugins = [\n  'io.containerd.grpc.v1.cri', # Docker\n]", false)]
    [InlineData("version = 3\ndisabled_plugins = ['io.containerd.cri.v1.images']", false)]
    [InlineData("disabled_plugins = ['io.containerd.snapshotter.v1.btrfs']", true)]
    [InlineData("#disabled_plugins = [\"cri\"]", true)]
    [InlineData("disabled_plugins = [", true)]
    public void A_disabled_CRI_plugin_of_containerd_is_detected(string config, bool servesCri)
        => Assert.Equal(servesCri, Containerd(config).ServesCri);

    [Theory]
    [InlineData("[plugins.cri]\nsandbox_image = 'r.example/pause:1'", "r.example/pause:1")]
    [InlineData(V2Plugin + "sandbox_image = 'r.example/pause:1'", "r.example/pause:1")]
    [InlineData("version = 3\n[plugins.'io.containerd.cri.v1.images'.pinned_images]\nsandbox = 'r.example/pause:1'", "r.example/pause:1")]
    [InlineData("version = 3\n[plugins.'io.containerd.grpc.v1.cri']\nsandbox_image = 'r.example/pause:1'", null)]
    [InlineData(V2Plugin + "sandbox_image = \"\\u001b[31m\"", null)]
    [InlineData(V2Plugin + "sandbox_image = ''", null)]
    public void The_sandbox_image_is_read_from_the_key_that_containerd_uses(string config, string? image)
        => Assert.Equal(image, Containerd(config).SandboxImage);

    // Source: cmd/containerd/command/config.go. Before 2.0.6, the dump converts nothing, and has the defaults of format 3.
    [Theory]
    [InlineData("2.0.0", "sandbox_image = 'own/pause:1'", "own/pause:1", "/own")]
    [InlineData("2.0.5", "sandbox_image = 'own/pause:1'", "own/pause:1", "/own")]
    [InlineData("2.0.5", "", "dumped/pause:2", "/own")]
    [InlineData("2.0.6", "sandbox_image = 'own/pause:1'", "dumped/pause:2", "/dumped")]
    public void The_settings_of_a_format_2_file_count_if_containerd_omits_them_from_its_dump(
        string version, string setting, string image, string registry)
    {
        ObservedRuntime runtime = Assert.Single(RuntimeFacts.Read($"""
            socket|containerd|/s
            containerd-version|v{version}
            containerd-config|version = 2
            containerd-config|[plugins."io.containerd.grpc.v1.cri"]
            containerd-config|registry.config_path = '/own'
            containerd-config|{setting}
            containerd-dump|version = 3
            containerd-dump|[plugins.'io.containerd.cri.v1.images']
            containerd-dump|pinned_images.sandbox = 'dumped/pause:2'
            containerd-dump|registry.config_path = '/dumped'
            """));

        Assert.Equal((image, registry), (runtime.SandboxImage, runtime.RegistryConfigPath));
    }

    [Fact]
    public void Every_runtime_is_read_with_socket_driver_and_version()
    {
        IReadOnlyList<ObservedRuntime> found = RuntimeFacts.Read($$"""
            user|root|root|/root
            socket|containerd|/run/containerd/containerd.sock
            containerd-version|containerd github.com/containerd/containerd/v2 v2.0.5 fb4c30d4ede3531652d86197bf3fc9515e5276d9
            containerd-config|version = 2
            containerd-dump|version = 3
            containerd-dump|[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
            containerd-dump|  SystemdCgroup = true
            socket|crio|/var/run/crio/crio.sock
            crio-config|cgroup_manager = "systemd"
            crio-config|  cgroup_manager = "cgroupfs"
            crio-config|  pause_image = "r.example/pause:1"
            socket|docker|/var/run/docker.sock
            socket|cri-dockerd|/run/cri-dockerd.sock
            docker-driver|cgroupfs
            """);

        Assert.Equal(
            [
                new ObservedRuntime(EtcdContainerRuntime.Containerd, "/run/containerd/containerd.sock", "systemd", new Version(2, 0, 5)),
                new ObservedRuntime(EtcdContainerRuntime.CriO, "/var/run/crio/crio.sock", "cgroupfs")
                {
                    SandboxImage = "r.example/pause:1",
                },
                new ObservedRuntime(EtcdContainerRuntime.Docker, "/var/run/docker.sock", "cgroupfs"),
                new ObservedRuntime(EtcdContainerRuntime.CriDockerd, "/run/cri-dockerd.sock", "cgroupfs"),
            ],
            found);
    }

    [Theory]
    [InlineData("crio", null, "systemd")]
    [InlineData("crio", "crio-config|cgroup_manager = \"wat\"", null)]
    [InlineData("docker", "docker-driver|", null)]
    [InlineData("docker", "docker-driver|none", null)]
    [InlineData("containerd", null, null)]
    [InlineData("containerd", "containerd-config|", "cgroupfs")]
    [InlineData("containerd", "containerd-version|who knows", "cgroupfs")]
    public void An_unreported_cgroup_driver_is_the_runtime_default_or_unknown(string runtime, string? more, string? driver)
        => Assert.Equal(driver, Assert.Single(RuntimeFacts.Read($"socket|{runtime}|/s\n{more}")).CgroupDriver);

    [Fact]
    public void Random_text_is_parsed_without_an_exception()
    {
        var random = new Random(7);
        string[] words =
        [
            "socket|", "containerd", "|", "/", "\n", "\0", "[", "]", "'", "\"", "=", "containerd-config|", "crio-config|", "docker-driver|",
            "true", "SystemdCgroup", ".", "runtimes", "é", "99999999999.9.9", "containerd-version|", "disabled_plugins",
        ];
        for (int i = 0; i < 5000; i++)
        {
            string text = string.Concat(Enumerable.Range(0, random.Next(40)).Select(_ => words[random.Next(words.Length)]));
            Assert.All(RuntimeFacts.Read(text), r => Assert.StartsWith("/", r.Socket, StringComparison.Ordinal));
            Assert.True(Containerd(text).CgroupDriver is "systemd" or "cgroupfs" or null);
        }
    }

    [Theory]
    [InlineData("v1.33.13", "1.33")]
    [InlineData("1.27.3-gke.100", "1.27")]
    [InlineData("v1.30.2+k3s1", "1.30")]
    [InlineData("v1.9", "1.9")]
    [InlineData("", null)]
    [InlineData("v1.", null)]
    [InlineData("1.999999999999", null)]
    [InlineData("Kubernetes", null)]
    public void The_kubelet_minor_version_is_parsed_from_vendor_version_strings(string text, string? release)
        => Assert.Equal(release, KubeletRelease.Read(text)?.ToString());

    private static ObservedRuntime Containerd(string config, string? version = null) => Assert.Single(RuntimeFacts.Read(
        $"socket|containerd|/s\ncontainerd-version|v{version}\n"
        + $"containerd-config|{config.Replace("\n", "\ncontainerd-config|", StringComparison.Ordinal)}"));
}
