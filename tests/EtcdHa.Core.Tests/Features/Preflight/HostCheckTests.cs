using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Documents.StaticPods;
using static EtcdHa.Core.Tests.Features.Preflight.Told;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>The checks of what one host tells in a line or two.</summary>
public sealed class HostCheckTests
{
    [Theory]
    [InlineData("tools|", "Passed: the shell works, and all required programs are installed")]
    [InlineData("tool-missing|stat\ntool-missing|dd\ntools|", "Error: required programs are missing: stat, dd")]
    [InlineData("", "Warning: the host did not report which programs are installed")]
    public void Shell(string lines, string expected) => Assert.Equal(expected, Only(new ShellCheck(), lines));

    [Theory]
    [InlineData("init|systemd\nsystemd|systemd 257 (257.13-1)", "Passed: systemd 257 (257.13-1) is process 1")]
    [InlineData("init|systemd\nsystemd|", "Passed: systemd is process 1")]
    [InlineData("init|runit\nsystemd|", "Error: process 1 is runit, not systemd")]
    [InlineData("", "Warning: the host did not report the name of process 1")]
    public void Systemd(string lines, string expected) => Assert.Equal(expected, Only(new SystemdCheck(), lines));

    [Theory]
    [InlineData("address|127.0.0.1\naddress|10.0.0.6\naddress|fe80::1", "Passed: 10.0.0.6 is one of the host's addresses")]
    [InlineData("address|127.0.0.1\naddress|192.168.1.6\naddress|fd00::6\naddress|fe80::1", "Error: 10.0.0.6 is not one of the host's addresses (192.168.1.6, fd00::6), so etcd cannot listen on it")]
    [InlineData("address|\n", "Warning: the host did not report its addresses")]
    public void Address(string lines, string expected) => Assert.Equal(expected, Only(new AddressCheck(), lines));

    [Fact]
    public void Address_in_another_spelling_is_the_same()
        => Assert.StartsWith("Passed", Only(new AddressCheck(), "address|fd00:0010::0006", subject: Subject(change: t => t with { Members = [new("infra0", "fd00:10::6")] })), StringComparison.Ordinal);

    [Theory]
    [InlineData("swap|Filename", false, "Passed: no swap")]
    [InlineData("swap|Filename\nswap|/dev/sda2\nswap|/swap.img", false, "Error: swap is on: /dev/sda2, /swap.img; the kubelet does not start while swap is on")]
    [InlineData("swap|Filename\nswap|/dev/zram0", true, "Warning: swap is on: /dev/zram0; the kubelet runs anyway")]
    [InlineData("", true, "Warning: the host did not report whether swap is on")]
    public void Swap(string lines, bool runs, string expected) => Assert.Equal(expected, Only(new SwapCheck(), lines, runs ? Running : Looping));

    [Theory]
    [InlineData("selinux|1", "Information: SELinux is enforcing; if the container runtime uses SELinux, the data directory needs a label that etcd can access")]
    [InlineData("selinux|0", "Passed: SELinux is permissive")]
    [InlineData("apparmor|Y", "Passed: AppArmor is enabled")]
    [InlineData("apparmor|N", "Passed: neither SELinux nor AppArmor is enabled")]
    [InlineData("", "Passed: neither SELinux nor AppArmor is enabled")]
    public void Security_module(string lines, string expected) => Assert.Equal(expected, Only(new SecurityModuleCheck(), lines));

    [Theory]
    [InlineData("", EtcdManifestGenerator.Native, "Information: not installed; EtcdHa generates the manifest without kubeadm")]
    [InlineData("", EtcdManifestGenerator.Kubeadm, "Error: kubeadm was not found.")]
    [InlineData("kubeadm|v1.33.1", EtcdManifestGenerator.Kubeadm, "Passed: v1.33.1")]
    [InlineData("kubeadm|v1.31.4", EtcdManifestGenerator.Kubeadm, "Warning: v1.31.4, but the topology specifies v1.33.13")]
    [InlineData("kubeadm|v1.31.4", EtcdManifestGenerator.Native, "Information: v1.31.4, but the topology specifies v1.33.13")]
    [InlineData("kubeadm|", EtcdManifestGenerator.Kubeadm, "Warning: unknown version, but the topology specifies v1.33.13")]
    public void Fault27_Kubeadm(string lines, EtcdManifestGenerator generator, string expected)
        => Assert.Equal(expected, Only(new KubeadmCheck(), lines, subject: Subject(new(generator))));

    [Theory]
    [InlineData("etcd-1", "Passed: etcd-1")]
    [InlineData("ETCD-1.Example.COM", "Passed: ETCD-1.Example.COM")]
    [InlineData("etcd_1", "Error: the host name 'etcd_1' results in the pod name 'etcd-etcd_1', which the kubelet rejects. Nothing was changed.")]
    [InlineData("etcd-1.", "Error: the host name 'etcd-1.' results in the pod name 'etcd-etcd-1.', which the kubelet rejects. Nothing was changed.")]
    [InlineData("(none)", "Error: the host name '(none)' results in the pod name 'etcd-(none)', which the kubelet rejects. Nothing was changed.")]
    public void B32_Host_name(string name, string expected) => Assert.Equal(expected, Node($"host-name|{name}", EtcdHostCheckKind.NodeName));

    [Fact]
    public void B32_Host_name_of_any_length()
    {
        Assert.StartsWith("Passed", Node("host-name|" + new string('a', 248), EtcdHostCheckKind.NodeName), StringComparison.Ordinal);
        Assert.StartsWith("Error", Node("host-name|" + new string('a', 249), EtcdHostCheckKind.NodeName), StringComparison.Ordinal);
        Assert.Equal("Warning: the host did not report its name", Node("", EtcdHostCheckKind.NodeName));
    }

    [Theory]
    [InlineData("cgroup|v2\nkubelet|v1.36.3", null, "Passed: cgroup v2")]
    [InlineData("cgroup|v1\nkubelet|v1.34.9", null, "Passed: cgroup v1")]
    [InlineData("cgroup|v1\nkubelet|v1.35.0", null, "Error: the host uses cgroup v1, and kubelet 1.35 does not start with cgroup v1. Nothing was changed.")]
    [InlineData("cgroup|v1\nkubelet|v1.35.0", """{"failCgroupV1":true}""", "Error: the host uses cgroup v1, and kubelet 1.35 does not start with cgroup v1. Nothing was changed.")]
    [InlineData("cgroup|v1\nkubelet|v1.35.0", """{"failCgroupV1":false}""", "Passed: cgroup v1")]
    [InlineData("cgroup|v1", null, "Passed: cgroup v1")]
    [InlineData("", null, "Warning: the host did not report its cgroup version")]
    public void B33_Cgroup_v1(string lines, string? setting, string expected)
        => Assert.Equal(expected, Node(lines, EtcdHostCheckKind.CgroupVersion, setting));

    private static string Node(string lines, EtcdHostCheckKind kind, string? setting = null)
        => Line(new NodeCheck().Evaluate(Subject(change: t => t with { Kubelet = new() { Settings = setting } }), Facts(lines)).Single(r => r.Check == kind));

    [Fact]
    public void B33_Swap_that_the_kubelet_is_told_to_put_up_with()
        => Assert.Equal(
            "Warning: swap is on: /dev/sda2; the kubelet is configured to allow swap",
            Only(new SwapCheck(), "swap|Filename\nswap|/dev/sda2", Looping, Subject(change: t => t with { Kubelet = new() { Settings = """{"failSwapOn":false}""" } })));

    [Theory]
    [InlineData("inotify|128|20|8192|90", false, "Passed: 128 instances and 8192 watches")]
    [InlineData("inotify|128|124|8192|90", false, "Warning: fs.inotify.max_user_instances is 128, root already uses 124 inotify instances, and the kubelet needs 5 more")]
    [InlineData("inotify|128|128|8192|90", true, "Passed: 128 instances and 8192 watches")]
    [InlineData("inotify|128|20|100|90", false, "Warning: fs.inotify.max_user_watches is only 100, but the kubelet and systemd need 90 watches each, one per cgroup")]
    [InlineData("", false, "Warning: the host did not report its inotify limits")]
    [InlineData("inotify||20||", false, "Warning: the host did not report its inotify limits")]
    public void Inotify(string lines, bool runs, string expected) => Assert.Equal(expected, Only(new InotifyCheck(), lines, runs ? Running : Looping));

    public static TheoryData<string, bool, string, bool, string[]> Kubelets => new()
    {
        { "kubelet|v1.33.13", true, "loaded", true, ["Passed: running", "Passed: v1.33.13"] },
        { "kubelet|v1.33.2", false, "loaded", false, ["Information: not running (activating, auto-restart), because the kubelet is not configured yet", "Passed: v1.33.2"] },
        { "kubelet|v1.33.2", false, "loaded", true, ["Error: not running (activating, auto-restart), although it is configured to run etcd", "Passed: v1.33.2"] },
        { "kubelet|v1.30.14", true, "loaded", true, ["Passed: running", "Warning: v1.30.14, but the topology specifies v1.33.13"] },
        { "kubelet|", true, "loaded", true, ["Passed: running", "Warning: the host did not report the kubelet's version"] },
        { "", false, "loaded", false, ["Error: the kubelet binary was not found at the path in kubelet.service or in /usr/bin, /usr/local/bin or /opt/bin."] },
        { "kubelet|v1.33.13", false, "masked", false, ["Error: kubelet.service is masked."] },
        { "", false, "not-found", false, ["Error: kubelet.service was not found."] },
    };

    [Theory]
    [MemberData(nameof(Kubelets))]
    public void Fault26_Kubelet(string lines, bool isRunning, string loadState, bool isConfigured, string[] expected)
    {
        UnitState unit = (isRunning ? Running : Looping) with { LoadState = loadState };
        HostAnswer facts = Facts(lines, unit, isConfigured ? [(KubeletOptions.DefaultDropInPath, File())] : []);
        Assert.Equal(expected, Lines(new KubeletCheck().Evaluate(Subject(), facts)));
    }

    [Fact]
    public void An_error_a_later_step_would_end_with_keeps_its_id_and_remedy()
    {
        CheckResult result = Assert.Single(new KubeletCheck().Evaluate(Subject(), Facts("", Looping with { LoadState = "masked" })));
        Assert.Equal("KubeletMasked", result.ErrorId);
        Assert.StartsWith("Run 'systemctl unmask kubelet'", result.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "Error: no container runtime socket was found, so the kubelet cannot start etcd")]
    [InlineData("socket|containerd|/run/containerd/containerd.sock\ncontainerd-version|containerd 1.7.24\ncontainerd-config|disabled_plugins = [\"cri\"]", "Error: containerd at unix:///run/containerd/containerd.sock has its CRI plugin disabled, so the kubelet cannot use it. Nothing was changed.")]
    [InlineData("kubelet|v1.33.13\nsocket|docker|/run/docker.sock", "Error: the only container runtime is Docker Engine, which kubelet 1.33 cannot use directly (dockershim was removed in 1.24).")]
    public void Fault26_Runtime_the_kubelet_cannot_use(string lines, string expected) => Assert.Equal(expected, Only(new RuntimeCheck(), lines));

    private const string Containerd = "kubelet|v1.33.13\nsocket|containerd|/run/containerd/containerd.sock\ncontainerd-version|containerd 1.7.24\ncontainerd-config|version = 2\ncontainerd-config|[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.runc.options]\n";

    [Theory]
    [InlineData(
        "containerd-config|SystemdCgroup = true", null,
        "Passed: the container runtime uses the systemd cgroup driver, and the kubelet will use the same")]
    [InlineData("containerd-config|SystemdCgroup = true\nkubelet-driver|systemd", null, "Passed: the kubelet and the runtime both use systemd")]
    [InlineData("containerd-config|SystemdCgroup = false\nkubelet-driver|systemd", null, "Error: the kubelet is configured for the systemd cgroup driver, but Containerd uses cgroupfs")]
    [InlineData("kubelet-driver|cgroupfs\nkubelet-driver|systemd", null, "Error: the kubelet is configured for the systemd cgroup driver, but Containerd uses cgroupfs")]
    [InlineData("containerd-config|SystemdCgroup = true", "cgroupfs", "Error: the requested cgroup driver is cgroupfs, but Containerd (unix:///run/containerd/containerd.sock) uses systemd. Nothing was changed.")]
    public void Fault26_Cgroup_driver(string lines, string? requested, string expected)
    {
        CheckResult[] results = [.. new RuntimeCheck().Evaluate(Subject(change: t => t with { Kubelet = new() { CgroupDriver = requested } }), Facts(Containerd + lines))];
        CheckResult driver = results.Single(r => r.Check == EtcdHostCheckKind.CgroupDriver);
        Assert.Equal(expected, Line(driver));
        Assert.Equal(driver.Severity == EtcdCheckSeverity.Error ? "CgroupDriverMismatch" : null, driver.ErrorId);
        Assert.All(results.Where(r => r.Check == EtcdHostCheckKind.ContainerRuntime), r => Assert.Equal("Passed: Containerd 1.7.24 at unix:///run/containerd/containerd.sock", Line(r)));
    }

    [Fact]
    public void A_kubelet_that_is_told_its_driver_by_the_runtime_may_be_configured_for_another()
    {
        string reported = Containerd.Replace("1.7.24", "2.1.3", StringComparison.Ordinal).Replace("v1.33.13", "v1.34.1", StringComparison.Ordinal) + "kubelet-driver|cgroupfs\ncontainerd-config|SystemdCgroup = true";
        Assert.All(new RuntimeCheck().Evaluate(Subject(), Facts(reported)), r => Assert.Equal(EtcdCheckSeverity.Passed, r.Severity));
    }

    [Theory]
    [InlineData("", "Warning: the host did not report the contents of the manifest folder")]
    [InlineData("folder|", "Passed: the manifest folder has no other files")]
    [InlineData("folder|\nforeign|/etc/kubernetes/manifests/kube-apiserver.yaml", "Warning: /etc/kubernetes/manifests/kube-apiserver.yaml is in the manifest folder; the kubelet runs it too")]
    [InlineData("folder|\nforeign|/etc/kubernetes/manifests/etcd.yaml.bak\nforeign-etcd|/etc/kubernetes/manifests/etcd.yaml.bak", "Error: /etc/kubernetes/manifests/etcd.yaml.bak is another etcd manifest; the kubelet runs every file in the folder, including backup copies")]
    public void Fault11_Manifest_folder(string lines, string expected)
        => Assert.Equal(["Passed: does not exist yet", expected], Lines(new ManifestCheck().Evaluate(Subject(), Facts(lines))));

    [Fact]
    public void Fault11_Manifest()
    {
        PreflightSubject subject = Subject();
        string own = EtcdManifest.Write(subject.Topology, subject.Member);
        Assert.Equal("Passed: exists and matches the topology", OfManifest(own));
        Assert.Equal("Passed: exists and matches the topology", OfManifest(FlagOrderTests.Reordered(own, 0)));
        Assert.Equal("Warning: exists but does not match the topology", OfManifest("ab"));
        Assert.Equal("Warning: is empty, possibly because of a power failure before the file was synced", OfManifest(""));
        Assert.Equal("Error: is not a regular file", OfState("", Told.Directory));

        string OfManifest(string text)
        {
            byte[] bytes = System.Text.Encoding.UTF8.GetBytes(text);
            return OfState(Convert.ToBase64String(bytes), File(Sha256Sum.Of(bytes)));
        }

        string OfState(string base64, PathState state)
            => Line(new ManifestCheck().Evaluate(subject, Facts($"folder|\nmanifest|{base64}", null, (MemberSteps.ManifestPath, state))).First());
    }
}
