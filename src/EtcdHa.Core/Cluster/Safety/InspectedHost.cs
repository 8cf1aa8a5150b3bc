using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>The state of a member's host. The safety checks use this state to decide whether a command may change the cluster.</summary>
/// <param name="Certificates">The CA certificate and the leaf certificates on the host, by file name without extension, such as
/// <c>etcd/server</c>.</param>
/// <param name="Operations">The unfinished operations that are recorded on the host, each with the command that finishes it.</param>
internal sealed partial record InspectedHost(
    EtcdMember Member, string HostName, HostEtcd Etcd, IReadOnlyDictionary<string, PlacedCertificate> Certificates, RestoreRecord? Restore,
    IReadOnlyDictionary<OperationKind, string> Operations)
{
    public AppliedSettings AppliedSettings { get; init; } = AppliedSettings.None;

    public IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    public IReadOnlyList<ScheduledBackup> Backups { get; init; } = [];

    public ClusterIdentity Identity
        => ClusterIdentity.OfHost(ClusterId, Records, Ca, Certificates.GetValueOrDefault(KubeadmCertificates.PeerName));

    /// <summary>The text of the host's kubeadmcfg.yaml; null if it has none.</summary>
    public string? KubeadmConfig { get; init; }

    /// <summary>
    /// The members that are listed in etcd's initial-cluster setting on this host. The setting is read from the host's kubeadmcfg.yaml,
    /// because EtcdHa keeps that file up to date. If that file is missing, the setting is read from the etcd manifest. The manifest can be
    /// outdated: it lists only the members that existed when etcd first started on this host.
    /// </summary>
    public IEnumerable<(string Name, string PeerUrl)> KnownMembers
        => InitialClusterEntry().Matches(KubeadmConfig ?? Etcd.Settings?["initial-cluster"] ?? "")
            .Select(entry => (entry.Groups[1].Value, entry.Groups[2].Value));

    /// <summary>
    /// Whether etcd is installed on the host: etcd is running, its static pod manifest exists, or Stop-EtcdMember has moved the manifest
    /// aside.
    /// </summary>
    public bool IsInstalled => Etcd.MayRun || Etcd.Stopped is not null;

    /// <summary>The cluster ID in etcd's write-ahead log on the host; null if the host has no readable etcd data.</summary>
    public string? ClusterId => Etcd.DataIds is { } ids ? EtcdIds.Hex(ids.ClusterId) : null;

    /// <summary>The member ID in etcd's write-ahead log on the host; null if the host has no readable etcd data.</summary>
    public string? MemberId => Etcd.DataIds is { } ids ? EtcdIds.Hex(ids.MemberId) : null;

    public StoredData Stored => new(Etcd.DataIds, Restore, IsInstalled);

    public PlacedCertificate? Ca => Certificates.GetValueOrDefault(KubeadmCertificates.CaName);

    /// <summary>
    /// The etcd version in the member's manifest. The version is known only if the member is running or was stopped with Stop-EtcdMember;
    /// otherwise it is null.
    /// </summary>
    public Version? Version => (Etcd.Own.Count > 0 ? Etcd.Manifest : Etcd.Stopped) is null ? null : Etcd.ManifestVersion;

    public static HostQuery<InspectedHost> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        HostQuery<RestoreRecord?> restore = RestoreRecord.Query(topology);
        HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> certificates = PlacedCertificate.Query(
            KubeadmCertificates.LeafNames.Append(KubeadmCertificates.CaName), file => member.PathOf(topology, file));
        HostQuery<AppliedSettings> decisions = AppliedSettings.Query(topology, member);
        HostQuery<IReadOnlyDictionary<string, string>> texts = MemberFacts.TextsOf([MemberSteps.KubeadmConfigPath]);
        return new("", Read)
        {
            Needs = [etcd, certificates, restore, OperationRecord.Query, decisions, texts, ClusterRecord.Query, ScheduledBackup.Query],
        };

        InspectedHost Read(HostAnswer answer)
            => new(member, answer.Host, answer.Of(etcd), answer.Of(certificates), answer.Of(restore), answer.Of(OperationRecord.Query))
            {
                AppliedSettings = answer.Of(decisions),
                Records = answer.Of(ClusterRecord.Query),
                Backups = answer.Of(ScheduledBackup.Query),
                KubeadmConfig = topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig) ? null
                    : answer.Of(texts).GetValueOrDefault(MemberSteps.KubeadmConfigPath),
            };
    }

    [GeneratedRegex(@"([a-z0-9][a-z0-9.-]*)=(https://[A-Za-z0-9.:\[\]-]+)")]
    private static partial Regex InitialClusterEntry();
}
