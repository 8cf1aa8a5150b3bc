using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>Why a member list cannot be trusted. Each doubt has one question for the operator.</summary>
[Flags]
internal enum MemberListDoubt
{
    /// <summary>The list is confirmed.</summary>
    None = 0,

    /// <summary>Does the cluster have other nodes?</summary>
    MayBeIncomplete = 1,

    /// <summary>The list is part of data that went back in time. Is the present data wanted?</summary>
    Outdated = 2,

    /// <summary>kubeadm's first node has started alone, and no other node has data. Is the present data wanted?</summary>
    StartedAlone = 4,

    /// <summary>Other members contradict the list. Whose data is correct?</summary>
    Disputed = 8,
}

/// <summary>Whether a member list can be trusted. The import, the refresh, the status and the refusals all use this verdict.</summary>
/// <param name="Reason">Why the list may be incomplete, as a clause; null if it is not.</param>
/// <param name="InDoubt">The absent members that the cluster has never removed. The topology keeps them until the operator answers.</param>
internal sealed record MemberListVerdict(MemberListDoubt Doubts, string? Reason, IReadOnlyList<AbsentMember> InDoubt)
{
    public static MemberListVerdict Of(MemberListEvidence seen)
    {
        bool hasNeverShrunk = !ShowsAnyRemoval(seen) && !seen.IsShrinkingExplained;
        AbsentMember[] inDoubt = [.. seen.Absent.Where(absent => IsInDoubt(seen, absent, hasNeverShrunk))];
        string? reason = WhyIncomplete(seen, hasNeverShrunk);
        MemberListDoubt doubts = reason is null ? MemberListDoubt.None : MemberListDoubt.MayBeIncomplete;

        // If most of the listed members are unknown, a restore would leave them running, so the list still counts.
        if (seen.HasBreak && QuorumRule.IsMajority(seen.Known, seen.Listed))
        {
            doubts |= MemberListDoubt.Outdated;
        }

        if (seen.Stored is not null && inDoubt.Any(other => other.Content == HostContent.NoData))
        {
            doubts |= MemberListDoubt.StartedAlone;
        }

        if (seen.Sides > 1 || inDoubt.Any(other => other.Content == HostContent.OwnData))
        {
            doubts |= MemberListDoubt.Disputed;
        }

        return new(doubts, reason, inDoubt);
    }

    /// <summary>Checks whether any of the doubts applies.</summary>
    public bool Is(MemberListDoubt doubts) => (Doubts & doubts) != 0;

    public EtcdMember[] InDoubtWith(HostContent content) => [.. InDoubt.Where(other => other.Content == content).Select(o => o.Member)];

    private static bool IsInDoubt(MemberListEvidence seen, AbsentMember absent, bool hasNeverShrunk) => absent.Content switch
    {
        HostContent.OwnData => absent.Answers || !ShowsRemovalOf(seen, absent.MemberId),
        HostContent.Unreachable => hasNeverShrunk,
        HostContent.NoData => hasNeverShrunk && IsOnlyNodeWithData(seen),
        _ => false,
    };

    private static bool IsOnlyNodeWithData(MemberListEvidence seen) => seen.IsStacked && seen.Known == 1
        && seen.Absent.All(other => other.Content is HostContent.NoData or HostContent.Unreachable);

    private static bool ShowsRemovalOf(MemberListEvidence seen, string? memberId)
    {
        if (seen.Stored is null || memberId is null)
        {
            return ShowsAnyRemoval(seen);
        }

        return seen.Stored.Removed.Contains(memberId);
    }

    // Only a cluster of one can have started again by itself, so a larger cluster has removed the members that it lacks.
    private static bool ShowsAnyRemoval(MemberListEvidence seen) => seen.Listed > 1 || seen.Stored?.Removed.Count > 0;

    private static string? WhyIncomplete(MemberListEvidence seen, bool hasNeverShrunk) => seen switch
    {
        { IsFromFlags: true }
            => $"{seen.Source} has no readable data, and its --initial-cluster flag does not list members that joined later",
        { HasLoopbackUrl: true } => $"{seen.Source} lists only itself, with a loopback URL, as after a restore without --initial-cluster",
        { IsEmpty: true } => $"etcd on {seen.Source} has started without data, so it knows only the members in its flags",
        { HearsOtherLeader: true } => $"{seen.Source} has heard from a leader that it does not list",
        { StoredOthers: { } others } => $"the data on the hosts also lists {others}",
        { BackupHasOthers: true } => "a backup has other members",
        { WasGuessed: true } => "the import had to guess it",
        { Listed: > 1 } => null,
        { IsSearchUnfinished: true } => $"the search for other members on {seen.Source} did not finish",
        { ConnectingPeer: { } peer } => $"{peer} connects to the peer port of {seen.Source}, but is not in its member list",
        { NamedPeer: { } peer } when hasNeverShrunk
            => $"files on {seen.Source} name a member at {peer}, which does not answer and was never removed",
        { SeparatePeer: { } peer } => $"{peer} runs a cluster of its own with the same CA",
        _ => null,
    };
}
