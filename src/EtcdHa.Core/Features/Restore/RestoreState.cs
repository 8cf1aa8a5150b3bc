using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.DataDirectory;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// What a restore found on one member's host: the existing etcd data, the member's files, and the progress record of an interrupted
/// restore, if there is one.
/// </summary>
internal sealed record RestoreHost(DataDirectoryState Data, RestoreRecord? Mark, MemberState State)
{
    public bool MayRun => State.IsRunning || (State.Kubelet.IsRunning && State.Found.Contains(State.Paths.Manifest));

    public StoredData Stored => new(
        Data.Metadata, Mark, State.IsRunning || State.Found.Intersect([State.Paths.Manifest, MemberSteps.StoppedManifestPath]).Any());
}

/// <summary>The progress of a restore, as determined by inspecting the members' hosts.</summary>
/// <param name="Desired">The topology of the restored cluster. It has a new initial-cluster-token and a new cluster ID. If an interrupted
/// restore is resumed, the token and the ID from the interrupted attempt are reused.</param>
/// <param name="Hosts">The hosts that can be reached, by member name.</param>
internal sealed record RestoreState(EtcdTopology Desired, RestoreSource Source, IReadOnlyDictionary<string, RestoreHost> Hosts)
{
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

    public bool IsResumed => Members.Any(m => MarkOf(m) is not null);

    public bool IsRestored(EtcdMember member)
        => DataOwnership.Of(Desired, member, Hosts[member.Name].Data).Owner == EtcdDataOwner.ThisMember;

    /// <summary>
    /// Returns the progress record that the current restore saved on a member's host. Returns null if the host has no record, or has the
    /// record of a different restore.
    /// </summary>
    public RestoreRecord? MarkOf(EtcdMember member)
        => Hosts.GetValueOrDefault(member.Name)?.Mark is { } mark && mark.Token == Desired.InitialClusterToken ? mark : null;
}
