using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>What is on the host of a member that etcd does not list.</summary>
internal enum HostContent
{
    Unreachable,
    NoData,

    /// <summary>Data of this cluster that no recorded restore has replaced.</summary>
    OwnData,

    /// <summary>Data of another cluster, or data that a restore has replaced.</summary>
    OtherData,
}

/// <summary>A member of the topology that etcd's member list lacks.</summary>
/// <param name="MemberId">The ID in the host's data; null without data.</param>
/// <param name="Answers">Whether its etcd answers. A removed member exits as soon as it hears of its removal.</param>
internal sealed record AbsentMember(EtcdMember Member, HostContent Content, string? MemberId = null, bool Answers = false);

/// <summary>What was seen about a member list. The import, the refresh and the facts each fill in what they can observe.</summary>
/// <param name="Source">The member or host that the list is from.</param>
/// <param name="Listed">The length of the list.</param>
internal sealed record MemberListEvidence(string Source, int Listed)
{
    public bool IsStacked { get; init; }

    /// <summary>The source's database, which also has the removed members; null if it was not read.</summary>
    public StoredMembers? Stored { get; init; }

    /// <summary>Whether a recorded restore, or the operator, accounts for a list that has become shorter without a removal.</summary>
    public bool IsShrinkingExplained { get; init; }

    public IReadOnlyList<AbsentMember> Absent { get; init; } = [];

    /// <summary>How many of the listed members the workstation knows.</summary>
    public int Known { get; init; }

    /// <summary>Whether the data that holds the list has gone back in time.</summary>
    public bool HasBreak { get; init; }

    /// <summary>The number of groups of hosts that each have a leader.</summary>
    public int Sides { get; init; }

    /// <summary>Whether an earlier verdict was <see cref="MemberListDoubt.MayBeIncomplete"/>, and the operator has not answered.</summary>
    public bool WasGuessed { get; init; }

    /// <summary>Whether the source has no readable data, so that the list is from its flags.</summary>
    public bool IsFromFlags { get; init; }

    /// <summary>Whether the only entry has a loopback peer URL, although the source listens on another.</summary>
    public bool HasLoopbackUrl { get; init; }

    /// <summary>Whether the source has bootstrapped, and has none of the cluster's data.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>kubeadm's first node keeps its IDs when it starts empty, so the members that it has forgotten still send to it.</summary>
    public bool HearsOtherLeader { get; init; }

    /// <summary>The members in the databases that the topology lacks, if the cluster needs them for a quorum; otherwise null.</summary>
    public string? StoredOthers { get; init; }

    public bool BackupHasOthers { get; init; }

    public bool IsSearchUnfinished { get; init; }

    /// <summary>An unlisted host that connects to the source's peer port, and has such a port itself.</summary>
    public string? ConnectingPeer { get; init; }

    /// <summary>An unlisted address that files on the source name as a member, and that does not answer.</summary>
    public string? NamedPeer { get; init; }

    /// <summary>An unlisted member that runs a cluster of its own with the same CA.</summary>
    public string? SeparatePeer { get; init; }
}
