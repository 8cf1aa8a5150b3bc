using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Status.Facts;

/// <summary>One host in the <see cref="StatusFacts"/>: the facts of the guards, and what only the diagnosis and its views read.</summary>
internal sealed record ExaminedHost : HostFacts
{
    public ExaminedHost(HostFacts host)
        : base(host)
    {
    }

    public Fact<RecentLog> RecentLog { get; init; } = new NotRequested();

    /// <summary>Why <see cref="HostFacts.Records"/> or <see cref="HostFacts.Backups"/> may be incomplete.</summary>
    public IReadOnlyList<ReadFailure> ReadFailures { get; init; } = [];

    public IReadOnlyList<LostHost> LostHosts { get; init; } = [];

    public BackupTimerState? BackupTimer { get; init; }

    public string? OperatingSystem { get; init; }

    public string? Kernel { get; init; }

    /// <summary>The runtime version that crictl reports. crictl does not say which runtime it has queried.</summary>
    public string? CriVersion { get; init; }

    /// <summary>The digest of the manifest's image, and the tool that reported it; null if unknown.</summary>
    public (string Digest, string Tool)? ImageDigest { get; init; }

    /// <summary>The member's files, compared with the topology and the staging folder. Empty if another tool manages the member.</summary>
    public IReadOnlyList<EtcdFileCheck> FileChecks { get; init; } = [];

    /// <summary>The image in the member's manifest; null if the host has no readable manifest.</summary>
    public string? Image => Etcd.Manifest is { } manifest ? ManifestDifference.ImageOf(manifest) : null;

    /// <summary>Whether a restore has stopped the Kubernetes components of a stacked member's node.</summary>
    public bool IsControlPlaneStopped { get; init; }

    /// <summary>The certificate and key files that the manifest refers to; empty if the host has no manifest.</summary>
    public IReadOnlyList<EtcdCertificateStatus> CertificateFiles { get; init; } = [];

    /// <summary>Whether etcd is not running, and its manifest is invalid or differs from the one that the topology describes.</summary>
    public bool HasExitedWithEditedManifest { get; init; }

    /// <inheritdoc cref="MovedManifest.Query"/>
    public MovedManifest? MovedManifest { get; init; }

    /// <summary>The member's kubeadm configuration; null if none was found, or if EtcdHa keeps it up to date.</summary>
    public KubeadmFile? KubeadmFile { get; init; }

    /// <inheritdoc cref="KubernetesNode.OverridingDropInQuery"/>
    public string? OverridingDropIn { get; init; }

    public EtcdUnit? StoppedUnit => IsInstalled ? null : Unit;

    /// <summary>
    /// Whether etcd accepts TCP connections from its own host, but completes no TLS handshake. etcd behaves like this from its start until
    /// it first has a quorum, and when it hangs. A handshake from the workstation does not count, because a network fault can make it time
    /// out too.
    /// </summary>
    public bool IsAwaitingFirstQuorum { get; init; }

    public IReadOnlyList<OtherManifest> OtherEtcdManifests { get; init; } = [];

    /// <summary>The command that holds the host's lock; null if the host is not locked.</summary>
    public EtcdRunJournal? LockHolder { get; init; }

    /// <inheritdoc cref="HostRuns.HasInstallation"/>
    public bool HasInstallationRun { get; init; }

    /// <summary>Checks whether the manifest is missing or invalid, or has other settings than the topology describes.</summary>
    public bool HasOtherManifestThan(EtcdTopology topology)
    {
        EtcdPod desired = EtcdPod.Parse(SecretVariables.KeepFrom(EtcdManifest.Write(topology, Member), Etcd.Manifest))!;
        return EtcdPod.Parse(Etcd.Manifest) is not { } pod || ManifestDrift.Of(pod, desired).Length > 0;
    }

    /// <summary>Returns the data directory of the unit's next start if it is not the one in use; otherwise null.</summary>
    public string? OtherDirectoryOfUnit(EtcdTopology topology)
    {
        // Each service can have its own directory, so that of the topology counts only if it has data.
        string? stored = ClusterId is null ? null : topology.DataDir;
        string? present = Etcd.Own is [var running, ..] ? running.Settings["data-dir"] : stored;
        if (UnitSettings?["data-dir"] is not ['/', ..] next || present is not ['/', ..])
        {
            return null;
        }

        return PodVolumes.Normalize(next) == PodVolumes.Normalize(present) ? null : next;
    }
}
