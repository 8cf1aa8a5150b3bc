using System.Globalization;

namespace EtcdHa;

/// <summary>A running cluster as it is: who votes, who serves, and what one more loss would mean.</summary>
public sealed record EtcdQuorum
{
    /// <summary>The topology that was asked for.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The cluster's ID in lower-case hex; null when nobody told.</summary>
    public string? ClusterId { get; init; }

    /// <summary>Its members by its own list; the topology's where nobody told.</summary>
    public required IReadOnlyList<EtcdQuorumMember> Members { get; init => field = IndexedList.Of(value); }

    /// <summary>True when the members come from the cluster's own list.</summary>
    public required bool IsListKnown { get; init; }

    /// <summary>How many vote.</summary>
    public int Voters => Members.Count(m => !m.IsLearner);

    /// <summary>How many of these serve.</summary>
    public int Serving => Count(EtcdMemberService.Serving);

    /// <summary>How many of these could not be asked.</summary>
    public int Unknown => Count(EtcdMemberService.Unknown);

    /// <summary>How many must serve for the cluster to answer: more than half of those that vote.</summary>
    public int Quorum => (Voters / 2) + 1;

    /// <summary>True: the cluster answers. False: it surely does not. Null: it could not be told.</summary>
    public bool? HasQuorum => Serving > 0 ? true : Serving + Unknown < Quorum ? false : null;

    /// <summary>How many more members may fail before the cluster stops answering; members that could not be asked count as
    /// failed.</summary>
    public int SpareFailures => Math.Max(0, Serving - Quorum);

    /// <summary>The leader's name; null when there is none, or nobody told.</summary>
    public string? Leader => Members.FirstOrDefault(m => m.IsLeader)?.Name;

    /// <summary>Why the cluster is not right, in words; empty when every member serves and agrees.</summary>
    public IReadOnlyList<string> Problems { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>What it means in one sentence.</summary>
    public string Summary
        => string.Create(CultureInfo.InvariantCulture, $"{Serving} of {Voters} serve, quorum {Quorum}: ") + (HasQuorum switch
        {
            true when SpareFailures > 0 => string.Create(CultureInfo.InvariantCulture, $"{SpareFailures} more may fail"),
            true => "ONE MORE LOSS STOPS THE CLUSTER",
            false => "THE QUORUM IS LOST",
            null => "whether it answers could not be told",
        });

    /// <summary>The summary.</summary>
    public override string ToString() => Summary;

    private int Count(EtcdMemberService service) => Members.Count(m => !m.IsLearner && m.Service == service);
}
