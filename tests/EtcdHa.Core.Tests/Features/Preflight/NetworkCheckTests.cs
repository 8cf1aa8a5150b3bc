using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Configuration.Topology;
using static EtcdHa.Core.Tests.Features.Preflight.HostCheckSamples;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>The checks of ports and their processes, connections between hosts, and images.</summary>
public sealed class NetworkCheckTests
{
    private const string Etcd =
        "sockets|\nss|LISTEN 0 4096 10.0.0.6:2379 0.0.0.0:* users:((\"etcd\",pid=101,fd=9))\nprocess|101|cri-containerd-ab.scope|etcd\n"
        + "etcd|101|name|infra0\netcd|101|data-dir|/var/lib/etcd";

    [Theory]
    [InlineData("sockets|", EtcdCheckSeverity.Passed)]
    [InlineData(Etcd, EtcdCheckSeverity.Passed)]
    [InlineData(
        "sockets|\nss|LISTEN 0 1 *:2379 *:* users:((\"nc\",pid=4711,fd=3))\nprocess|4711|session-3.scope|nc", EtcdCheckSeverity.Error)]
    [InlineData("sockets|\nss|LISTEN 0 1 [::]:2379 [::]:* users:((\"nc\",pid=4711,fd=3))\nprocess|4711||nc", EtcdCheckSeverity.Error)]
    [InlineData("sockets|\nss|LISTEN 0 1 10.0.0.6:2379 0.0.0.0:*", EtcdCheckSeverity.Error)]
    [InlineData("sockets|\nss|LISTEN 0 1 10.0.0.6:2379 0.0.0.0:* users:((\"etcd\",pid=101,fd=9))", EtcdCheckSeverity.Passed)]
    [InlineData(
        "sockets|\ntcp|   3: 0600000A:094B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4242 1",
        EtcdCheckSeverity.Error)]
    [InlineData(
        "sockets|\ntcp|   3: 0600000A:094B 0700000A:C000 01 00000000:00000000 00:00000000 00000000     0        0 4242 1",
        EtcdCheckSeverity.Passed)]
    [InlineData(
        "sockets|\nss|LISTEN 0 1 127.0.0.1:2379 0.0.0.0:* users:((\"nc\",pid=4711,fd=3))\nprocess|4711||nc", EtcdCheckSeverity.Passed)]
    public void A_port_that_another_process_uses_on_the_member_address_is_an_error(string lines, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Line(Ports(lines).First()));

    [Fact]
    public void A_second_etcd_is_reported_with_its_data_directory()
    {
        CheckResult[] results = [.. Ports(
            "sockets|\nss|LISTEN 0 4096 127.0.0.1:2381 0.0.0.0:* users:((\"etcd\",pid=7,fd=9))\nprocess|7|etcd.service|etcd\n"
            + "etcd|7|data-dir|/var/lib/etcd/default")];
        ApproveFindings(
            Lines(results), EtcdCheckSeverity.Passed, EtcdCheckSeverity.Passed, EtcdCheckSeverity.Error, EtcdCheckSeverity.Warning);
        Assert.Equal(("2381", (object?)7), (results[2].Target, results[2].Value));
    }

    [Fact]
    public void The_metrics_port_must_be_free_on_each_configured_address()
    {
        EtcdMember member =
            new("infra0", "10.0.0.6") { ExtraArgs = [new("listen-metrics-urls", "http://127.0.0.1:2381,http://10.0.0.6:2381")] };
        HostAnswer answer = Facts("sockets|\nss|LISTEN 0 1 10.0.0.6:2381 0.0.0.0:* users:((\"nc\",pid=4711,fd=3))\nprocess|4711||nc");

        string[] lines = Lines(new PortCheck().Evaluate(Subject(change: t => t with { Members = [member] }), answer));

        ApproveFinding(EtcdCheckSeverity.Error, lines[2]);
        Assert.Equal(4, lines.Length);
    }

    [Fact]
    public void A_port_that_the_etcd_of_another_member_uses_is_an_error()
        => Assert.StartsWith(
            "Error", Line(Ports(Etcd.Replace("infra0", "infra1", StringComparison.Ordinal)).First()), StringComparison.Ordinal);

    [Fact]
    public void An_etcd_process_of_another_user_is_not_accepted_as_the_member()
        => ApproveFinding(EtcdCheckSeverity.Error, Line(Ports(Etcd + "\netcd|101|user|1001").First()));

    [Fact]
    public void A_missing_response_does_not_count_as_free_ports()
        => ApproveFindings(Lines(Ports("")), EtcdCheckSeverity.Warning);

    [Theory]
    [InlineData("LISTEN 0      4096   127.0.0.53%lo:53   0.0.0.0:*    users:((\"systemd-resolve\",pid=5,fd=14))", "127.0.0.53", 53, 5)]
    [InlineData("LISTEN 0 4096 [::ffff:10.0.0.6]:2379 *:*", "10.0.0.6", 2379, null)]
    [InlineData("LISTEN 0 4096 [fd00::6]:2379 [::]:* users:((\"a\",pid=9,fd=1),(\"a\",pid=10,fd=1))", "fd00::6", 2379, 9)]
    public void A_line_of_ss_output_is_parsed_into_address_and_port_and_process(string line, string address, int port, int? process)
        => Assert.Equal(new(IPAddress.Parse(address), port, process), ListeningSocket.ReadSs(line));

    [Theory]
    [InlineData("State  Recv-Q Send-Q Local Address:Port Peer Address:Port Process")]
    [InlineData("")]
    [InlineData("ESTAB 0 0 10.0.0.6:2379 10.0.0.7:4711")]
    public void Lines_of_ss_output_that_are_not_listening_sockets_are_ignored(string line) => Assert.Null(ListeningSocket.ReadSs(line));

    [Fact]
    public void An_IPv6_socket_of_proc_is_read()
        => Assert.Equal(
            new(IPAddress.Parse("fd00:10::6"), 2380, null),
            ListeningSocket.ReadProc("   0: 100000FD000000000000000006000000:094C 00000000000000000000000000000000:0000 0A 0"));

    [Theory]
    [InlineData("0|", true, EtcdCheckSeverity.Passed)]
    [InlineData("124|", true, EtcdCheckSeverity.Error)]
    [InlineData("143|", false, EtcdCheckSeverity.Error)]
    [InlineData("1|bash: line 1: /dev/tcp/10.0.0.7/2380: Connection timed out", true, EtcdCheckSeverity.Error)]
    [InlineData("1|bash: line 1: /dev/tcp/10.0.0.7/2380: Connection refused", true, EtcdCheckSeverity.Error)]
    [InlineData("1|ConnectionRefusedError: [Errno 111] Connection refused", false, EtcdCheckSeverity.Information)]
    [InlineData("1|bash: line 1: /dev/tcp/10.0.0.7/2380: No route to host", true, EtcdCheckSeverity.Error)]
    [InlineData("1|bash: line 1: infra1.example.com: Name or service not known", true, EtcdCheckSeverity.Error)]
    [InlineData("124|", null, EtcdCheckSeverity.Information)]
    [InlineData("0|", null, EtcdCheckSeverity.Passed)]
    [InlineData("no-tool|", true, EtcdCheckSeverity.Information)]
    public void A_blocked_port_of_another_member_is_an_error(string answer, bool? isListening, EtcdCheckSeverity severity)
    {
        EtcdTopology topology = Samples.Guide();
        CheckResult result = Assert.Single(ReachabilityCheck.Evaluate(
            Answer($"reach|infra1:2379|0|\nreach|infra1:2380|{answer}"),
            topology.Members[0],
            [new(topology.Members[1], 2380, isListening)]));
        Assert.Equal("infra1:2380", result.Target);
        ApproveFinding(severity, Line(result));
    }

    [Fact]
    public void The_remedy_names_the_port_and_both_hosts_and_a_missing_result_is_a_warning()
    {
        EtcdMember[] members = [.. Samples.Guide().Members];
        CheckResult[] results = [.. ReachabilityCheck.Evaluate(
            Answer("reach|infra1:2380|124|"), members[0], [new(members[1], 2380, true), new(members[2], 2380, true)])];
        Wording.Approve(results[0].Remedy.ToString());
        ApproveFinding(EtcdCheckSeverity.Warning, Line(results[1]));
    }

    [Theory]
    [InlineData(EtcdManager.Kubeadm, "3.6.5-0")]
    [InlineData(EtcdManager.EtcdHa, "3.5.24-0")]
    public void The_image_in_the_manifest_is_checked_only_on_a_stacked_node(EtcdManager manager, string tag)
    {
        CheckSubject subject = Subject(change: t => t with { ImageTag = "3.5.24-0", ManagedBy = manager });
        string manifest = EtcdManifest.Write(subject.Topology with { ImageTag = "3.6.5-0" }, subject.Member);
        HostAnswer facts = Facts("kubelet|v1.33.13\ntool|crictl\nsocket|containerd|/run/containerd/containerd.sock");
        facts = facts with { Files = facts.Files.ToDictionary(file => file.Key, _ => (string?)manifest) };

        Assert.Contains("/etcd:" + tag, ImageCheck.Script(subject, facts), StringComparison.Ordinal);
        Assert.EndsWith("/etcd:" + tag, ImageCheck.Evaluate(subject, facts, Answer("image|")).Target, StringComparison.Ordinal);
    }

    [Fact]
    public void The_digests_of_different_images_are_not_compared()
    {
        CheckResult?[] results = [Image("etcd:3.5.24-0", "a"), Image("etcd:3.5.24-0", "a"), Image("etcd:3.6.5-0", "b")];

        Assert.Equal(results, ImageCheck.WarnOnDigestMismatch(results));

        static CheckResult Image(string name, string id) => CheckResult.Pass(EtcdHostCheckKind.Image, "x", id) with { Target = name };
    }

    [Fact]
    public void The_ID_from_crictl_is_not_compared_with_the_digest_from_ctr()
    {
        CheckResult?[] results = [Image("crictl", 'a'), Image("crictl", 'a'), Image("ctr", 'b')];

        Assert.Equal(results, ImageCheck.WarnOnDigestMismatch(results));

        static CheckResult Image(string tool, char digit) => ImageCheck.Evaluate(
            Subject(), Facts($"kubelet|v1.33.13\ntool|{tool}\nsocket|containerd|/run/containerd/containerd.sock"),
            Answer("image|sha256:" + new string(digit, 64)));
    }

    [Fact]
    public void A_runtime_that_does_not_answer_about_an_image_is_a_warning_with_its_error()
    {
        HostAnswer facts = Facts("kubelet|v1.33.13\ntool|crictl\nsocket|containerd|/run/containerd/containerd.sock");

        CheckResult result = ImageCheck.Evaluate(Subject(), facts, Answer("image-error|connection refused"));

        Assert.Equal(EtcdCheckSeverity.Warning, result.Severity);
        Wording.Mentions(result.Finding, "crictl", "connection refused");
    }

    [Fact]
    public void Images_that_differ_between_hosts_are_reported_and_missing_images_are_ignored()
    {
        CheckResult?[] results = [Image("a"), Image("b"), null, Image(null), Image("a")];
        Wording.Approve(ImageCheck.WarnOnDigestMismatch(results).Select(r => r is null ? null : Line(r)));

        static CheckResult Image(string? id) => CheckResult.Pass(EtcdHostCheckKind.Image, "x", id);
    }

    [Theory]
    [InlineData("image|sha256:0123456789012345678901234567890123456789012345678901234567890123 ", EtcdCheckSeverity.Passed)]
    [InlineData("image|", EtcdCheckSeverity.Warning)]
    [InlineData("image|\nregistry|0|", EtcdCheckSeverity.Information)]
    [InlineData("image|\nregistry|124|", EtcdCheckSeverity.Warning)]
    [InlineData(
        "image|\nregistry|1|bash: line 1: registry.k8s.io: Name or service not known",
        EtcdCheckSeverity.Warning)]
    [InlineData("image|\nregistry|no-tool|", EtcdCheckSeverity.Warning)]
    [InlineData("", EtcdCheckSeverity.Warning)]
    public void A_missing_image_is_a_warning_unless_its_registry_is_reachable(string answer, EtcdCheckSeverity severity)
    {
        HostAnswer facts = Facts("kubelet|v1.33.13\ntool|crictl\nsocket|containerd|/run/containerd/containerd.sock");
        CheckSubject subject = Subject(change: t => t with { ImageTag = "3.5.24-0" });
        Assert.Contains(
            "crictl --runtime-endpoint unix:///run/containerd/containerd.sock",
            ImageCheck.Script(subject, facts),
            StringComparison.Ordinal);
        ApproveFinding(severity, Line(ImageCheck.Evaluate(subject, facts, Answer(answer))));
    }

    [Theory]
    [InlineData("sandbox-image|sha256:01 ", EtcdCheckSeverity.Passed, "")]
    [InlineData("sandbox-image|\nsandbox-registry|0|", EtcdCheckSeverity.Information, "")]
    [InlineData(
        "sandbox-image|\nsandbox-registry|124|",
        EtcdCheckSeverity.Warning,
        "sandbox_image in /etc/containerd/config.toml")]
    public void A_missing_sandbox_image_is_a_warning_with_a_remedy_unless_its_registry_is_reachable(
        string answer, EtcdCheckSeverity severity, string remedy)
    {
        HostAnswer facts = Facts(
            "kubelet|v1.33.13\ntool|crictl\nsocket|containerd|/run/containerd/containerd.sock\n"
            + "containerd-config|plugins.cri.sandbox_image = 'r.invalid:5000/pause:3.9'");
        Assert.Contains("connect r.invalid 5000)", ImageCheck.Script(Subject(), facts), StringComparison.Ordinal);
        CheckResult result = Assert.Single(ImageCheck.EvaluateSandbox(Subject(), facts, Answer(answer)));
        Assert.Equal(EtcdHostCheckKind.SandboxImage, result.Check);
        ApproveFinding(severity, Line(result));
        Assert.Contains(remedy, result.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("registry.example:5000/mirror", "registry.example 5000")]
    [InlineData("[fd00::1]:5000", "fd00::1 5000")]
    [InlineData("localhost/k8s", "localhost 443")]
    [InlineData("bitnami", "registry-1.docker.io 443")]
    public void The_registry_endpoint_is_derived_from_the_image_repository(string repository, string endpoint)
    {
        HostAnswer facts = Facts("kubelet|v1.33.13\ntool|crictl\nsocket|containerd|/run/containerd/containerd.sock");
        Assert.Contains(
            $"connect {endpoint})",
            ImageCheck.Script(Subject(change: t => t with { ImageRepository = repository }), facts),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_image_is_not_checked_without_an_image_tool_or_with_an_ambiguous_runtime()
    {
        HostAnswer noTool = Facts("kubelet|v1.33.13\nsocket|containerd|/run/containerd/containerd.sock");
        Assert.Equal(
            ("", "ImageToolNotFound"), (ImageCheck.Script(Subject(), noTool), ImageCheck.Evaluate(Subject(), noTool, Answer("")).ErrorId));
        HostAnswer ambiguous =
            Facts("kubelet|v1.33.13\ntool|crictl\nsocket|containerd|/run/containerd/containerd.sock\nsocket|crio|/run/crio/crio.sock");
        ApproveFinding(EtcdCheckSeverity.Information, Line(ImageCheck.Evaluate(Subject(), ambiguous, Answer(""))));
    }

    private static IEnumerable<CheckResult> Ports(string lines) => new PortCheck().Evaluate(Subject(), Facts(lines));
}
