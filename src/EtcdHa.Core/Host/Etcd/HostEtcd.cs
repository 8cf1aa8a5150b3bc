using System.Globalization;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>The state of etcd on one host, read from the host's processes and files rather than through etcd's API.</summary>
/// <param name="All">The etcd processes, except those of unrelated Pods and users.</param>
/// <param name="Own">The processes that use the member's data directory or ports.</param>
/// <param name="IsKubeletRunning">Without a running kubelet, the manifest has no effect.</param>
/// <param name="Manifest">Null if there is none. If a manifest exists, etcd may start at any moment.</param>
internal sealed record HostEtcd(
    IReadOnlyList<EtcdProcess> All, IReadOnlyList<EtcdProcess> Own, bool IsKubeletRunning, string? Manifest, DataOwnership Data)
{
    // The safety rules and the diagnosis read the manifest's settings many times, so each manifest is parsed only once. A field would not
    // work, because a copy made with "with" would keep the old value.
    private static readonly ConditionalWeakTable<HostEtcd, ParsedManifest> Manifests = [];

    private static readonly FileRead ManifestFile = new(FileReadKind.LinkedText, MemberItems.ManifestPath);
    private static readonly FileRead StoppedFile = new(FileReadKind.LinkedText, MemberItems.StoppedManifestPath);

    /// <summary>The result is null if there is no manifest.</summary>
    public static HostQuery<string?> ManifestQuery { get; } = new("", answer => answer.Files[ManifestFile])
    {
        Files = [ManifestFile, StoppedFile],
    };

    /// <summary>The query for the manifest that Stop-EtcdMember moved aside. The result is null if the member is not stopped.</summary>
    public static HostQuery<string?> StoppedQuery { get; }
        = ManifestQuery with { Read = answer => answer.Files[ManifestFile] is null ? answer.Files[StoppedFile] : null };

    /// <summary>The query for the member's manifest, also if the member is stopped.</summary>
    public static HostQuery<string?> AnyManifestQuery { get; }
        = ManifestQuery with { Read = answer => answer.Files[ManifestFile] ?? answer.Files[StoppedFile] };

    /// <summary>
    /// The manifest that Stop-EtcdMember moved aside, and that Start-EtcdMember moves back; null if the member is not stopped.
    /// </summary>
    public string? Stopped { get; init; }

    /// <summary>Null if there is no data or its IDs cannot be read.</summary>
    public WalMetadata? DataIds { get; init; }

    /// <summary>Whether the database or the write-ahead log is missing from the topology's data directory.</summary>
    public bool LacksDataFiles { get; init; }

    /// <summary>A disabled kubelet does not start at boot.</summary>
    public bool IsKubeletDisabled { get; init; }

    public bool IsRunning => Own.Count > 0;

    public bool MayRun => IsRunning || Manifest is not null;

    /// <summary>Whether the manifest is in place but etcd is not running, which usually means that etcd crashed.</summary>
    public bool HasExited => !IsRunning && Manifest is not null;

    /// <summary>Whether an etcd outside any container, such as the distribution's service, has the ports of the static pod.</summary>
    public bool IsDisplaced => Manifest is not null && IsRunning && Own.All(p => p is { Container.Length: 0, UsesOtherData: true });

    public bool IsEmpty => !MayRun && Data.Owner == EtcdDataOwner.None;

    public ManifestVolumes Volumes { get; init; } = ManifestVolumes.None;

    public MissingMount? MissingMount { get; init; }

    /// <inheritdoc cref="DataDirectoryState.ReadFailure"/>
    public ReadFailure? ReadFailure { get; init; }

    /// <summary>The kubelet's kubeconfig; null if it has none.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>The settings of the running etcd, or else of its manifest; null if there is neither. Paths are host paths.</summary>
    public EtcdCommandLine? Settings => Parsed.Running ?? NextStart;

    /// <summary>The settings with which the manifest would start etcd; null if there is no valid manifest. Paths are host paths.</summary>
    public EtcdCommandLine? NextStart => Parsed.NextStart;

    /// <summary>
    /// Whether etcd will use <c>--force-new-cluster</c> at its next start. If the manifest does not list the flags, for example because a
    /// script starts etcd, the running process decides.
    /// </summary>
    public bool ForcesNewCluster
    {
        get
        {
            if (Pod is not { } pod || NextStart is not { } next)
            {
                return false;
            }

            bool isConfigured = pod.ForcesNewCluster || next.ForcesNewCluster;
            return isConfigured || (next["data-dir"] is null && Own.Any(p => p.Settings.ForcesNewCluster));
        }
    }

    /// <summary>The etcd version in the manifest, also if the member is stopped; null if unknown.</summary>
    public Version? ManifestVersion => Parsed.Version;

    /// <summary>The running etcd's database quota, in bytes; null if etcd is not running. A negative flag disables the quota.</summary>
    public long? Quota
    {
        get
        {
            if (Own is not [{ } etcd])
            {
                return null;
            }

            string? text = etcd.Settings[EtcdQuota.Flag];
            if (!long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long quota) || quota == 0)
            {
                return EtcdQuota.Default;
            }

            return quota < 0 ? long.MaxValue : quota;
        }
    }

    /// <summary>Whether the manifest's data directory is in no volume, so that etcd loses its data at each restart.</summary>
    public bool KeepsDataInContainer => NextStart?["data-dir"] is { } directory && !PodVolumes.IsOnHost(directory);

    /// <inheritdoc cref="PodVolumes.DataVolume"/>
    public (string MountPath, string HostPath)? DataVolume => Pod?.Volumes.DataVolume;

    private ObservedPod? Pod => Parsed.Pod;

    private ParsedManifest Parsed => Manifests.GetValue(this, Parse);

    /// <summary>Whether the manifest of a new cluster is in place, but etcd has never run. Replacing it disturbs nothing.</summary>
    public bool HasNeverStarted(EtcdTopology topology) => HasExited && Data.Owner == EtcdDataOwner.None && topology.ClusterId is null;

    /// <summary>Returns the host path of a manifest's data directory; null if the manifest is invalid or does not show it.</summary>
    public string? DataDirectoryOf(string manifest) => (this with { Manifest = manifest }).NextStart?["data-dir"];

    /// <summary>Checks whether a manifest has the data that etcd has open, or else the topology's. True if it names none.</summary>
    public bool KeepsItsData(string manifest, EtcdTopology topology)
    {
        if (DataDirectoryOf(manifest) is not { } next || next.Contains('$', StringComparison.Ordinal))
        {
            return true;
        }

        bool isOfTopology = next == topology.DataDir || Volumes.Same.Contains(next);
        if (IsDisplaced || Own.FirstOrDefault(etcd => etcd.UsesOtherData) is not { } running)
        {
            return isOfTopology;
        }

        return !isOfTopology && (running.OtherDataDirectory ?? next) == next;
    }

    /// <summary>Checks whether etcd runs with the flags and the data of a manifest.</summary>
    public bool RunsFrom(string manifest, EtcdTopology topology)
    {
        if (Own is not [var etcd] || ManifestDifference.CommandOf(manifest) is not { } command)
        {
            return false;
        }

        return EtcdCommandLine.Flags(command).ToHashSet().SetEquals(EtcdCommandLine.Flags(etcd.Arguments))
            && KeepsItsData(manifest, topology);
    }

    public static HostQuery<HostEtcd> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(topology);
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        HostQuery<ManifestVolumes> volumes = ManifestVolumes.Query(topology);
        return new("", answer => new(
            answer.Of(processes),
            [.. answer.Of(processes).Where(p => p.IsOf(topology, member))],
            answer.State.Units[MemberItems.KubeletUnit].IsRunning,
            answer.Of(ManifestQuery),
            DataOwnership.Of(topology, member, answer.Of(data)))
        {
            Stopped = answer.Of(StoppedQuery),
            IsKubeletDisabled = answer.State.Units[MemberItems.KubeletUnit].UnitFileState == "disabled",
            DataIds = answer.Of(data).Metadata,
            LacksDataFiles = answer.Of(data).DatabaseSize is null || answer.Of(data).WrittenAt is null,
            Volumes = answer.Of(volumes),
            MissingMount = answer.Of(data).MissingMount,
            ReadFailure = answer.Of(data).ReadFailure,
            Kubeconfig = answer.Of(KubernetesNode.KubeconfigQuery),
        })
        {
            Items = [new UnitItem(MemberItems.KubeletUnit, [], "")],
            Needs = [ManifestQuery, processes, data, volumes, KubernetesNode.KubeconfigQuery],
        };
    }

    private static ParsedManifest Parse(HostEtcd host)
    {
        string? manifest = host.Manifest ?? host.Stopped;
        ObservedPod? pod = manifest is null ? null : ObservedPod.Read(manifest);
        EtcdCommandLine? running = host.Own is [{ } etcd, ..] ? etcd.Settings : null;
        return new(
            pod,
            pod is null ? running : running?.OnHost(pod.Volumes),
            pod?.Settings(host.Volumes.ConfigLines[pod.ConfigFile ?? ""]),
            manifest is not null && ManifestDifference.ImageOf(manifest) is { } image ? EtcdImage.VersionIn(image) : null);
    }

    private sealed record ParsedManifest(ObservedPod? Pod, EtcdCommandLine? Running, EtcdCommandLine? NextStart, Version? Version);
}
