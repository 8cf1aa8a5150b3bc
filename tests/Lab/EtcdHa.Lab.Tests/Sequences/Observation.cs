using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>What the observer saw at one moment.</summary>
/// <param name="Hosts">Every host except that of the second cluster.</param>
/// <param name="MemberList">etcd's member list. Without a quorum, the last list that was seen.</param>
/// <param name="Acknowledged">The writes that were acknowledged before the observation started.</param>
internal sealed record Observation(
    IReadOnlyDictionary<LabHost, HostFacts> Hosts, IReadOnlyList<ListedMember> MemberList, IReadOnlyList<Write> Acknowledged)
{
    public IEnumerable<HostFacts> Serving => Hosts.Values.Where(host => host.Data is not null);

    public bool HasQuorum => Serving.Any();

    /// <summary>Whether a member serves a cluster that started empty. The first write is in every backup, so no restore loses it.</summary>
    public bool IsEmptied => Serving.Any(IsEmpty);

    /// <summary>Whether the cluster has a quorum, and has not started empty.</summary>
    public bool ServesData => HasQuorum && !IsEmptied;

    public LabHost[] Voters => [.. MemberList.Where(member => !member.IsLearner).Select(member => member.Host)];

    public HostFacts this[LabHost host] => Hosts.GetValueOrDefault(host) ?? new(host);

    public bool IsEmpty(HostFacts host) => Acknowledged.Count > 0 && host.Data?.Keys.ContainsKey(Acknowledged[0].Key) == false;

    public ListedMember? Listed(LabHost host) => MemberList.FirstOrDefault(member => member.Host == host);

    /// <summary>A member's host that the topology lacks and that has a manifest, preferably a healthy one; null if there is none.</summary>
    public LabHost? MissingFrom(TopologyFile topology) => MemberList.Select(member => member.Host)
        .Except(topology.Members.Select(member => member.Host)).Where(host => this[host].Manifest.Length > 0)
        .OrderBy(host => this[host].Data is null).FirstOrDefault();

    /// <summary>The first reason why the cluster is not healthy; null if it is healthy.</summary>
    public string? Problem(TopologyFile topology)
    {
        if (!HasQuorum)
        {
            return "no member answers a linearizable read";
        }

        if (IsEmptied)
        {
            return "the cluster has started empty";
        }

        if (!MemberList.Select(m => new Member(m.Name, m.Host)).ToHashSet().SetEquals(topology.Members))
        {
            return "etcd's member list differs from the topology";
        }

        return MemberList.Select(ProblemOf).FirstOrDefault(problem => problem is not null);
    }

    public override string ToString()
        => string.Join('\n', [$"members: {string.Join(", ", MemberList)}", .. Hosts.Values.Select(h => $"{h}")]);

    private string? ProblemOf(ListedMember member) => this[member.Host] switch
    {
        _ when member.IsLearner => $"{member.Name} is a learner",
        { Data: null } => $"{member.Name} does not answer a linearizable read",
        { HasExpiredCertificate: true } => $"{member.Name} has an expired certificate",
        { IsDiskFull: true } => $"{member.Name} has a full disk",
        var host when host.Status!.HasAlarm => $"{member.Name} reports an alarm",
        _ => null,
    };
}

internal sealed record ListedMember(ulong Id, string Name, LabHost Host, bool IsLearner)
{
    public override string ToString() => $"{Name} on {Host} ({Id:x}{(IsLearner ? ", learner" : "")})";
}

internal sealed record MemberStatus(ulong ClusterId, string Version, bool HasLeader, bool IsLeader, bool HasAlarm);

/// <summary>The answer to a linearizable read of the clients' keys: the current revision, and the revision of each key.</summary>
internal sealed record ServedData(ulong ClusterId, long Revision, IReadOnlyDictionary<string, long> Keys);
