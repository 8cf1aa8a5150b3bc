using System.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Host;

/// <summary>What a host tells of the etcd on it, beside what that says itself.</summary>
/// <param name="All">Every etcd that is not some other user's.</param>
/// <param name="Own">Those in the member's place.</param>
/// <param name="IsKubeletRunning">True when the kubelet's unit runs: only then a manifest has an effect.</param>
/// <param name="Manifest">The member's manifest; null: none. Where one is, an etcd may run in a moment.</param>
/// <param name="Data">Whose data lies in the topology's data directory.</param>
internal sealed record HostEtcd(
    IReadOnlyList<EtcdProcess> All, IReadOnlyList<EtcdProcess> Own, bool IsKubeletRunning, string? Manifest, DataOwnership Data)
{
    private static readonly string ManifestScript = $$"""
        if [ -e {{MemberSteps.ManifestPath}} ]; then printf 'manifest|%s\n' "$(head -c 65536 {{MemberSteps.ManifestPath}} | base64 -w0)"
        elif [ -e {{MemberSteps.StoppedManifestPath}} ]; then
            printf 'stopped|%s\n' "$(head -c 65536 {{MemberSteps.StoppedManifestPath}} | base64 -w0)"
        fi
        """;

    /// <summary>The member's manifest; null: there is none.</summary>
    public static HostQuery<string?> ManifestQuery { get; } = new(ManifestScript, answer => Text(answer, "manifest"));

    /// <summary>The manifest of a member that Stop-EtcdMember stopped; null: it did not.</summary>
    public static HostQuery<string?> StoppedQuery { get; } = new(ManifestScript, answer => Text(answer, "stopped"));

    /// <summary>The manifest that waits for Start-EtcdMember; null: the member was not stopped.</summary>
    public string? Stopped { get; init; }

    /// <summary>The IDs in that data; null where there is none, or they cannot be read.</summary>
    public WalMetadata? DataIds { get; init; }

    public bool MayRun => Own.Count > 0 || Manifest is not null;

    /// <summary>Without a process, a manifest and data there is no member, and none can come back.</summary>
    public bool IsNone => !MayRun && Data.Owner == EtcdDataOwner.None;

    /// <summary>What the volumes of the manifest contain.</summary>
    public ManifestVolumes Volumes { get; init; } = ManifestVolumes.None;

    /// <summary>The file system for the member's data that is not mounted; null when none is missing.</summary>
    public MissingMount? MissingMount { get; init; }

    /// <summary>The kubeconfig of a kubelet that belongs to a Kubernetes cluster; null when the kubelet has none.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>What the member runs with, or did when it last ran; null when it has never run here. Paths are host paths.</summary>
    public EtcdCommandLine? Settings => Own is not [{ } etcd, ..] ? NextStart
        : Pod is { } pod ? etcd.Settings.OnHost(pod.Volumes)
        : etcd.Settings;

    /// <summary>What the manifest starts etcd with; null when there is no valid manifest. Paths are host paths.</summary>
    public EtcdCommandLine? NextStart => Pod is { } pod ? pod.Settings(Volumes.ConfigLines[pod.ConfigFile ?? ""]) : null;

    /// <summary>True when the next start has <c>--force-new-cluster</c>. If the manifest hides etcd's settings, for example in a script,
    /// the running etcd is the best evidence.</summary>
    public bool ForcesNewCluster => Pod is { } pod && NextStart is { } next
        && (pod.ForcesNewCluster || next.ForcesNewCluster || (next["data-dir"] is null && Own.Any(p => p.Settings.ForcesNewCluster)));

    private ObservedPod? Pod => (Manifest ?? Stopped) is { } manifest ? ObservedPod.Read(manifest) : null;

    public static HostQuery<HostEtcd> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(topology);
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        HostQuery<ManifestVolumes> volumes = ManifestVolumes.Query(topology);
        return new("", answer => new(
            answer.Of(processes),
            [.. answer.Of(processes).Where(p => p.IsOf(topology, member))],
            answer.State.Units[MemberSteps.KubeletUnit].IsRunning,
            answer.Of(ManifestQuery),
            DataOwnership.Of(topology, member, answer.Of(data)))
        {
            Stopped = answer.Of(StoppedQuery),
            DataIds = answer.Of(data).Metadata,
            Volumes = answer.Of(volumes),
            MissingMount = answer.Of(data).MissingMount,
            Kubeconfig = answer.Of(KubernetesNode.KubeconfigQuery),
        })
        {
            Steps = [new UnitStep(MemberSteps.KubeletUnit, [], "")],
            Needs = [ManifestQuery, processes, data, volumes, KubernetesNode.KubeconfigQuery],
        };
    }

    private static string? Text(HostAnswer answer, string name)
        => answer.Value(name) is { } text ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : null;
}
