using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.DataDirectory;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What a member's host has of the old cluster and of an interrupted restore.</summary>
internal sealed record RestoreHost(DataDirectoryState Data, RestoreMark? Mark, MemberState State)
{
    public bool MayRun => State.IsRunning || (State.Kubelet.IsRunning && State.Found.Contains(State.Paths.Manifest));
}

/// <summary>How far a restore has come, according to the hosts.</summary>
/// <param name="Desired">The restored cluster, with a token and an ID of its own. A restore that is resumed keeps them.</param>
/// <param name="Hosts">The hosts that can be reached, by member name.</param>
internal sealed record RestoreState(EtcdTopology Desired, RestoreSource Source, IReadOnlyDictionary<string, RestoreHost> Hosts)
{
    /// <summary>The members that need new certificates.</summary>
    public IReadOnlyList<EtcdMember> WithoutCertificates { get; init; } = [];

    /// <summary>The members whose hosts can be reached.</summary>
    public EtcdMember[] Members => [.. Desired.Members.Where(m => Hosts.ContainsKey(m.Name))];

    public EtcdMember[] Missing => [.. Desired.Members.Except(Members)];

    /// <summary>The members that still need the new data. As long as the survivor has its old data, that is all of them, because its data
    /// may have grown since the others got theirs.</summary>
    public EtcdMember[] Open => Source.Survivor is { } survivor && Members.Contains(survivor) && !IsRestored(survivor)
        ? Members
        : [.. Members.Where(m => !IsRestored(m))];

    public bool IsResumed => Members.Any(m => MarkOf(m) is not null);

    public bool IsRestored(EtcdMember member)
        => DataOwnership.Of(Desired, member, Hosts[member.Name].Data).Owner == EtcdDataOwner.ThisMember;

    /// <summary>The record of this restore on a member's host; null if there is none.</summary>
    public RestoreMark? MarkOf(EtcdMember member)
        => Hosts.GetValueOrDefault(member.Name)?.Mark is { } mark && mark.Token == Desired.InitialClusterToken ? mark : null;
}
