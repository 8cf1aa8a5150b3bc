using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>Builds host responses from literals, and asserts the results of the checks that evaluate them.</summary>
internal static class HostCheckSamples
{
    public const string Host = "ubuntu@10.0.0.6";

    public static readonly UnitState Running = new("loaded", "active", "running", "enabled", 1, []);
    public static readonly UnitState Looping = new("loaded", "activating", "auto-restart", "enabled", 0, []);
    public static readonly PathState Directory = new(PathKind.Directory, "root:root", 0x1ED, "", 0);

    private static readonly UnitState Missing = new("not-found", "inactive", "dead", "", 0, []);
    private static readonly ExpectedFiles NoStaging = new(null, true, null, null, new Dictionary<string, StagedKey>());

    /// <summary>infra0 of the kubeadm guide's cluster, with Kubernetes 1.33 and a token.</summary>
    public static CheckSubject Subject(
        CheckOptions? options = null, Func<EtcdTopology, EtcdTopology>? change = null, ExpectedFiles? expected = null)
    {
        EtcdTopology topology = Samples.Guide("v1.33.13") with { InitialClusterToken = "this-build" };
        topology = change?.Invoke(topology) ?? topology;
        return new(topology, topology.Members[0], Host, expected ?? NoStaging, options ?? new(), Make.Now);
    }

    public static HostAnswer Facts(string lines, UnitState? kubelet = null, params (string Path, PathState State)[] paths)
    {
        var known = new Dictionary<string, PathState>
        {
            [KubeletOptions.DefaultDropInPath] = PathState.Absent,
            [MemberItems.ManifestPath] = PathState.Absent,
        };
        foreach ((string path, PathState state) in paths)
        {
            known[path] = state;
        }

        return new(
            new(
                Host, "ubuntu", "ubuntu", "/home/ubuntu", known,
                new Dictionary<string, UnitState>
                {
                    [MemberItems.KubeletUnit] = kubelet ?? Running,
                    ["containerd.service"] = Running,
                    ["crio.service"] = Missing,
                    ["docker.service"] = Missing,
                }),
            lines.ReplaceLineEndings("\n"))
        {
            Files = HostEtcd.ManifestQuery.Files.ToDictionary(file => file, _ => (string?)null),
        };
    }

    public static RemoteAnswer Answer(string text) => new(Host, text);

    public static PathState File(string sha256 = "00") => new(PathKind.File, "root:root", 0x180, sha256, 0);

    /// <summary>Formats a result as its severity and finding. Also asserts that a warning or an error has a remedy.</summary>
    public static string Line(CheckResult result)
    {
        Assert.True(result.Severity < EtcdCheckSeverity.Warning || !result.Remedy.IsEmpty, result.Finding);
        Assert.DoesNotMatch(@"[\r\n]", result.Finding + result.Remedy.WithoutCommands);
        return $"{result.Severity}: {result.Finding}";
    }

    public static string[] Lines(IEnumerable<CheckResult> results) => [.. results.Select(Line)];

    /// <summary>Asserts the severity of a <see cref="Line"/>, and compares its finding with the approved text.</summary>
    public static void ApproveFinding(EtcdCheckSeverity severity, string line)
    {
        Assert.StartsWith($"{severity}: ", line, StringComparison.Ordinal);
        Wording.Approve(line);
    }

    public static void ApproveFindings(string[] lines, params EtcdCheckSeverity[] severities)
    {
        Assert.Equal(severities, lines.Select(line => Enum.Parse<EtcdCheckSeverity>(line.Split(':')[0])));
        Wording.Approve(lines);
    }

    public static string Only(IHostCheck check, string lines, UnitState? kubelet = null, CheckSubject? subject = null)
        => Line(Assert.Single(check.Evaluate(subject ?? Subject(), Facts(lines, kubelet))));
}
