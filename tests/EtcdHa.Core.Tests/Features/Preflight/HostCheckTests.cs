using System.Text;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Documents.StaticPods;
using static EtcdHa.Core.Tests.Features.Preflight.HostCheckSamples;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>The preflight checks that need only a few lines of output from one host.</summary>
public sealed class HostCheckTests
{
    [Theory]
    [InlineData("tools|", EtcdCheckSeverity.Passed)]
    [InlineData("tool-missing|stat\ntool-missing|dd\ntools|", EtcdCheckSeverity.Error)]
    [InlineData("", EtcdCheckSeverity.Warning)]
    public void Missing_shell_tools_are_an_error(string lines, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new ShellCheck(), lines));

    [Theory]
    [InlineData("init|systemd\nsystemd|systemd 257 (257.13-1)", EtcdCheckSeverity.Passed)]
    [InlineData("init|systemd\nsystemd|", EtcdCheckSeverity.Passed)]
    [InlineData("init|runit\nsystemd|", EtcdCheckSeverity.Error)]
    [InlineData("", EtcdCheckSeverity.Warning)]
    public void An_init_system_other_than_systemd_is_an_error(string lines, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new SystemdCheck(), lines));

    [Theory]
    [InlineData("address|127.0.0.1\naddress|10.0.0.6\naddress|fe80::1", EtcdCheckSeverity.Passed)]
    [InlineData("address|127.0.0.1\naddress|192.168.1.6\naddress|fd00::6\naddress|fe80::1", EtcdCheckSeverity.Error)]
    [InlineData("address|\n", EtcdCheckSeverity.Warning)]
    public void A_member_address_that_the_host_does_not_have_is_an_error(string lines, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new AddressCheck(), lines));

    [Theory]
    [InlineData("10.0.0.6", null, null)]
    [InlineData("10.0.0.106", null, EtcdCheckSeverity.Error)]
    [InlineData("10.0.0.106", "10.0.0.106", null)]
    [InlineData("10.0.0.106", "etcd.example.com", EtcdCheckSeverity.Warning)]
    public void The_source_address_must_be_a_SAN_of_the_peer_certificate(string source, string? san, EtcdCheckSeverity? expected)
    {
        CheckSubject subject = Subject(change: topology => topology with { PeerCertSans = san is null ? [] : [san] });
        string lines = $"address|10.0.0.6\naddress|10.0.0.106\nsource|{source}";
        var answer = Facts(lines, null, ("/etc/kubernetes/pki/etcd/peer.crt", PathState.Absent)) with
        {
            Files = new SourceAddressCheck().Query(subject).Needs.SelectMany(need => need.Files).ToDictionary(f => f, _ => (string?)null),
        };

        IEnumerable<CheckResult> results = new SourceAddressCheck().Evaluate(subject, answer);

        Assert.Equal(expected, results.SingleOrDefault()?.Severity);
    }

    [Fact]
    public void An_IPv6_address_matches_in_any_notation()
        => Assert.StartsWith(
            "Passed",
            Only(
                new AddressCheck(),
                "address|fd00:0010::0006",
                subject: Subject(change: t => t with { Members = [new("infra0", "fd00:10::6")] })),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("swap|Filename", false, EtcdCheckSeverity.Passed)]
    [InlineData("swap|Filename\nswap|/dev/sda2\nswap|/swap.img", false, EtcdCheckSeverity.Error)]
    [InlineData("swap|Filename\nswap|/dev/zram0", true, EtcdCheckSeverity.Warning)]
    [InlineData("", true, EtcdCheckSeverity.Warning)]
    public void Active_swap_is_an_error_unless_the_kubelet_already_runs(string lines, bool runs, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new SwapCheck(), lines, runs ? Running : Looping));

    [Theory]
    [InlineData("selinux|1", EtcdCheckSeverity.Information)]
    [InlineData("selinux|0", EtcdCheckSeverity.Passed)]
    [InlineData("apparmor|Y", EtcdCheckSeverity.Passed)]
    [InlineData("apparmor|N", EtcdCheckSeverity.Passed)]
    [InlineData("", EtcdCheckSeverity.Passed)]
    public void Enforcing_SELinux_is_informational_and_other_security_module_states_pass(string lines, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new SecurityModuleCheck(), lines));

    [Theory]
    [InlineData("", EtcdManifestGenerator.Native, EtcdCheckSeverity.Information)]
    [InlineData("", EtcdManifestGenerator.Kubeadm, EtcdCheckSeverity.Error)]
    [InlineData("kubeadm|v1.33.1", EtcdManifestGenerator.Kubeadm, EtcdCheckSeverity.Passed)]
    [InlineData("kubeadm|v1.31.4", EtcdManifestGenerator.Kubeadm, EtcdCheckSeverity.Warning)]
    [InlineData("kubeadm|v1.31.4", EtcdManifestGenerator.Native, EtcdCheckSeverity.Information)]
    [InlineData("kubeadm|", EtcdManifestGenerator.Kubeadm, EtcdCheckSeverity.Warning)]
    public void A_missing_or_mismatched_kubeadm_is_a_problem_only_if_it_generates_the_manifest(
        string lines, EtcdManifestGenerator generator, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new KubeadmCheck(), lines, subject: Subject(new(generator))));

    [Theory]
    [InlineData("etcd-1", EtcdCheckSeverity.Passed)]
    [InlineData("ETCD-1.Example.COM", EtcdCheckSeverity.Passed)]
    [InlineData("etcd_1", EtcdCheckSeverity.Error)]
    [InlineData("etcd-1.", EtcdCheckSeverity.Error)]
    [InlineData("(none)", EtcdCheckSeverity.Error)]
    public void A_host_name_that_is_not_a_valid_node_name_is_an_error(string name, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Node($"host-name|{name}", EtcdHostCheckKind.NodeName));

    [Fact]
    public void A_host_name_longer_than_248_characters_is_an_error()
    {
        Assert.StartsWith("Passed", Node("host-name|" + new string('a', 248), EtcdHostCheckKind.NodeName), StringComparison.Ordinal);
        Assert.StartsWith("Error", Node("host-name|" + new string('a', 249), EtcdHostCheckKind.NodeName), StringComparison.Ordinal);
        ApproveFinding(EtcdCheckSeverity.Warning, Node("", EtcdHostCheckKind.NodeName));
    }

    [Theory]
    [InlineData("cgroup|v2\nkubelet|v1.36.3", null, EtcdCheckSeverity.Passed)]
    [InlineData("cgroup|v1\nkubelet|v1.34.9", null, EtcdCheckSeverity.Passed)]
    [InlineData("cgroup|v1\nkubelet|v1.35.0", null, EtcdCheckSeverity.Error)]
    [InlineData("cgroup|v1\nkubelet|v1.35.0", """{"failCgroupV1":true}""", EtcdCheckSeverity.Error)]
    [InlineData("cgroup|v1\nkubelet|v1.35.0", """{"failCgroupV1":false}""", EtcdCheckSeverity.Passed)]
    [InlineData("cgroup|v1", null, EtcdCheckSeverity.Passed)]
    [InlineData("", null, EtcdCheckSeverity.Warning)]
    public void Cgroup_v1_is_an_error_from_kubelet_1_35_unless_failCgroupV1_is_false(
        string lines, string? setting, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Node(lines, EtcdHostCheckKind.CgroupVersion, setting));

    private static string Node(string lines, EtcdHostCheckKind kind, string? setting = null)
        => Line(new NodeCheck()
            .Evaluate(Subject(change: t => t with { Kubelet = new() { Settings = setting } }), Facts(lines))
            .Single(r => r.Check == kind));

    [Fact]
    public void Swap_is_a_warning_when_the_kubelet_allows_it()
        => ApproveFinding(
            EtcdCheckSeverity.Warning,
            Only(
                new SwapCheck(),
                "swap|Filename\nswap|/dev/sda2",
                Looping,
                Subject(change: t => t with { Kubelet = new() { Settings = """{"failSwapOn":false}""" } })));

    [Theory]
    [InlineData("inotify|128|20|8192|90", false, EtcdCheckSeverity.Passed)]
    [InlineData("inotify|128|124|8192|90", false, EtcdCheckSeverity.Warning)]
    [InlineData("inotify|128|128|8192|90", true, EtcdCheckSeverity.Passed)]
    [InlineData("inotify|128|20|100|90", false, EtcdCheckSeverity.Warning)]
    [InlineData("", false, EtcdCheckSeverity.Warning)]
    [InlineData("inotify||20||", false, EtcdCheckSeverity.Warning)]
    public void Nearly_exhausted_inotify_limits_are_a_warning_unless_the_kubelet_already_runs(
        string lines, bool runs, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new InotifyCheck(), lines, runs ? Running : Looping));

    public static TheoryData<string, bool, string, bool, EtcdCheckSeverity[]> Kubelets => new()
    {
        { "kubelet|v1.33.13", true, "loaded", true, [EtcdCheckSeverity.Passed, EtcdCheckSeverity.Passed] },
        { "kubelet|v1.33.2", false, "loaded", false, [EtcdCheckSeverity.Information, EtcdCheckSeverity.Passed] },
        { "kubelet|v1.33.2", false, "loaded", true, [EtcdCheckSeverity.Error, EtcdCheckSeverity.Passed] },
        { "kubelet|v1.30.14", true, "loaded", true, [EtcdCheckSeverity.Passed, EtcdCheckSeverity.Warning] },
        { "kubelet|", true, "loaded", true, [EtcdCheckSeverity.Passed, EtcdCheckSeverity.Warning] },
        { "", false, "loaded", false, [EtcdCheckSeverity.Error] },
        { "kubelet|v1.33.13", false, "masked", false, [EtcdCheckSeverity.Error] },
        { "", false, "not-found", false, [EtcdCheckSeverity.Error] },
    };

    [Theory]
    [MemberData(nameof(Kubelets))]
    public void A_missing_or_masked_or_crashing_kubelet_is_an_error_and_a_version_skew_is_a_warning(
        string lines, bool isRunning, string loadState, bool isConfigured, EtcdCheckSeverity[] severities)
    {
        UnitState unit = (isRunning ? Running : Looping) with { LoadState = loadState };
        HostAnswer facts = Facts(lines, unit, isConfigured ? [(KubeletOptions.DefaultDropInPath, File())] : []);
        ApproveFindings(Lines(new KubeletCheck().Evaluate(Subject(), facts)), severities);
    }

    [Fact]
    public void An_error_that_would_fail_a_later_step_keeps_its_ID_and_remedy()
    {
        CheckResult result = Assert.Single(new KubeletCheck().Evaluate(Subject(), Facts("", Looping with { LoadState = "masked" })));
        Assert.Equal("KubeletMasked", result.ErrorId);
        Wording.Mentions(result.Remedy, "sudo systemctl unmask kubelet");
    }

    [Theory]
    [InlineData("", EtcdCheckSeverity.Error)]
    [InlineData(
        "socket|containerd|/run/containerd/containerd.sock\ncontainerd-version|containerd 1.7.24\n"
            + "containerd-config|disabled_plugins = [\"cri\"]",
        EtcdCheckSeverity.Error)]
    [InlineData("kubelet|v1.33.13\nsocket|docker|/run/docker.sock", EtcdCheckSeverity.Error)]
    public void A_container_runtime_that_the_kubelet_cannot_use_is_an_error(string lines, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Only(new RuntimeCheck(), lines));

    private const string KubeletFile = "\nkubelet-file|/var/lib/kubelet/config.yaml\nkubelet-field|cgroupDriver|";

    private const string Containerd =
        "kubelet|v1.33.13\nsocket|containerd|/run/containerd/containerd.sock\ncontainerd-version|containerd 1.7.24\n"
        + "containerd-config|version = 2\ncontainerd-config|[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.runc.options]\n";

    [Theory]
    [InlineData("containerd-config|SystemdCgroup = true", null, EtcdCheckSeverity.Warning)]
    [InlineData("containerd-config|SystemdCgroup = true" + KubeletFile + "systemd", null, EtcdCheckSeverity.Passed)]
    [InlineData("containerd-config|SystemdCgroup = false" + KubeletFile + "systemd", null, EtcdCheckSeverity.Error)]
    [InlineData("containerd-config|SystemdCgroup = true" + KubeletFile, null, EtcdCheckSeverity.Error)]
    [InlineData("kubelet-flag|--cgroup-driver|systemd" + KubeletFile + "cgroupfs", null, EtcdCheckSeverity.Error)]
    [InlineData("containerd-config|SystemdCgroup = true", "cgroupfs", EtcdCheckSeverity.Error)]
    public void Different_cgroup_drivers_in_the_kubelet_and_the_runtime_are_an_error(
        string lines, string? requested, EtcdCheckSeverity severity)
    {
        CheckResult[] results = [.. new RuntimeCheck()
            .Evaluate(Subject(change: t => t with { Kubelet = new() { CgroupDriver = requested } }), Facts(Containerd + lines))];
        CheckResult driver = results.Single(r => r.Check == EtcdHostCheckKind.CgroupDriver);
        ApproveFinding(severity, Line(driver));
        Assert.Equal(driver.Severity == EtcdCheckSeverity.Error ? "CgroupDriverMismatch" : null, driver.ErrorId);
        Assert.All(
            results.Where(r => r.Check == EtcdHostCheckKind.ContainerRuntime), r => ApproveFinding(EtcdCheckSeverity.Passed, Line(r)));
    }

    [Fact]
    public void The_cgroup_driver_of_a_kubelet_that_is_not_configured_yet_passes() => Assert.All(
        new RuntimeCheck().Evaluate(Subject(), Facts(Containerd + "containerd-config|SystemdCgroup = true", Looping)),
        result => Assert.Equal(EtcdCheckSeverity.Passed, result.Severity));

    [Fact]
    public void A_cgroup_driver_mismatch_passes_if_the_kubelet_gets_its_driver_from_the_runtime()
    {
        string reported = Containerd.Replace("1.7.24", "2.1.3", StringComparison.Ordinal)
            .Replace("v1.33.13", "v1.34.1", StringComparison.Ordinal)
            + "containerd-config|SystemdCgroup = true" + KubeletFile + "cgroupfs";
        Assert.All(new RuntimeCheck().Evaluate(Subject(), Facts(reported)), r => Assert.Equal(EtcdCheckSeverity.Passed, r.Severity));
    }

    [Theory]
    [InlineData("", EtcdCheckSeverity.Warning)]
    [InlineData("folder|", EtcdCheckSeverity.Passed)]
    [InlineData("folder|\nforeign|/etc/kubernetes/manifests/kube-apiserver.yaml", EtcdCheckSeverity.Warning)]
    [InlineData(
        "folder|\nforeign|/etc/kubernetes/manifests/etcd.yaml.bak\nforeign-etcd||/etc/kubernetes/manifests/etcd.yaml.bak",
        EtcdCheckSeverity.Error)]
    public void A_second_etcd_manifest_in_the_manifest_folder_is_an_error_and_other_files_are_a_warning(
        string lines, EtcdCheckSeverity severity)
        => ApproveFindings(Lines(new ManifestCheck().Evaluate(Subject(), Facts(lines))), EtcdCheckSeverity.Passed, severity);

    [Fact]
    public void A_manifest_that_differs_is_a_warning_and_a_directory_in_its_place_is_an_error()
    {
        CheckSubject subject = Subject();
        string own = EtcdManifest.Write(subject.Topology, subject.Member);
        ApproveFinding(EtcdCheckSeverity.Passed, OfManifest(own));
        ApproveFinding(EtcdCheckSeverity.Passed, OfManifest(FlagOrderTests.Reordered(own, 0)));
        ApproveFinding(EtcdCheckSeverity.Warning, OfManifest("ab"));
        ApproveFinding(EtcdCheckSeverity.Warning, OfManifest(""));
        ApproveFinding(EtcdCheckSeverity.Error, OfState("", HostCheckSamples.Directory));

        string OfManifest(string text) => OfState(text, File(Sha256Sum.Of(Encoding.UTF8.GetBytes(text))));

        string OfState(string text, PathState state)
        {
            HostAnswer facts = Facts("folder|", null, (MemberItems.ManifestPath, state));
            facts = facts with { Files = facts.Files.Keys.ToDictionary(f => f, f => f.Path == MemberItems.ManifestPath ? text : null) };
            return Line(new ManifestCheck().Evaluate(subject, facts).First());
        }
    }
}
