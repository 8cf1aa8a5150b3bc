using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The progress of a restore, as determined by inspecting the members' hosts.</summary>
/// <param name="Desired">The restored cluster's topology. Its initial-cluster-token and cluster ID are new, unless an interrupted
/// restore is resumed.</param>
/// <param name="Facts">Has the hosts that can be reached, and the source.</param>
internal sealed record RestoreState(EtcdTopology Desired, RestoreSource Source, RestoreCa Ca, ClusterFacts Facts)
{
    /// <summary>The hosts that can be reached, by member name.</summary>
    public IReadOnlyDictionary<string, HostFacts> Hosts => Facts.Hosts.ToDictionary(host => host.Member.Name);

    /// <summary>Whether the restore rolls back a cluster that has a quorum.</summary>
    public bool IsLive { get; init; }

    /// <summary>The size of the database to restore, in bytes; 0 if it is unknown.</summary>
    public long DatabaseSize { get; init; }

    /// <summary>The highest revision in the members' data, the records and the backups; 0 if none is known.</summary>
    public long NewestKnownRevision { get; init; }

    /// <summary>The number of voters that the data of the surviving member lists; 0 for a snapshot.</summary>
    public int SurvivorVoters { get; init; }

    /// <summary>The manifests that the restore edits instead of replacing, by member name.</summary>
    public IReadOnlyDictionary<string, KeptManifest> Manifests { get; init; } = new Dictionary<string, KeptManifest>();

    /// <summary>The members that leave the cluster. They are stopped if their hosts can be reached, and keep their data.</summary>
    public IReadOnlyList<EtcdMember> Dropped { get; init; } = [];

    /// <summary>The timeline that the restore starts.</summary>
    public Timeline? Timeline { get; init; }

    /// <inheritdoc cref="RestoreOrigin.SourceRelation"/>
    public Relation? SourceRelation { get; init; }

    /// <summary>The snapshot that an interrupted rollback has saved; null unless the staging folder has it.</summary>
    public string? UndoSnapshot { get; init; }

    /// <summary>What a rollback does to the keys, as lines for the plan.</summary>
    public IReadOnlyList<string> KeyCounts { get; init; } = [];

    /// <summary>The plan's lines about the copies that may be newer than the source.</summary>
    public IReadOnlyList<string> OtherCopies { get; init; } = [];

    /// <inheritdoc cref="NewerCopies.Refusal" path="/summary"/>
    public EtcdClusterException? SourceRefusal { get; init; }

    /// <summary>Zero if it is unknown.</summary>
    public long SourceRevision { get; init; }

    public OldHosts OldHosts { get; init; } = OldHosts.None;

    public IReadOnlyList<EtcdMember> WithoutCertificates { get; init; } = [];

    /// <summary>Whether the restore is on the control plane nodes of kubeadm.</summary>
    public bool IsStacked => Desired.ManagedBy == EtcdManager.Kubeadm;

    /// <inheritdoc cref="RestoreRule.IsInPlace"/>
    public bool IsInPlace => RestoreRule.IsInPlace(Desired);

    /// <summary>Whether a host has the record of an upgrade, which the restore ends.</summary>
    public bool EndsUpgrade => Hosts.Values.Any(host => host.Recorded(OperationKind.Upgrade) is not null);

    /// <summary>The members whose hosts can be reached.</summary>
    public EtcdMember[] Members => [.. Desired.Members.Where(m => Hosts.ContainsKey(m.Name))];

    public EtcdMember[] Missing => [.. Desired.Members.Except(Members)];

    /// <summary>
    /// The members whose data still has to be restored. The survivor's data can change until the survivor is restored, so earlier copies
    /// may be outdated. All members are therefore pending until then.
    /// </summary>
    public EtcdMember[] Pending => IsSurvivorPending ? Members : [.. Members.Where(m => !IsRestored(m))];

    /// <summary>The members that must be stopped before the data is replaced.</summary>
    public EtcdMember[] ToStop => Pending.Length == 0 ? [] : [.. Pending, .. Dropped.Where(m => Hosts.ContainsKey(m.Name))];

    public bool IsResumed => Members.Any(m => RecordOf(m) is not null);

    private bool IsSurvivorPending => Source.Survivor is { } survivor && Members.Contains(survivor) && !IsRestored(survivor);

    /// <summary>Returns the etcd version in a member's manifest, and the version after the restore. Each is null if unknown.</summary>
    public (Version? Before, Version? After) VersionsOf(EtcdMember member)
    {
        KeptManifest? manifest = Manifests.GetValueOrDefault(member.Name);
        Version? kept = manifest is not null && ManifestDifference.ImageOf(manifest.Text) is { } image ? EtcdImage.VersionIn(image) : null;
        Version? after = EtcdImage.VersionIn(EtcdManifest.ImageOf(Desired, manifest?.Text));
        return (kept ?? Hosts[member.Name].Etcd.ManifestVersion, after);
    }

    public DatabaseSummary DatabaseOf(EtcdMember member) => Facts.HostOf(member)?.Summary ?? DatabaseSummary.Unknown;

    /// <summary>Returns the highest revision in the source and in the members' data; 0 if none is known.</summary>
    public long NewestRevisionOf(IEnumerable<EtcdMember> members)
    {
        DataPosition? source = Source.Content is { } content ? DataPosition.Of(content) : null;
        return members.Select(member => DatabaseOf(member).Position).Append(source).Max(position => position?.Revision) ?? 0;
    }

    /// <summary>Returns the quota in a member's kept manifest, in bytes; null if no manifest is kept.</summary>
    public long? KeptQuota(EtcdMember member) => Manifests.TryGetValue(member.Name, out KeptManifest? kept)
        ? EtcdQuota.Parse(EtcdPod.Parse(kept.Text)?.Settings.GetValueOrDefault(EtcdQuota.Flag))
        : null;

    public bool IsRestored(EtcdMember member)
        => Hosts[member.Name].IsRestoredBy(Members.Select(RecordOf).FirstOrDefault(record => record is not null));

    /// <summary>Returns this restore's record on a member's host; null if the host has none, or has that of another restore.</summary>
    public RestoreRecord? RecordOf(EtcdMember member)
        => Hosts.GetValueOrDefault(member.Name)?.Restore is { } found && found.Token == Desired.InitialClusterToken ? found : null;
}
