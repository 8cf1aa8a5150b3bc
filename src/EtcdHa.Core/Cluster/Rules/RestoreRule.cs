using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>The preconditions of a restore.</summary>
internal static class RestoreRule
{
    /// <summary>
    /// Returns the hosts that could regain the quorum without a restore: a majority of the members whose data has the same cluster ID.
    /// Returns an empty array if there is no such majority.
    /// </summary>
    /// <remarks>
    /// Data that an unfinished restore has put in place counts only after that restore has installed the member.
    /// </remarks>
    public static HostFacts[] Recoverable(EtcdTopology topology, IEnumerable<HostFacts> hosts)
    {
        foreach (IGrouping<string?, HostFacts> cluster in hosts.Where(CanStartOnItsData).GroupBy(host => host.ClusterId))
        {
            // Hosts with copies of one member's data have only one vote.
            int voters = cluster.DistinctBy(host => host.Etcd.DataIds).Count();
            if (QuorumRule.IsMajority(voters, topology.Members.Count))
            {
                return [.. cluster];
            }
        }

        return [];
    }

    private static bool CanStartOnItsData(HostFacts host)
    {
        if (host.ClusterId is null)
        {
            return false;
        }

        if (host.IsRestoredBy(host.Restore))
        {
            return host.IsInstalled && host.Restore?.HasStarted == true;
        }

        // A restore has stopped this member, so only the restore's record still shows that etcd panics on the data.
        bool wasDamaged = !host.IsInstalled && host.Restore?.WasDamaged == true;
        return !wasDamaged;
    }

    /// <summary>Returns the cluster's hosts on whose data etcd does not panic.</summary>
    public static IEnumerable<HostFacts> Intact(ClusterFacts facts) => facts.OwnHosts.Where(host => !host.IsDamaged);

    /// <summary>Checks whether the cluster has no quorum although a majority has intact data. A restore then needs -Rollback.</summary>
    public static bool HasIntactMajority(ClusterFacts facts)
        => facts.RespondingClusterId is null && Recoverable(facts.Topology, Intact(facts)).Length > 0;

    /// <summary>Returns an error if the cluster has a quorum, or could regain it without a restore; otherwise null.</summary>
    /// <param name="intact">The hosts whose data the restore would replace, except those on whose data etcd panics.</param>
    /// <param name="voters">The number of voters that a survivor's data lists; 0 if it is unknown.</param>
    public static EtcdClusterException? Refusal(EtcdTopology topology, bool hasQuorum, IEnumerable<HostFacts> intact, int voters = 0)
    {
        if (hasQuorum)
        {
            return new(EtcdError.ClusterHasQuorum, topology) { Subject = topology };
        }

        HostFacts[] recoverable = Recoverable(topology, intact);
        return QuorumRule.IsMajority(recoverable.Length, Math.Max(topology.Members.Count, voters))
            ? new(EtcdError.QuorumRecoverable, string.Join(", ", recoverable.Select(host => host.Member))) { Subject = topology }
            : null;
    }

    /// <summary>Returns what is known about a member whose host cannot be reached.</summary>
    public static UnreachableState StateOf(ClusterFacts facts, EtcdMember member) => facts.UnreachableStates switch
    {
        IReadOnlyDictionary<string, UnreachableState> states => states.GetValueOrDefault(member.Name),

        // The member has then failed a health check, or the procedure probes it before its first change.
        NotRequested => UnreachableState.Gone,
        Failed => UnreachableState.Unchecked,
    };

    /// <summary>Returns an error if there are members whose hosts cannot be reached, but whose etcd may run; otherwise null.</summary>
    /// <param name="running">See <see cref="RestoreRequest.IsStoppedBy"/>.</param>
    public static EtcdClusterException? AnsweringRefusal(
        EtcdTopology topology, IReadOnlyList<(EtcdMember Member, UnreachableState State)> running)
    {
        if (running.Count == 0)
        {
            return null;
        }

        string names = string.Join(", ", running.Select(one => one.Member));
        string observed = string.Join("; ", running.Select(one => Observation(topology, one.Member, one.State)));
        var error = new EtcdClusterException(EtcdError.RestoreLostMemberRunning, topology, names, observed) { Subject = topology };
        if (running.All(one => one.State == UnreachableState.Listening))
        {
            string addresses = string.Join(", ", running.Select(one => CommandText.Argument(one.Member.Address)));
            error.Advice += " The cluster ID could not be read there. Only if you have verified that the port belongs to another cluster "
                + $"or program, add the address to the names in -LostMember: {addresses}";
        }

        return error;
    }

    /// <summary>Returns the warning for a restore that goes on although a lost member is not known to be gone.</summary>
    public static string LostMemberWarning(EtcdTopology topology, EtcdMember member, UnreachableState state)
        => $"etcd may still run on {member}: {Observation(topology, member, state)}. Make sure that it is stopped, or the restore starts "
            + "a second cluster beside it.";

    private static string Observation(EtcdTopology topology, EtcdMember member, UnreachableState state)
    {
        string port = EtcdUrls.HostAndPort(member.Address, member.EffectivePeerPort(topology));
        return state switch
        {
            UnreachableState.Answering => $"{member} answers as this cluster",
            UnreachableState.Listening => $"the peer port {port} or the client port accepts connections from another member's host",
            _ => $"no other member's host could test the peer port {port}, through an SSH tunnel or with bash, python3 or nc",
        };
    }

    /// <summary>Returns the writes that a restore from a member loses, as the words after "You lose".</summary>
    public static string LossOf(HostFacts survivor) => survivor.MayHaveUnsavedWrites
        ? $"writes that had not reached the database of {survivor.Member}, including any in its write-ahead log"
        : $"writes that had not reached {survivor.Member}";

    /// <summary>Checks whether an image's restore tool has --bump-revision. An unknown version is assumed to have it.</summary>
    public static bool CanBumpRevision(string image) => EtcdImage.VersionIn(image)
        is not ({ Major: 3, Minor: < 4 } or { Major: 3, Minor: 4, Build: < 27 } or { Major: 3, Minor: 5, Build: < 10 });

    /// <summary>Checks whether a restore installs only the manifests, because EtcdHa cannot issue the members' certificates.</summary>
    public static bool IsInPlace(EtcdTopology topology)
        => topology.ManagedBy == EtcdManager.Kubeadm || topology.Members.Any(member => member.HasSeparatePeerCa(topology));

    /// <summary>Returns an error if a folder has too little free space; null if it has enough, or if that is unknown.</summary>
    public static EtcdHostException? SpaceRefusal(string host, string path, long needed, long? free) => free < needed
        ? new(EtcdError.RestoreDiskTooSmall, host, path, EtcdHealthText.Size(needed), EtcdHealthText.Size(free.Value))
        : null;
}
