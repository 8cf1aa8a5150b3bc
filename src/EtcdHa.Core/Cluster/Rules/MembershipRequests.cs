using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>A change to etcd's member list.</summary>
internal abstract record MembershipRequest(ClusterOperation Operation, IReadOnlyList<EtcdMember> Targets)
    : ChangeRequest(Operation, Targets)
{
    // These releases add a member if the connected voters are a quorum of the larger cluster. Earlier ones need every voter.
    private static readonly EtcdVersionSpan AddsWithQuorum = EtcdVersionSpan.Of("3.5.30 3.6.11", null);

    public override FactParts Needs => FactParts.Quorum;

    /// <exception cref="EtcdTopologyException"><c>SingleMemberRequired</c>.</exception>
    public static EtcdMember OneOf(IReadOnlyList<EtcdMember> members)
    {
        if (members is not [{ } one])
        {
            throw new EtcdTopologyException(EtcdError.SingleMemberRequired, string.Join(", ", members));
        }

        return one;
    }

    /// <summary>Returns an error unless the member list is known and, except for the changed member, matches the topology.</summary>
    /// <param name="after">The member after the change. After an interruption, the member list may already match it.</param>
    protected static EtcdHaException? ListRefusal(ClusterFacts facts, EtcdMember before, EtcdMember after)
    {
        if ((facts.EtcdFailure ?? MemberListRule.Unavailable(facts.Quorum)) is { } unavailable)
        {
            return unavailable;
        }

        // Installing the member would create a new CA, which the other members do not trust.
        if (facts.Staged.Ca is null)
        {
            return new EtcdCertificateException(EtcdError.CaNotFound, facts.Staged.CaPath);
        }

        string differences = string.Join("; ", MemberListRule.Differences(facts.Quorum, before, after));
        return differences.Length > 0 ? Mismatch(facts, differences) : null;
    }

    protected static EtcdClusterException Mismatch(ClusterFacts facts, string difference)
        => new(EtcdError.MemberListMismatch, facts.Topology, difference, facts.Refresh) { Subject = facts.Quorum };

    protected EtcdClusterException? DataLossRefusal(ClusterFacts facts, EtcdMember leaving)
        => MayLoseData ? null : LostDataRule.RemovalRefusal(facts, leaving);

    /// <summary>Returns why etcd would not add a member now, after removing any entry that it has (etcdserver: mayAddMember).</summary>
    protected static string? WhyNotAdd(ClusterFacts facts, EtcdMember member)
    {
        if (facts.AreOthersHealthy(member))
        {
            return null;
        }

        EtcdQuorumMember[] voters = [.. facts.Quorum.Members.Where(m => !m.IsLearner && m.Member?.Name != member.Name)];
        EtcdQuorumMember[] healthy = [.. voters.Where(m => m.ServingState == EtcdServingState.Serving)];
        bool needsOnlyQuorum = healthy.All(m => EtcdImage.VersionOf(m.Health?.Version ?? "") is { } etcd && AddsWithQuorum.Includes(etcd));
        if (!needsOnlyQuorum)
        {
            return "etcd adds no member while another voter is down";
        }

        return QuorumRule.IsMajority(healthy.Length, voters.Length + 1) ? null : "too few voters are healthy for etcd to add a member";
    }
}

internal sealed record AddMemberRequest(IReadOnlyList<EtcdMember> Targets, EtcdMember Added)
    : MembershipRequest(ClusterOperation.AddMember, Targets)
{
    public override FactParts Needs => FactParts.Quorum | FactParts.Comparison;

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts)
        => MemberListRule.Find(facts.Quorum, Added) is null ? [new(EtcdQuorumAction.Add, [])] : [];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        if (ListRefusal(facts, Added, Added) is { } refusal)
        {
            return refusal;
        }

        EtcdQuorumMember? listed = MemberListRule.Find(facts.Quorum, Added);
        if (listed is { IsLearner: false } && facts.Topology.Members.Any(m => m.Name == Added.Name))
        {
            return new EtcdClusterException(EtcdError.MemberAlreadyExists, Added.Name, facts.Topology) { Subject = listed };
        }

        if (facts.Quorum.Members.FirstOrDefault(m => EtcdImage.VersionOf(m.Health?.Version ?? "") is { Major: 3, Minor: < 4 }) is { } old)
        {
            return new EtcdClusterException(EtcdError.LearnersUnsupported, old.Name, old.Health!.Version) { Subject = old };
        }

        EtcdHaException? forcing = facts.HostRefusal(facts.Topology.Members, NextStartRule.ForceNewCluster);
        if (listed is not null)
        {
            return forcing;
        }

        return RestartRule.SettingRefusal(Added, EtcdManifest.Write(facts.Topology, Added), found: null)
            ?? QuorumRefusal(facts, new(EtcdQuorumAction.Add, []))
            ?? forcing
            ?? DataComparison.JoinRefusal(facts.View, facts.Data.Compared, isReplacement: false);
    }

    public override string? WhyNotReady(ClusterFacts facts)
        => MissingLocks(facts) ?? (MemberListRule.Find(facts.Quorum, Added) is null ? WhyNotAdd(facts, Added) : null);
}

internal sealed record RemoveMemberRequest(EtcdMember Member) : MembershipRequest(ClusterOperation.RemoveMember, [Member])
{
    public override FactParts Needs => DataParts;

    private Disruption Removal => new(EtcdQuorumAction.Remove, Member);

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts) => [Removal];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        if ((ListRefusal(facts, Member, Member) ?? DataLossRefusal(facts, Member)) is { } refusal)
        {
            return refusal;
        }

        if (facts.Topology.Members.Count == 1)
        {
            return new EtcdClusterException(EtcdError.LastMemberNotRemovable, Member.Name) { Subject = Member };
        }

        bool isManaged = facts.Topology.ManagedBy == EtcdManager.EtcdHa;
        if (!isManaged && facts.IsHealthy(Member))
        {
            EtcdQuorumDecision decision = facts.Decide(Removal);
            return decision.IsAllowed ? ManagerRule.RefuseHealthyMember(facts, Member) : Removal.Refusal(decision);
        }

        if (isManaged && facts.Topology.HasCaKey(Member) && !facts.Staged.HasCaKey)
        {
            return new EtcdCertificateException(EtcdError.CaKeyOnlyOnMember, Member.Name, facts.Staged.CaKeyPath) { Subject = Member };
        }

        return facts.HostRefusal([Member], NextStartRule.ForRemoval)
            ?? (MemberListRule.Find(facts.Quorum, Member) is null ? null : QuorumRefusal(facts, Removal));
    }

    public override string? WhyNotReady(ClusterFacts facts)
        => MissingLocks(facts) ?? (MemberListRule.Find(facts.Quorum, Member) is null ? null : Unsafe(facts, Removal));
}

/// <summary>The removal of a member that is not in the topology.</summary>
/// <param name="Id">The member's ID, in hex.</param>
internal sealed record RemoveUnknownMemberRequest(IReadOnlyList<EtcdMember> Targets, string Id)
    : MembershipRequest(ClusterOperation.RemoveMember, Targets)
{
    private Disruption Removal => new(EtcdQuorumAction.Remove, []) { UnknownMemberId = Id };

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts) => [Removal];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        if ((facts.EtcdFailure ?? MemberListRule.Unavailable(facts.Quorum)) is { } unavailable)
        {
            return unavailable;
        }

        if (facts.Quorum.Members.FirstOrDefault(m => m.Id == Id) is not { } other)
        {
            return new EtcdClusterException(EtcdError.MemberIdNotFound, Id) { Subject = facts.Quorum };
        }

        // A member of the topology is refused even if the topology has an outdated address for it. If two entries match the same member
        // of the topology, the second one may be removed.
        bool IsEntryOf(EtcdMember member) => facts.View.Find(member) == other
            && (ClusterView.IsHealthy(other) || MemberListRule.Find(facts.Quorum, member) == other);
        if (other.Member is { } own && IsEntryOf(own))
        {
            return new EtcdClusterException(EtcdError.MemberIdInTopology, Id, own) { Subject = own };
        }

        bool isInService = facts.Topology.ManagedBy != EtcdManager.EtcdHa && other.ServingState == EtcdServingState.Serving;
        return isInService ? Mismatch(facts, $"the healthy member {other.Name} is not in the topology") : QuorumRefusal(facts, Removal);
    }

    public override string? WhyNotReady(ClusterFacts facts) => MissingLocks(facts) ?? Unsafe(facts, Removal);
}

/// <param name="Repaired">The member after the repair.</param>
internal sealed record RepairMemberRequest(EtcdMember Member, EtcdMember Repaired)
    : MembershipRequest(ClusterOperation.RepairMember, [Member])
{
    /// <summary>Whether the member gets a new host. The advice sets this without knowing the address.</summary>
    public bool ChangesHost { get; init; } = Member.Address != Repaired.Address;

    public override ChangeScope Scope => ChangesHost ? ChangeScope.Installation : ChangeScope.Pod;

    public override FactParts Needs => DataParts;

    public MemberChangeRecord Record => new(MemberAction.Repair, Member.Name, ChangesHost ? Repaired.Address : null);

    public override bool NeedsHost(EtcdMember member) => IsTarget(member) && !ChangesHost;

    private Disruption Removal => new(EtcdQuorumAction.Remove, Member);

    /// <summary>Returns what is wrong with the data of a healthy member; null if the member is unhealthy or its data is intact.</summary>
    public string? DataFault(ClusterFacts facts)
    {
        if (MemberListRule.Find(facts.Quorum, Member) is not { ServingState: EtcdServingState.Serving })
        {
            return null;
        }

        if (NextStartRule.RunsWithDeletedData(facts.Topology, Member, facts.HostOf(Member)?.Etcd))
        {
            return "the member's database or write-ahead log was deleted";
        }

        bool isInconsistent = facts.Data.Compared.Any(row => row.Member?.Name == Member.Name && row.State == EtcdDataState.Inconsistent);
        return isInconsistent || IsOnlyDissenter(facts) ? "the member's data differs from the data of the other members" : null;
    }

    /// <summary>Checks whether an interrupted repair has already started the new member.</summary>
    public bool IsStarted(ClusterFacts facts)
        => MemberListRule.Find(facts.Quorum, Repaired) is { } there && ClusterView.IsHealthy(there) && DataFault(facts) is null;

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts) => [Removal];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        if ((ListRefusal(facts, Member, Repaired) ?? DataLossRefusal(facts, Member)) is { } refusal)
        {
            return refusal;
        }

        EtcdQuorumMember? old = MemberListRule.Find(facts.Quorum, Member);
        EtcdQuorumMember? there = MemberListRule.Find(facts.Quorum, Repaired);
        bool IsOtherMember(EtcdQuorumMember entry) => old is not null || (entry.Name != Member.Name && entry.HasStarted);
        if (there is not null && there != old && IsOtherMember(there))
        {
            return Mismatch(facts, $"{there.Name} is at {Repaired.Address}");
        }

        // A repair that was interrupted after the member became a voter must still run its last phases.
        bool isResumed = there == old && facts.HostOf(Member)?.Operations.Contains(Record) == true;
        if (old is { ServingState: EtcdServingState.Serving } && DataFault(facts) is null && !isResumed)
        {
            return new EtcdClusterException(EtcdError.MemberAlreadyHealthy, Member.Name) { Subject = old };
        }

        if (IsStarted(facts))
        {
            return null;
        }

        return facts.HostRefusal(facts.Topology.Members.Where(m => !ChangesHost || m != Member), NextStartRule.ForceNewCluster)
            ?? (ChangesHost ? null : facts.HostRefusal([Member], NextStartRule.WithNewManifest) ?? CaRefusal(facts))
            ?? NodeRefusal(facts, [Member])
            ?? (IsOnlyDissenter(facts) ? null : DataComparison.JoinRefusal(facts.View, facts.Data.Compared, isReplacement: true))
            ?? (old is null ? null : facts.HostRefusal([Member], NextStartRule.ForRemoval) ?? QuorumRefusal(facts, Removal));
    }

    public override string? WhyNotReady(ClusterFacts facts) => MissingLocks(facts)
        ?? (ChangesHost ? null : MissingTargets(facts))
        ?? (NeedsOnlyPromotion(facts) ? null : WhyNotAdd(facts, Member))
        ?? (MemberListRule.Find(facts.Quorum, Member) is null ? null : Unsafe(facts, Removal));

    private bool NeedsOnlyPromotion(ClusterFacts facts)
        => MemberListRule.Find(facts.Quorum, Repaired) is { IsLearner: true, Health.Healthy: true };

    // The member then gets the majority's data, whichever member sends it.
    private bool IsOnlyDissenter(ClusterFacts facts)
    {
        IReadOnlyList<IReadOnlyList<EtcdMember>> sides = facts.Data.DisputedSides;
        return sides.Count == 2 && sides.Any(side => side.SequenceEqual([Member])) && sides.Any(side => side.Count >= facts.Majority);
    }

    // During a rotation, a host that was down can still have the CA of an earlier phase.
    private EtcdHostException? CaRefusal(ClusterFacts facts)
    {
        if (facts.Staged.IsRotatingCa || facts.IsForeign(Member))
        {
            return null;
        }

        if (facts.HostOf(Member) is not { } host || facts.Roles.TrustsStagedCa(host) != false)
        {
            return null;
        }

        string path = Member.PathOf(facts.Topology, KubeadmCertificates.CaCertificateFile);
        return new(EtcdError.HostCaMismatch, host.HostName, path) { Subject = Member };
    }
}

/// <summary>A new name or a new address for a member that keeps its data.</summary>
internal sealed record ChangeMemberRequest(EtcdMember Member, EtcdMember Changed)
    : MembershipRequest(ClusterOperation.ChangeMember, [Member])
{
    /// <summary>Returns the member's entry, which has the peer URL from before or after the change; null if it has none.</summary>
    public EtcdQuorumMember? EntryIn(EtcdQuorum cluster) => MemberListRule.Find(cluster, Member) ?? MemberListRule.Find(cluster, Changed);

    /// <summary>Checks whether an interrupted attempt has already written the new peer URL to the member list.</summary>
    public bool IsAnnounced(ClusterFacts facts) => Member.ClientUrl(facts.Topology) != Changed.ClientUrl(facts.Topology)
        && EntryIn(facts.Quorum)?.PeerUrls.Contains(Changed.PeerUrl(facts.Topology)) == true;

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts) => [new(EtcdQuorumAction.Restart, Member)];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        if (ListRefusal(facts, Member, Changed) is { } refusal)
        {
            return refusal;
        }

        if (EntryIn(facts.Quorum) is not { IsLearner: false } entry)
        {
            return Mismatch(facts, $"{Member} is not a voting member");
        }

        if (IsAnnounced(facts))
        {
            return null;
        }

        // The move renews the certificates of the running member, and verifies them at the old address. After an interruption, the
        // member may be restarting.
        MemberChangeRecord move = new(MemberAction.Set, Member.Name, Changed.Address);
        bool isNewMove = Member.Address != Changed.Address && !facts.Hosts.Any(host => host.Operations.Contains(move));
        bool answers = entry.ServingState == EtcdServingState.Serving || entry.Health?.MemberId is not null;
        if (isNewMove && !answers)
        {
            return new EtcdClusterException(EtcdError.MemberAddressUnreachable, Member.Name, Member.Address) { Subject = Member };
        }

        return QuorumRefusal(facts, new(EtcdQuorumAction.Restart, Member) { NeedsKubelet = false });
    }

    public override string? WhyNotReady(ClusterFacts facts) => MissingLocks(facts) ?? MissingTargets(facts) ?? Unrestartable(facts);
}
