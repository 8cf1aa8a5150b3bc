using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Tests.Status.Diagnosis.KubernetesCases;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// The cases of the <see cref="Casebook"/> with an API server that is down, on a host without a member. The state of its pod comes from
/// <see cref="RecordedAnswers"/>.
/// </summary>
internal static class ApiServerCases
{
    public const string Refusal = "Error from server (Forbidden): configmaps \"kubeadm-config\" is forbidden";

    /// <summary>The fault that the search must find in each recording; null for none.</summary>
    public static IReadOnlyDictionary<string, EtcdFindingId?> Recorded { get; } = new Dictionary<string, EtcdFindingId?>
    {
        ["api-server-just-started"] = null,
        ["api-server-crash-loop"] = null,
        ["api-server-stopped-kubelet"] = KubeletDown,
        ["api-server-stopped-runtime"] = RuntimeDown,
        ["api-server-invalid-manifest"] = ManifestInvalid,
        ["api-server-unknown-flag"] = ManifestInvalid,
        ["api-server-port-in-use"] = PortInUse,
        ["api-server-missing-image"] = ImageNotPulled,
    };

    public static IReadOnlyDictionary<string, Func<StatusFacts>> All { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["api server: etcd has just returned"] = () => AfterEtcd(30, Of(ApiServerPod.Unknown with { Uptime = TimeSpan.FromDays(1) })),
        ["api server: it exited before etcd returned"] = () => AfterEtcd(150, Of(Exited(200, 180))),
    }.Concat(Recorded.Keys.ToDictionary(NameOf, name => (Func<StatusFacts>)(() => Of(Replay(name))))).ToDictionary();

    public static ApiServerPod Replay(string recording) => RecordedAnswers.Load(recording).ReplayApiServer();

    public static ApiServerPod Exited(int startedSecondsAgo, int endedSecondsAgo) => new([], [], "Error creating leases")
    {
        LastRun = new(TimeSpan.FromSeconds(startedSecondsAgo), TimeSpan.FromSeconds(endedSecondsAgo), "Error creating leases"),
    };

    public static StatusFacts Of(ApiServerPod pod, bool isForbidden = false)
    {
        if (pod.Uptime is null)
        {
            return With(Idle, KubernetesCases.Host(Running with { Processes = [] }, Down with { Pod = pod }));
        }

        string problem = isForbidden ? Refusal : "/readyz returned 500 (etcd failed)";
        return With(Idle, KubernetesCases.Host(Running, Down with { Pod = pod, Problem = problem, IsForbidden = isForbidden }));
    }

    public static StatusFacts AfterEtcd(int secondsAgo, StatusFacts facts) => FactEdits.WithHosts(
        facts,
        host => host with { RecentLog = new RecentLog([new(LogEventKind.Ready, TimeSpan.FromSeconds(secondsAgo))], TimeSpan.FromDays(1)) });

    private static string NameOf(string recording) => "api server: " + recording["api-server-".Length..].Replace('-', ' ');
}
