using System.Globalization;

namespace EtcdHa;

/// <summary>Everything that will change on the workstation and on the hosts, before it changes. Immutable, and without any secret: contents
/// of keys are hashes. What is right already has no step.</summary>
public sealed record EtcdPlan
{
    // The properties stand in the order of a plan's file.

    /// <summary>When the hosts were looked at, UTC.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The staging folder on the workstation, absolute.</summary>
    public required string StagingPath { get; init; }

    /// <summary>False when a running cluster stops answering while the plan runs, or when that could not be told.</summary>
    public required bool KeepsQuorum { get; init; }

    /// <summary>How many members of the running cluster vote, by its own list; null where it was not asked, as no member that runs is
    /// restarted.</summary>
    public int? Voters { get; init; }

    /// <summary>What was asked for beside the topology.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    /// <summary>The topology. A new cluster's has the initial-cluster-token that was made for the plan.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>What may surprise, in words.</summary>
    public IReadOnlyList<string> Warnings { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The hosts that were looked at, in the topology's order.</summary>
    public required IReadOnlyList<EtcdPlanHost> Hosts { get; init => field = IndexedList.Of(value); }

    /// <summary>The steps: phase by phase, in a phase host by host.</summary>
    public required IReadOnlyList<EtcdPlanStep> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>True when nothing is to be done.</summary>
    public bool IsEmpty => Steps.Count == 0;

    /// <summary>How many members must be up for the cluster to answer: more than half of those that vote.</summary>
    public int Quorum => ((Voters ?? Topology.Members.Count) / 2) + 1;

    /// <summary>One sentence: <c>Plan: 12 to create, 1 to update, 1 restart on 3 hosts; quorum is kept.</c></summary>
    public string Summary
    {
        get
        {
            if (IsEmpty)
            {
                return $"No changes: {Counted(Hosts.Count, "host")} and the staging folder are as the topology wants them.";
            }

            int hosts = Steps.Where(s => s.HostName is not null).DistinctBy(s => s.HostName).Count();
            int Count(EtcdChange change) => Steps.Count(s => s.Change == change);
            (int Count, string Text)[] counts =
            [
                (Count(EtcdChange.Created), $"{Count(EtcdChange.Created)} to create"),
                (Count(EtcdChange.Updated), $"{Count(EtcdChange.Updated)} to update"),
                (Count(EtcdChange.MovedAside), $"{Count(EtcdChange.MovedAside)} to move aside"),
                (Count(EtcdChange.Restarted), Counted(Count(EtcdChange.Restarted), "kubelet restart")),
                (Steps.Count(s => s.RestartsEtcd), Counted(Steps.Count(s => s.RestartsEtcd), "etcd restart")),
            ];
            string changes = string.Join(", ", counts.Where(c => c.Count > 0).Select(c => c.Text));
            string effect = !Hosts.Any(h => h.IsEtcdRunning)
                ? (Hosts.Count < Topology.Members.Count ? "of these members none runs yet" : "no member runs yet")
                : KeepsQuorum ? "quorum is kept"
                : "QUORUM IS LOST while it runs";
            return $"Plan: {changes} on {(hosts == 0 ? "the workstation" : Counted(hosts, "host"))}; {effect}.";
        }
    }

    /// <summary>The summary.</summary>
    public override string ToString() => Summary;

    private static string Counted(int count, string noun)
        => string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");
}
