using System.Globalization;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// What a restore found on one member's host: the existing etcd data, the member's files, and the progress record of an interrupted
/// restore, if there is one.
/// </summary>
internal sealed record RestoreHost(DataDirectoryState Data, RestoreRecord? Mark, MemberState State, KubeletFacts Kubelet)
{
    /// <summary>The bytes that a restore can use in the data directory, including those of an earlier attempt; null if unknown.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The size of the member's database file in bytes; null if there is none.</summary>
    public long? DatabaseFileSize { get; init; }

    /// <summary>Whether etcd panics on the host's data.</summary>
    public bool IsDamaged { get; init; }

    public bool MayRun => State.IsRunning || (State.Kubelet.IsRunning && State.Found.Contains(State.Paths.Manifest));

    public StoredData Stored => new(
        Data.Metadata, Mark, State.IsRunning || State.Found.Intersect([State.Paths.Manifest, MemberSteps.StoppedManifestPath]).Any());

    public static HostQuery<RestoreHost> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        HostQuery<RestoreRecord?> mark = RestoreRecord.Query(topology);
        HostQuery<MemberState> state = MemberState.Query(topology, member, KubeletOptions.Of(topology, member));
        HostQuery<long?> size = DataDirectoryState.SizeQuery(topology);
        HostQuery<bool> damage = EtcdLog.DamageQuery(topology, member);
        string space = PreflightFunctions.Nearest + $$"""
            folder={{PosixShell.Quote(RestoreRecord.Folder(topology))}} used=0
            if [ -f "$folder/mark" ]; then used=$(du -sk -- "$folder" | cut -f1); fi
            if free=$(stat -f -c '%a * %S' -- "$(nearest "$folder")"); then printf 'restore-space|%s\n' "$(($free + used * 1024))"; fi
            """.ReplaceLineEndings("\n");
        return new(space, answer => new(answer.Of(data), answer.Of(mark), answer.Of(state), answer.Of(KubeletFacts.Query))
        {
            FreeBytes = long.TryParse(answer.Value("restore-space"), CultureInfo.InvariantCulture, out long free) ? free : null,
            DatabaseFileSize = answer.Of(size),
            IsDamaged = answer.Of(damage) || (answer.Of(mark) is { WasDamaged: true } && !answer.Of(state).IsRunning),
        })
        {
            Needs = [data, mark, state, size, damage, KubeletFacts.Query],
        };
    }
}

/// <summary>The progress of a restore, as determined by inspecting the members' hosts.</summary>
/// <param name="Desired">The topology of the restored cluster. It has a new initial-cluster-token and a new cluster ID. If an interrupted
/// restore is resumed, the token and the ID from the interrupted attempt are reused.</param>
/// <param name="Hosts">The hosts that can be reached, by member name.</param>
internal sealed record RestoreState(
    EtcdTopology Desired, RestoreSource Source, RestoreCa Ca, IReadOnlyDictionary<string, RestoreHost> Hosts)
{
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

    public OldHosts OldHosts { get; init; } = OldHosts.None;

    /// <summary>The members that need new certificates.</summary>
    public IReadOnlyList<EtcdMember> WithoutCertificates { get; init; } = [];

    /// <summary>The members whose hosts can be reached.</summary>
    public EtcdMember[] Members => [.. Desired.Members.Where(m => Hosts.ContainsKey(m.Name))];

    public EtcdMember[] Missing => [.. Desired.Members.Except(Members)];

    /// <summary>
    /// The members whose data still has to be restored. If the restore copies the data of a surviving member, that data can keep changing
    /// until the surviving member itself is restored. Until then, the copies may be outdated, so this list also includes the members that
    /// already have a copy.
    /// </summary>
    public EtcdMember[] Pending => Source.Survivor is { } survivor && Members.Contains(survivor) && !IsRestored(survivor)
        ? Members
        : [.. Members.Where(m => !IsRestored(m))];

    /// <summary>The members that must be stopped before the data is replaced.</summary>
    public EtcdMember[] ToStop => Pending.Length == 0 ? [] : [.. Pending, .. Dropped.Where(m => Hosts.ContainsKey(m.Name))];

    public bool IsResumed => Members.Any(m => MarkOf(m) is not null);

    /// <summary>Returns the quota in a member's kept manifest, in bytes; null if no manifest is kept.</summary>
    public long? KeptQuota(EtcdMember member) => Manifests.TryGetValue(member.Name, out KeptManifest? kept)
        ? EtcdQuota.Parse(EtcdPod.Parse(kept.Text)?.Settings.GetValueOrDefault(EtcdQuota.Flag))
        : null;

    public bool IsRestored(EtcdMember member)
        => DataOwnership.Of(Desired, member, Hosts[member.Name].Data).Owner == EtcdDataOwner.ThisMember;

    /// <summary>
    /// Returns the progress record that the current restore saved on a member's host. Returns null if the host has no record, or has the
    /// record of a different restore.
    /// </summary>
    public RestoreRecord? MarkOf(EtcdMember member)
        => Hosts.GetValueOrDefault(member.Name)?.Mark is { } mark && mark.Token == Desired.InitialClusterToken ? mark : null;
}
