using System.Globalization;

namespace EtcdHa;

/// <summary>The quorum status of a running cluster: its voters, their health, and its fault tolerance.</summary>
public sealed record EtcdQuorum : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The cluster ID in lower-case hex; null if no member reported it.</summary>
    public string? ClusterId { get; init; }

    /// <summary>The members in the cluster's member list, or the members of the topology if the list could not be read.</summary>
    public required IReadOnlyList<EtcdQuorumMember> Members { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// Whether etcd's member list could be read. If false, <see cref="Members"/> lists the members of the topology instead.
    /// </summary>
    public required bool IsMemberListKnown { get; init; }

    /// <summary>The number of voting members.</summary>
    public int Voters => Members.Count(m => !m.IsLearner);

    /// <summary>The number of healthy voting members.</summary>
    public int Healthy => Count(EtcdServingState.Serving);

    /// <summary>The number of voting members that could not be queried.</summary>
    public int Unknown => Count(EtcdServingState.Unknown);

    /// <summary>The number of healthy voting members that the cluster needs: a majority.</summary>
    public int Quorum => (Voters / 2) + 1;

    /// <summary>Whether the cluster has quorum; null if unknown.</summary>
    public bool? HasQuorum => Healthy switch
    {
        // A healthy member has answered a linearizable read, which needs a quorum.
        > 0 => true,
        _ when Healthy + Unknown < Quorum => false,
        _ => null,
    };

    /// <summary>
    /// How many more members can fail before the cluster loses quorum. Members that could not be queried count as failed.
    /// </summary>
    public int FaultTolerance => Math.Max(0, Healthy - Quorum);

    /// <summary>The name of the leader; null if there is no leader or no member reported one.</summary>
    public string? Leader => Members.FirstOrDefault(m => m.IsLeader)?.Name;

    /// <summary>Descriptions of the cluster's problems, such as unhealthy members; empty if no problem was found.</summary>
    public IReadOnlyList<string> Problems { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The quorum status in one sentence.</summary>
    public string Summary
        => string.Create(CultureInfo.InvariantCulture, $"{Healthy} of {Voters} healthy, quorum {Quorum}: {DescribeTolerance()}");

    /// <summary>Returns the quorum status in one sentence (<see cref="Summary"/>).</summary>
    public override string ToString() => Summary;

    private string DescribeTolerance() => HasQuorum switch
    {
        true when FaultTolerance > 0 => string.Create(CultureInfo.InvariantCulture, $"{FaultTolerance} more can fail"),
        true => "ONE MORE FAILURE STOPS THE CLUSTER",
        false => "QUORUM IS LOST",
        null => "the quorum state is unknown",
    };

    private int Count(EtcdServingState state) => Members.Count(m => !m.IsLearner && m.ServingState == state);
}
