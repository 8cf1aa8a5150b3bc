using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>Compares etcd's member list with the topology, with the hosts and with the lists in their databases.</summary>
internal sealed class MemberListFacts(ClusterFacts facts)
{
    /// <inheritdoc cref="ClusterFacts.ListVerdict"/>
    public MemberListVerdict Verdict => field ??= MemberListVerdict.Of(
        new($"{facts.View.Endpoint ?? facts.Topology.Members[0]}", facts.MemberList?.Count ?? facts.Topology.Members.Count)
        {
            IsStacked = facts.Topology.ManagedBy == EtcdManager.Kubeadm,
            Stored = facts.View.Endpoint is { } serving ? facts.HostOf(serving)?.StoredMembers : null,
            Absent = [.. Absent],
            Known = facts.Topology.Members.Count(member => EntryAt(member) is not null),

            // Unlike DataVerdicts.Break, this also covers a cluster that runs on the topology's hosts under an unexpected ID.
            HasBreak = facts.History.BreakOf(facts.RunningClusterId, facts.Data.Keys) is not null,
            Sides = Sides.Count,
            WasGuessed = IsGuessed,
            HearsOtherLeader = HearsOtherLeader,
            StoredOthers = DescribeUnlistedVoters(),
            BackupHasOthers = facts.Topology.Members.Count == 1 && facts.Snapshots.Any(ShowsOtherMembers),
        });

    /// <summary>The member list with which the topology can be compared; null if it is unknown, outdated or disputed.</summary>
    public IReadOnlyList<EtcdClusterMember>? Current
        => facts.ListVerdict.Is(MemberListDoubt.Outdated | MemberListDoubt.Disputed) ? null : facts.MemberList;

    /// <summary>
    /// The groups of the cluster's hosts that each have a leader, with the topology's cluster first. The hosts' data shows the groups that
    /// do not answer.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<EtcdMember>> Sides
    {
        get
        {
            IReadOnlyList<EtcdMember>[] answering =
                [.. facts.View.Sides.Select(side => side.Members).Where(side => !side.All(facts.IsForeign))];
            bool isOtherResponding = facts.RespondingClusterId is not null && facts.RespondingClusterId != facts.ClusterId;
            if (isOtherResponding && facts.Roles.WithOwnCluster.Count > answering.Length)
            {
                return [.. facts.Roles.WithOwnCluster.Select(host => new[] { host.Member })];
            }

            return answering;
        }
    }

    /// <summary>Whether several groups of the cluster's hosts accept writes that the others do not get.</summary>
    public bool IsSplit => Sides.Count > 1;

    /// <summary>The members of the topology that the cluster with the quorum does not list.</summary>
    public IEnumerable<AbsentMember> Absent
    {
        get
        {
            if (!facts.HasQuorum || facts.AreHostsSkipped)
            {
                yield break;
            }

            foreach (EtcdMember member in facts.Topology.Members.Where(member => facts.View.Find(member) is null))
            {
                HostFacts? host = facts.HostOf(member);
                bool answers = facts.View.Answers.Any(row => row.Member == member && row.MemberId is not null);
                yield return new(member, ContentOf(host), host?.MemberId, answers);
            }
        }
    }

    /// <summary>
    /// Whether the import has guessed the members, and no quorum lists them now. A cluster of one confirms nothing, because kubeadm's first
    /// node starts one whenever it loses its data.
    /// </summary>
    public bool IsGuessed
    {
        get
        {
            if (!facts.Topology.MemberListGuessed)
            {
                return false;
            }

            int count = facts.Topology.Members.Count;
            bool isListed =
                count > 1 && facts.MemberList?.Count == count && facts.Topology.Members.All(member => EntryAt(member) is not null);

            // Only a cluster from the kubeadm guide is expected to be empty, because it is built before its control plane.
            bool mayBeWiped = facts.Topology.ManagedBy != EtcdManager.EtcdHa && (RunsWithoutData || facts.Served is Failed);
            return !isListed || mayBeWiped;
        }
    }

    public bool RunsWithoutData
        => facts.HasQuorum && facts.Data.Sizes.Count > 0 && facts.Data.Sizes.Values.All(data => data.Revision <= KnownRevision.Empty);

    // The voters in the database that has applied the most Raft entries.
    public EtcdSnapshotMember[] StoredVoters
    {
        get
        {
            HostFacts? newest = facts.Members.MaxBy(host => host.Position?.Index);
            return newest?.StoredMembers is { } stored ? [.. stored.Current.Where(member => !member.IsLearner)] : [];
        }
    }

    // Whether the cluster is down, and the topology has no majority of the stored voters. The topology may have been imported while a
    // member ran without its data.
    public bool LacksStoredMajority
    {
        get
        {
            EtcdSnapshotMember[] voters = StoredVoters;
            return !facts.HasQuorum && voters.Length > 1 && !QuorumRule.IsMajority(voters.Count(IsInTopology), voters.Length);
        }
    }

    // Whether the topology's only member follows a leader, which must then be outside the topology.
    public bool HearsOtherLeader
    {
        get
        {
            if (facts.Topology.Members.Count != 1 || facts.HasQuorum)
            {
                return false;
            }

            bool answersWithOtherLeader = facts.Health.Any(row => row.LeaderId is not null && row.LeaderId != row.MemberId);
            return answersWithOtherLeader || facts.OwnHosts.Any(host => EtcdLog.ReportsOtherLeader(host.Log));
        }
    }

    /// <summary>Returns the member list entry that has a member's peer URL, or only a wrong one; null if there is none.</summary>
    public EtcdClusterMember? EntryAt(EtcdMember member)
    {
        if (facts.MemberList is null)
        {
            return null;
        }

        return facts.MemberList.FirstOrDefault(entry => entry.PeerUrls.Contains(member.PeerUrl(facts.Topology)))
            ?? facts.MemberList.FirstOrDefault(entry => entry.Name == member.Name && HasOnlyWrongUrl(member, entry));
    }

    /// <summary>
    /// Returns the peer URLs for a member that is added, or that gets another address: the one in a topology, and the further ones that
    /// etcd lists for the member of that name.
    /// </summary>
    public IReadOnlyList<string> PeerUrlsOf(EtcdTopology desired, EtcdMember member)
    {
        EtcdMember before = facts.Topology.Members.FirstOrDefault(other => other.Name == member.Name) ?? member;
        string url = member.PeerUrl(desired);
        string oldUrl = before.PeerUrl(facts.Topology);
        EtcdClusterMember? entry = facts.MemberList?.FirstOrDefault(one => one.PeerUrls.Contains(url) || one.PeerUrls.Contains(oldUrl));
        IEnumerable<string> further = entry?.PeerUrls.Where(other => other != oldUrl && MemberUrl.Parse(other) is not null) ?? [];
        return [.. further.Select(other => EtcdUrls.WithHost(other, before.Address, member.Address)).Prepend(url).Distinct()];
    }

    /// <summary>
    /// Checks whether etcd answers as a member, although the member's host in the topology neither runs it nor has its data.
    /// </summary>
    public bool AnswersFromOtherHost(EtcdMember member)
    {
        // The inspection can miss a service that runs under another user and has another data directory. That is the likelier
        // explanation, unless the member has a DNS name, which may have been pointed at another host.
        bool mayBeMissedService = facts.Topology.ManagedBy == EtcdManager.Systemd && member.DnsName is null;
        if (mayBeMissedService || !facts.IsHealthy(member))
        {
            return false;
        }

        HostFacts? host = facts.HostOf(member);
        if (host is null || host.Etcd.IsRunning)
        {
            return false;
        }

        if (host.MemberId is null)
        {
            return !host.IsInstalled;
        }

        return host.MemberId != facts.View.Find(member)?.Id;
    }

    public bool IsInTopology(EtcdSnapshotMember stored)
        => facts.Topology.Members.Any(member => member.Name == stored.Name || stored.PeerUrls.Contains(member.PeerUrl(facts.Topology)));

    // An entry with another peer URL can also mean that the member has moved, or is being moved, and that the topology is out of date.
    private bool HasOnlyWrongUrl(EtcdMember member, EtcdClusterMember entry)
    {
        if (!entry.HasRoutableUrl)
        {
            return true;
        }

        HostFacts? host = facts.HostOf(member);
        if (host?.Etcd.Settings is not { } settings || host.MemberId != entry.Id)
        {
            return false;
        }

        // MemberList has the endpoints that were checked instead of the published client URLs.
        EtcdClusterMember published =
            facts.View.Sides.SelectMany(side => side.List ?? []).FirstOrDefault(one => one.Id == entry.Id) ?? entry;
        bool isMoving = facts.Hosts.SelectMany(other => other.Operations).OfType<MemberChangeRecord>().Any(c => c.Member == member.Name);
        bool hasUrlOfTopology = $"{new PeerSettings(settings).Url}" == member.PeerUrl(facts.Topology);
        return hasUrlOfTopology && !published.HasStartedElsewhere(settings) && !isMoving;
    }

    // Checks whether a snapshot shows that a single node has had other members.
    private bool ShowsOtherMembers(SavedSnapshot saved)
    {
        if (saved.Content.Members.Count < 2)
        {
            return false;
        }

        if (facts.Roles.OwnerOf(saved) == Ownership.Ours && facts.Data.Break is not null)
        {
            return true;
        }

        // A snapshot without a UID may not show a break. It then counts if it lists the node's ID, which survives an empty start.
        return saved.Identity.Uid is null && ListsLoneNode(saved);
    }

    private bool ListsLoneNode(SavedSnapshot saved)
    {
        if (facts.Topology.ManagedBy != EtcdManager.Kubeadm || !facts.HasQuorum || facts.MemberList?.Count != 1)
        {
            return false;
        }

        return saved.Content.Members.Any(member => member.Id == facts.MemberList[0].Id);
    }

    // Returns null unless the cluster needs those voters for a quorum.
    private string? DescribeUnlistedVoters()
    {
        if (!LacksStoredMajority)
        {
            return null;
        }

        return string.Join(", ", StoredVoters.Where(voter => !IsInTopology(voter)).Select(voter => $"{NameOf(voter)} at {voter.PeerUrls}"));

        static string NameOf(EtcdSnapshotMember voter) => voter.Name.Length == 0 ? "an unstarted voter" : voter.Name;
    }

    private HostContent ContentOf(HostFacts? host)
    {
        if (host is null)
        {
            return HostContent.Unreachable;
        }

        if (host.ClusterId is null)
        {
            return host.Etcd.ReadFailure is null ? HostContent.NoData : HostContent.Unreachable;
        }

        return facts.Roles.HasOwnData(host) && !facts.Data.IsSuperseded(host) ? HostContent.OwnData : HostContent.OtherData;
    }
}
