using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.DataDirectory;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The state of a member's host: the old cluster's data and files, and the record of an interrupted restore.</summary>
internal sealed record RestoreHost(DataDirectoryState Data, RestoreRecord? Mark, MemberState State)
{
    public bool MayRun => State.IsRunning || (State.Kubelet.IsRunning && State.Found.Contains(State.Paths.Manifest));
}

/// <summary>The progress of a restore, according to the hosts.</summary>
/// <param name="Desired">The topology of the restored cluster, with a new token and cluster ID. A resumed restore keeps both.</param>
/// <param name="Hosts">The hosts that can be reached, by member name.</param>
internal sealed record RestoreState(EtcdTopology Desired, RestoreSource Source, IReadOnlyDictionary<string, RestoreHost> Hosts)
{
    /// <summary>The members that need new certificates.</summary>
    public IReadOnlyList<EtcdMember> WithoutCertificates { get; init; } = [];

    /// <summary>The members whose hosts can be reached.</summary>
    public EtcdMember[] Members => [.. Desired.Members.Where(m => Hosts.ContainsKey(m.Name))];

    public EtcdMember[] Missing => [.. Desired.Members.Except(Members)];

    /// <summary>
    /// The members whose data still has to be restored. If the data comes from a surviving member that has not been restored itself yet,
    /// all reachable members are included. The survivor's data may have changed, so copies that were restored earlier may be outdated.
    /// </summary>
    public EtcdMember[] Pending => Source.Survivor is { } survivor && Members.Contains(survivor) && !IsRestored(survivor)
        ? Members
        : [.. Members.Where(m => !IsRestored(m))];

    public bool IsResumed => Members.Any(m => MarkOf(m) is not null);

    public bool IsRestored(EtcdMember member)
        => DataOwnership.Of(Desired, member, Hosts[member.Name].Data).Owner == EtcdDataOwner.ThisMember;

    /// <summary>
    /// Returns the marker that this restore wrote to a member's host so that it can be resumed, or null if the host has no such marker.
    /// </summary>
    public RestoreRecord? MarkOf(EtcdMember member)
        => Hosts.GetValueOrDefault(member.Name)?.Mark is { } mark && mark.Token == Desired.InitialClusterToken ? mark : null;
}
