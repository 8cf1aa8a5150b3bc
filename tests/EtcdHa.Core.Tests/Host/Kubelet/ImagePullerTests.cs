using System.Net.Sockets;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Tests.Host.Kubelet.FakeImageTool;

namespace EtcdHa.Core.Tests.Host.Kubelet;

/// <summary>Runs the real scripts against fake image tools.</summary>
[Integration]
[Soak]
public sealed class ImagePullerTests : IDisposable
{
    private const string Image = "registry.k8s.io/etcd:3.6.8-0";

    private readonly List<Socket> _sockets = [];
    private readonly List<string> _warnings = [];

    public void Dispose()
    {
        foreach (Socket socket in _sockets)
        {
            socket.Dispose();
        }
    }

    public static TheoryData<string, string, string, string> Tools => new()
    {
        {
            "crictl",
            "containerd/containerd.sock",
            "--runtime-endpoint unix:///var/run/containerd/containerd.sock "
                + "--image-endpoint unix:///var/run/containerd/containerd.sock inspecti --quiet --output table IMAGE",
            "--runtime-endpoint unix:///var/run/containerd/containerd.sock "
                + "--image-endpoint unix:///var/run/containerd/containerd.sock pull IMAGE"
        },
        {
            "ctr",
            "containerd/containerd.sock",
            "-a /var/run/containerd/containerd.sock -n k8s.io images ls name==IMAGE",
            "-a /var/run/containerd/containerd.sock -n k8s.io images pull IMAGE"
        },
        { "podman", "crio/crio.sock", "image inspect --format {{.Digest}} IMAGE", "pull IMAGE" },
        { "docker", "cri-dockerd.sock", "image inspect --format {{range .RepoDigests}}{{.}} {{end}}{{.Id}} IMAGE", "pull IMAGE" },
    };

    [Theory]
    [InlineData("localhost:5000/etcd:3.5.16-0", "localhost:5000/etcd:3.5.16-0")]
    [InlineData("localhost:5000/etcd:3.5.16-0@sha256:ab", "localhost:5000/etcd@sha256:ab")]
    [InlineData("localhost:5000/etcd@sha256:ab", "localhost:5000/etcd@sha256:ab")]
    [InlineData("team/etcd:3.5", ImageTool.DockerHub + "/team/etcd:3.5")]
    [InlineData("etcd:3.5", ImageTool.DockerHub + "/library/etcd:3.5")]
    public void An_image_has_the_name_under_which_containerd_stores_it(string image, string expected)
        => Assert.Equal(expected, ImageTool.CanonicalName(image));

    [Theory]
    [MemberData(nameof(Tools))]
    public async Task Each_tool_pulls_the_image_only_once(string tool, string socket, string facts, string pull)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", socket);
        Install(host, tool);

        EtcdHostImage first = await PullAsync(host);
        EtcdHostImage second = await PullAsync(host);

        Assert.Equal((EtcdChange.Created, tool, Image, Id), (first.Status, first.Tool, first.Image, first.Digest));
        Assert.Equal((EtcdChange.Unchanged, tool, Image, Id), (second.Status, second.Tool, second.Image, second.Digest));
        string[] calls = [.. Calls(host)
            .Where(c => c.StartsWith(tool, StringComparison.Ordinal) && !c.StartsWith(tool + " info", StringComparison.Ordinal))];
        Assert.Equal(
            new[] { facts, pull, facts, facts }.Select(c => $"{tool} {c.Replace("IMAGE", Image, StringComparison.Ordinal)}"), calls);
        Wording.Approve(_warnings);
    }

    [Theory]
    [InlineData("containerd/containerd.sock", "crictl ctr podman docker", "crictl", false)]
    [InlineData("containerd/containerd.sock", "ctr podman docker", "ctr", false)]
    [InlineData("containerd/containerd.sock", "podman docker", "podman", true)]
    [InlineData("crio/crio.sock", "ctr podman docker", "podman", false)]
    [InlineData("cri-dockerd.sock", "crictl docker", "docker", false)]
    [InlineData("", "podman docker", "podman", false)]
    public async Task The_first_tool_that_shares_the_image_store_is_used_and_any_other_causes_a_warning(
        string socket, string tools, string chosen, bool warns)
    {
        await using TestHost host =
            await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", socket.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        foreach (string tool in tools.Split(' '))
        {
            Install(host, tool);
        }

        Assert.Equal(chosen, (await PullAsync(host)).Tool);
        Assert.Equal(
            warns,
            _warnings.Any(w => w.Contains("podman", StringComparison.Ordinal) && w.Contains("Containerd", StringComparison.Ordinal)));
        Wording.Approve(_warnings);
    }

    [Theory]
    [InlineData("containerd/containerd.sock", "/usr/bin/dash")]
    [InlineData("crio/crio.sock", "/usr/bin/busybox")]
    [InlineData("cri-dockerd.sock", "/usr/bin/bash")]
    public async Task Crictl_pulls_an_absent_image_beside_others_and_reports_its_ID_in_one_form(string socket, string shell)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, shell, socket);
        Install(host, "crictl");
        KubeletFacts facts = await host.Session.QueryAsync(KubeletFacts.Query, TestContext.Current.CancellationToken);
        Assert.Null(await ImagePuller.DigestAsync(host.Session, Image, facts, TestContext.Current.CancellationToken));

        EtcdHostImage pulled = await PullAsync(host);

        Assert.Equal((EtcdChange.Created, Id), (pulled.Status, pulled.Digest));
        Assert.Equal((Id, "crictl"), await ImagePuller.DigestAsync(host.Session, Image, facts, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("crictl", "containerd/containerd.sock")]
    [InlineData("ctr", "containerd/containerd.sock")]
    [InlineData("podman", "crio/crio.sock")]
    [InlineData("docker", "cri-dockerd.sock")]
    public async Task An_image_is_neither_absent_nor_present_if_the_runtime_does_not_answer(string tool, string socket)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", socket);
        Install(host, tool);
        Assert.Equal("", await QueryAsync(host, Image));

        InstallUnanswered(host, tool);

        Assert.Null(await QueryAsync(host, Image));
        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PullAsync(host));
        Wording.Mentions(error.Message, "connection refused");
        Wording.Mentions(error.RecommendedAction, "Test-EtcdHost");
    }

    [Theory]
    [InlineData("team/etcd:3.5", ImageTool.DockerHub + "/team/etcd:3.5")]
    [InlineData(Image + "@" + Id, "registry.k8s.io/etcd@" + Id)]
    public async Task Ctr_finds_an_image_under_the_name_that_the_kubelet_has_stored(string image, string stored)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock");
        Install(host, "ctr", stored);

        Assert.Contains(Id, await QueryAsync(host, image), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_without_an_image_tool_fails_with_the_list_of_supported_tools()
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock");
        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PullAsync(host));
        Assert.Equal("ImageToolNotFound", error.ErrorId);
        Assert.Contains("crictl, ctr, podman, docker", error.Message, StringComparison.Ordinal);
        Assert.Equal("infra0", Assert.IsType<EtcdMember>(error.Subject).Name);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_failed_pull_reports_the_tool_output_without_control_characters(string shell)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, shell, "crio/crio.sock");
        host.Install("crictl", "case $* in *pull*) printf 'pulling\\n\\033[31mmanifest unknown\\033[0m\\007\\n' >&2; exit 1 ;; esac");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PullAsync(host));

        Assert.Equal("ImagePullFailed", error.ErrorId);
        Wording.Approve(error.Message);
    }

    [Fact]
    public async Task The_configured_sandbox_image_is_pulled_too()
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock");
        host.Write(
            "/etc/containerd/config.toml",
            "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\"]\nsandbox_image = \"registry.invalid/pause:3.9\"\n");
        Install(host, "crictl");

        EtcdHostImage result = await PullAsync(host);

        Assert.Equal([Image, "registry.invalid/pause:3.9"], result.Steps.Select(s => s.Target));
        Assert.Equal((Image, EtcdChange.Created), (result.Image, result.Status));

        host.Install("crictl", "case $* in *pull*pause*) echo 'no such host' >&2; exit 1 ;; *inspecti*etcd*) echo there ;; esac");
        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PullAsync(host));
        Assert.Equal("SandboxImagePullFailed", error.ErrorId);
        Wording.Approve(error.Message);
        Assert.Contains("sandbox_image in /etc/containerd/config.toml", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Docker_Engine_pulls_the_default_sandbox_image_of_the_kubelet()
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "docker.sock");
        Install(host, "docker");
        EtcdTopology topology = Samples.Guide() with { KubernetesVersion = "v1.20.15" };
        Assert.Equal(
            ["k8s.gcr.io/etcd:3.4.13-0", "k8s.gcr.io/pause:3.2"], (await PullAsync(host, topology: topology)).Steps.Select(s => s.Target));
    }

    [Fact]
    public async Task A_pull_that_takes_too_long_is_stopped()
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "crio/crio.sock");
        host.Install("crictl", "case $* in *pull*) exec sleep 60 ;; esac");
        EtcdTimeoutException error = await Assert.ThrowsAsync<EtcdTimeoutException>(() => PullAsync(host, TimeSpan.FromSeconds(1)));
        Wording.Mentions(error.Message, TestHost.HostName, Image, " 1 ");
    }

    [Fact]
    public async Task With_several_runtimes_the_endpoint_selects_the_pull_tool()
    {
        await using TestHost host =
            await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock", "crio/crio.sock");
        Install(host, "ctr");
        Install(host, "podman");
        Assert.Equal("ContainerRuntimeAmbiguous", (await Assert.ThrowsAsync<EtcdHostException>(() => PullAsync(host))).ErrorId);
        Assert.Equal("podman", (await PullAsync(host, endpoint: "unix:///run/crio/crio.sock")).Tool);
    }

    // ctr takes one directory. containerd uses the first directory of its list that has an entry for the registry.
    [Theory]
    [InlineData("registry.k8s.io", "/etc/a/registry.k8s.io /etc/b/registry.k8s.io", "/etc/a", "/usr/bin/dash")]
    [InlineData("registry.k8s.io", "/etc/a/docker.io /etc/b/registry.k8s.io", "/etc/b", "/usr/bin/bash")]
    [InlineData("registry.k8s.io", "/etc/a/_default /etc/b/registry.k8s.io", "/etc/a", "/usr/bin/busybox")]
    [InlineData("registry.example:5000/k8s", "/etc/b/registry.example:5000", "/etc/b", "/usr/bin/dash")]
    [InlineData("registry.example:5000/k8s", "/etc/b/registry.example_5000_", "/etc/b", "/usr/bin/dash")]
    [InlineData("registry.k8s.io", "/etc/a/docker.io", null, "/usr/bin/dash")]
    public async Task Ctr_gets_the_directory_of_config_path_that_describes_the_registry(
        string repository, string folders, string? expected, string shell)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, shell, "containerd/containerd.sock");
        host.Write(
            "/etc/containerd/config.toml",
            "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\".registry]\nconfig_path = \"/etc/a:/etc/b\"\n");
        foreach (string folder in folders.Split(' '))
        {
            host.Write(folder + "/hosts.toml", "");
        }

        Install(host, "ctr");

        await PullAsync(host, topology: Samples.Guide() with { ImageRepository = repository });

        Assert.EndsWith(
            $" pull {(expected is null ? "" : $"--hosts-dir {expected} ")}{repository}/etcd:3.6.8-0",
            Pulls(host).Single(),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[plugins.cri.registry]\nconfig_path = '/etc/my hosts'")]
    [InlineData("version = 2\nplugins.'io.containerd.grpc.v1.cri'.registry.config_path = '/etc/my hosts'")]
    [InlineData(
        "version = 3\n[plugins.'io.containerd.transfer.v1.local']\nconfig_path = '/etc/other'\n"
        + "[plugins.'io.containerd.cri.v1.images'.registry]\nconfig_path = '/etc/my hosts'")]
    public async Task Config_path_is_read_from_every_version_of_the_configuration(string config)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock");
        host.Write("/etc/containerd/config.toml", config + "\n");
        host.Write("/etc/my hosts/_default/hosts.toml", "");
        host.Write("/etc/other/_default/hosts.toml", "");
        host.Install("ctr", "case $* in *pull*) [ \"$7|$8\" = '--hosts-dir|/etc/my hosts' ] ;; esac");

        Assert.Equal(EtcdChange.Created, (await PullAsync(host)).Status);
    }

    [Fact]
    public async Task Config_path_of_an_imported_file_applies_to_the_sandbox_image_too()
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock");
        host.Write("/etc/containerd/config.toml", Golden.Text("containerd/mirrors/config.toml"));
        host.Install(
            "containerd", $"[ \"$1\" = --version ] && echo containerd 1.7.24 || cat {Golden.PathOf("containerd/mirrors/1.7.24.toml")}");
        host.Write("/etc/docker/certs.d/registry.k8s.io/hosts.toml", "");
        host.Install("ctr", $"echo \"$*\" >> {host.Root}/ctr.log");

        await PullAsync(host);

        Assert.Equal(2, Pulls(host).Count(call => call.Contains(" --hosts-dir /etc/docker/certs.d ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("registry.k8s.io", true)]
    [InlineData("*", true)]
    [InlineData("docker.io", false)]
    public async Task A_failed_ctr_pull_names_the_settings_that_ctr_ignores(string mirrored, bool applies)
    {
        await using TestHost host = await KubeletFactsTests.HostAsync(_sockets, "/usr/bin/dash", "containerd/containerd.sock");
        host.Write(
            "/etc/containerd/config.toml",
            $"version = 2\n[plugins.'io.containerd.grpc.v1.cri'.registry.mirrors.'{mirrored}']\n"
                + $"endpoint = ['https://ada:sesame@mirror.example']\n");
        host.Install("ctr", "case $* in *pull*) echo 'no such host' >&2; exit 1 ;; esac");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PullAsync(host));

        Assert.Equal("ImagePullFailed", error.ErrorId);
        Assert.All(
            ["no such host", "credentials", "proxy", "crictl"], word => Assert.Contains(word, error.Message, StringComparison.Ordinal));
        Assert.Equal(applies, error.Message.Contains($"registry.mirrors.\"{mirrored}\"", StringComparison.Ordinal));
        Assert.DoesNotContain("sesame", error.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Pulls(TestHost host) => Calls(host).Where(call => call.Contains(" pull ", StringComparison.Ordinal));

    private static async Task<string?> QueryAsync(TestHost host, string image)
    {
        KubeletFacts facts = await host.Session.QueryAsync(KubeletFacts.Query, TestContext.Current.CancellationToken);
        return await host.Session.QueryAsync(ImagePuller.ToolOf(facts)!.Query(image), TestContext.Current.CancellationToken);
    }

    private static string[] Calls(TestHost host) => [.. Directory.GetFiles(host.Root, "*.log").SelectMany(File.ReadAllLines)];

    private Task<EtcdHostImage> PullAsync(TestHost host, TimeSpan? wait = null, string? endpoint = null, EtcdTopology? topology = null)
    {
        topology ??= Samples.Guide() with { ImageTag = "3.6.8-0" };
        return ImagePuller.PullAsync(
            host.Session,
            TestHost.FirstMember(topology with { Kubelet = new() { ContainerRuntimeEndpoint = endpoint } }),
            wait ?? TimeSpan.FromSeconds(30),
            new OperationLog(_ => { }, _warnings.Add),
            TestContext.Current.CancellationToken);
    }
}
