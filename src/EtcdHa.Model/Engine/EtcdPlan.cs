namespace EtcdHa;

/// <summary>
/// A plan: the list of steps that will change the workstation and the hosts. A plan is immutable and contains no secrets; private keys
/// appear only as hashes. The plan has no step for a file or service that is already in the desired state.
/// </summary>
public sealed record EtcdPlan : ICompactJson
{
    /// <summary>The time, in UTC, at which the hosts were inspected to create this plan.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>Whether the cluster keeps quorum while the plan runs. False if the effect on quorum is unknown.</summary>
    public required bool KeepsQuorum { get; init; }

    /// <summary>
    /// The number of voting members in etcd's member list. Null if the plan restarts no running member, because the member list is not
    /// queried for such a plan.
    /// </summary>
    public int? Voters { get; init; }

    /// <summary>The options, other than the topology itself, that were used to create the plan.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    /// <summary>The topology. For a new cluster, it includes the initial-cluster-token that was generated for the plan.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>Warnings to review before running the plan.</summary>
    public IReadOnlyList<string> Warnings { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The inspected hosts, in topology order.</summary>
    public required IReadOnlyList<EtcdPlanHost> Hosts { get; init => field = IndexedList.Of(value); }

    /// <summary>The steps of the plan, in execution order.</summary>
    public required IReadOnlyList<EtcdPlanStep> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>Whether the plan has no steps.</summary>
    public bool IsEmpty => Steps.Count == 0;

    /// <summary>The number of healthy voting members that the cluster needs: a majority.</summary>
    public int Quorum => ((Voters ?? Topology.Members.Count) / 2) + 1;

    /// <summary>
    /// A one-sentence summary of the plan, such as <c>Plan: 12 to create, 1 to update, 1 restart on 3 hosts; quorum is kept.</c>
    /// </summary>
    public string Summary
    {
        get
        {
            if (IsEmpty)
            {
                return $"No changes: {Plural.Of(Hosts.Count, "host")} and the staging folder match the topology.";
            }

            int hosts = Steps.Where(s => s.HostName is not null).DistinctBy(s => s.HostName).Count();
            int Count(EtcdChange change) => Steps.Count(s => s.Change == change);
            int timers = Steps.Count(s => s.Change == EtcdChange.Restarted && s.Target.EndsWith(".timer", StringComparison.Ordinal));
            int kubelets = Count(EtcdChange.Restarted) - timers;
            (int Count, string Text)[] counts =
            [
                (Count(EtcdChange.Created), $"{Count(EtcdChange.Created)} to create"),
                (Count(EtcdChange.Updated), $"{Count(EtcdChange.Updated)} to update"),
                (Count(EtcdChange.MovedAside), $"{Count(EtcdChange.MovedAside)} to move aside"),
                (timers, Plural.Of(timers, "timer restart")),
                (kubelets, Plural.Of(kubelets, "kubelet restart")),
                (Steps.Count(s => s.RestartsEtcd), Plural.Of(Steps.Count(s => s.RestartsEtcd), "etcd restart")),
            ];
            string changes = string.Join(", ", counts.Where(c => c.Count > 0).Select(c => c.Text));
            string effect = KeepsQuorum ? "quorum is kept" : "QUORUM IS LOST while the plan runs";
            if (!Hosts.Any(h => h.IsEtcdRunning))
            {
                effect = Hosts.Count < Topology.Members.Count ? "none of these members is running yet" : "no member is running yet";
            }

            return $"Plan: {changes} on {(hosts == 0 ? "the workstation" : Plural.Of(hosts, "host"))}; {effect}.";
        }
    }

    /// <summary>Returns the one-sentence summary of the plan.</summary>
    public override string ToString() => Summary;
}
