using System.Globalization;
using EtcdHa.Core.Spec.Topology;
using static EtcdHa.EtcdQuorumReason;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Decides whether a disruption of a running cluster is safe. Unknown state counts as unsafe. Has no side effects.</summary>
/// <remarks>The arithmetic is etcd's own for membership changes (server/etcdserver: mayAddMember, mayRemoveMember).</remarks>
internal static class QuorumRule
{
    /// <summary>
    /// The stability period between two disruptions. etcd also counts a peer as connected only after this time (HealthInterval).
    /// </summary>
    public static readonly TimeSpan StabilityPeriod = TimeSpan.FromSeconds(5);

    private const string UnreachableRemedy = "Make the members reachable on their client port or over SSH, or pass the cluster's staging folder "
        + "with -StagingPath. Then run the command again. The quorum may depend on a member that cannot be queried.";

    /// <param name="steady">How long the cluster must have been stable; <see cref="StabilityPeriod"/> by default.</param>
    public static EtcdQuorumDecision Decide(Disruption disruption, ClusterView view, TimeSpan? steady = null)
    {
        Numbers numbers = Count(disruption, view);
        Evaluation evaluation = Evaluate(disruption, view, numbers, steady ?? StabilityPeriod);
        return new EtcdQuorumDecision
        {
            Topology = view.Quorum.Topology,
            Member = disruption.Members,
            Step = disruption.Step,
            Verdict = evaluation.Verdict,
            Reason = evaluation.Reason,
            Voters = view.Quorum.Voters,
            Serving = view.Quorum.Serving,
            Remaining = numbers.Staying,
            Quorum = numbers.Quorum,
            Text = evaluation.Text,
            Remedy = evaluation.Remedy,
        };
    }

    /// <summary>
    /// Checks whether a member can be stopped before its removal: the other members keep the quorum, the kubelet can stop the member, and
    /// the member could be started again.
    /// </summary>
    public static bool CanStopBeforeRemoval(EtcdMember member, ClusterView view)
        => view.Hosts.GetValueOrDefault(member.Name) is { Manifest: not null, DataIds: { } data } host
            && NextStartRule.Refusal(member.Name, view.Quorum.Topology, member, host) is null
            && EtcdIds.Hex(data.MemberId) == view.Find(member)?.Id
            && Decide(new Disruption(EtcdQuorumStep.Stop, member), view, TimeSpan.Zero).Reason == EnoughHealthyMembers;

    // The first matching condition decides.
    private static Evaluation Evaluate(Disruption disruption, ClusterView view, Numbers numbers, TimeSpan steady)
    {
        EtcdQuorum cluster = view.Quorum;
        EtcdQuorumMember[] missing =
            [.. cluster.Members.Where(m => !ClusterView.IsHealthy(m) && (!m.IsLearner || disruption.Step == EtcdQuorumStep.Promote))];
        string why = string.Join("; ", missing.Select(m => $"{m.Name}: {m.Reason}"));
        string bringUp = $"Bring up {string.Join(", ", missing.Select(m => m.Name))} first"
            + (disruption.Step == EtcdQuorumStep.Add ? ", or remove it (Remove-EtcdMember) or replace it (Repair-EtcdMember)." : ".");
        bool isTooFew = numbers.Staying < numbers.Quorum;
        return disruption.Step == EtcdQuorumStep.Defragment && cluster.HasQuorum != true
                ? Wait(TooFewHealthyMembers, $"{numbers}: {why}", bringUp)
            : view.IsNothingRunning ? Allow(ClusterNotRunning, "etcd is not running on any host")
            : OfHosts(disruption, view) is { } host ? host
            : view.IsQuorumLost(steady)
                ? Allow(QuorumAlreadyLost, $"{numbers}; the quorum is already lost, so this step cannot reduce availability")
            : cluster.HasQuorum == false
                ? Wait(NotStable, $"{numbers}; the cluster is not responding, possibly only temporarily", bringUp)
            : !cluster.IsMemberListKnown ? Wait(MembersUnknown, $"no member returned the member list ({why})", UnreachableRemedy)
            : disruption.MakesUnavailable && disruption.Members.All(m => view.Find(m) is not { IsLearner: false })
                ? Allow(NonVotingMember, $"{disruption.Names} is not a voter")
            : view.IsCorrupt && !IsRemovalOfCorruptMember(disruption, view) && !IsStart(disruption, view)
                ? Deny(DataCorrupt, "the data of a member is corrupt (alarm CORRUPT)",
                    "Run Compare-EtcdData to find the corrupt member, and Repair-EtcdMember to replace its data. Taking down a good member "
                    + "could leave the corrupt member in charge. If all members have the same data, run Clear-EtcdAlarm.")
            : isTooFew && missing.Length == 0
                ? Deny(TooFewHealthyMembers, $"{numbers}", "To accept the outage, for example in a single-member cluster, use -AllowQuorumLoss.")
            : isTooFew && cluster.Unknown > 0 ? Wait(StateUnknown, $"{numbers}: {why}", UnreachableRemedy)
            : isTooFew ? Wait(TooFewHealthyMembers, $"{numbers}: {why}", bringUp)
            : view.Leader is null
                ? Wait(NoStableLeader, "the members do not agree on a leader",
                    "Run Test-EtcdClusterHealth. Frequent leader changes indicate a slow disk or network.")
            : view.StableFor < steady
                ? Wait(NotStable, string.Create(
                    CultureInfo.InvariantCulture,
                    $"the cluster has been stable for {view.StableFor.TotalSeconds:0} s of the required {steady.TotalSeconds:0} s"), "")
            : Allow(EnoughHealthyMembers, $"{numbers}");
    }

    private static bool IsStart(Disruption disruption, ClusterView view) => disruption.Step == EtcdQuorumStep.Restart
        && disruption.In(view).All(m => m.ServingState == EtcdServingState.NotServing);

    // A healthy member may be removed only if its data diverges. The good members are needed to identify the corrupt copy.
    private static bool IsRemovalOfCorruptMember(Disruption disruption, ClusterView view) => disruption.Step == EtcdQuorumStep.Remove
        && disruption.In(view).Where(m => m is { ServingState: EtcdServingState.Serving, Member: not null })
            .All(m => disruption.DivergentMembers?.Contains(m.Name) == true);

    private static Evaluation Allow(EtcdQuorumReason reason, string text) => new(EtcdQuorumVerdict.Allow, reason, text, "");

    private static Evaluation Wait(EtcdQuorumReason reason, string text, string remedy)
        => new(EtcdQuorumVerdict.Wait, reason, text, remedy);

    private static Evaluation Deny(EtcdQuorumReason reason, string text, string remedy) => new(EtcdQuorumVerdict.Deny, reason, text, remedy);

    // A kubelet that is not running cannot stop or start a pod. With several etcd processes on a host, it is unclear which one a manifest
    // change would stop.
    private static Evaluation? OfHosts(Disruption disruption, ClusterView view) => disruption.Members
        .Where(m => disruption.MakesUnavailable && view.Hosts.ContainsKey(m.Name))
        .Select(m => (m.Name, Host: view.Hosts[m.Name]))
        .Select(m => disruption.NeedsKubelet && !m.Host.IsKubeletRunning
                ? Wait(KubeletDown, $"{m.Name}: the kubelet is not running, so etcd's static pod cannot be stopped or started",
                    "Start the kubelet: run systemctl start kubelet, or Install-EtcdKubeletService.")
            : m.Host.All.Count > 1
                ? Wait(MultipleEtcdProcesses, $"{m.Name}: {m.Host.All.Count} etcd processes run on the host: {string.Join("; ", m.Host.All)}",
                    "Stop the etcd process that does not belong on the host, and disable whatever starts it.")
            : null)
        .FirstOrDefault(evaluation => evaluation is not null);

    private static Numbers Count(Disruption disruption, ClusterView view)
    {
        EtcdQuorum cluster = view.Quorum;
        int voters = cluster.Voters;
        EtcdQuorumMember[] touched = [.. disruption.In(view).Where(m => !m.IsLearner)];
        int staying = cluster.Serving - touched.Count(m => m.ServingState == EtcdServingState.Serving);
        EtcdQuorumMember[] learners = [.. disruption.In(view).Where(m => m.IsLearner)];
        return disruption.Step switch
        {
            // A voter that was added but has not started raises the quorum without being healthy. As an exception, etcd allows adding a
            // second member to a single-member cluster.
            EtcdQuorumStep.Add => new(disruption, cluster.Serving, voters == 1 ? 1 : voters + 1),
            EtcdQuorumStep.Remove => new(disruption, staying, Math.Max(1, voters - touched.Length)),

            // A promoted learner raises the quorum even if it is down.
            EtcdQuorumStep.Promote => new(disruption, cluster.Serving + learners.Count(ClusterView.IsHealthy), voters + learners.Length),
            _ => new(disruption, staying, voters),
        };
    }

    private sealed record Evaluation(EtcdQuorumVerdict Verdict, EtcdQuorumReason Reason, string Text, string Remedy);

    private readonly record struct Numbers(Disruption Disruption, int Staying, int Voters)
    {
        private bool NeedsAllOthers => Disruption.Step == EtcdQuorumStep.Defragment && Voters > 2;

        public int Quorum => NeedsAllOthers ? Voters - 1 : (Voters / 2) + 1;

        public override string ToString()
        {
            string what = Disruption.Step switch
            {
                EtcdQuorumStep.Restart => $"while {Disruption.Names} restarts",
                EtcdQuorumStep.Stop => $"without {Disruption.Names}",
                EtcdQuorumStep.Remove => $"once {Disruption.Names} is removed",
                EtcdQuorumStep.Promote => $"once {Disruption.Names} is promoted",
                EtcdQuorumStep.Defragment => $"while {Disruption.Names} is defragmented",
                _ => "once a member is added",
            };
            string needed = NeedsAllOthers ? "needed" : "quorum";
            return string.Create(CultureInfo.InvariantCulture, $"{Staying} of {Voters} voters are healthy {what}, {needed} {Quorum}");
        }
    }
}
