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
    public static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    private const string AskAgain = "Make the members reachable on their client port or over SSH, or pass the cluster's staging folder "
        + "with -StagingPath. Then run the command again. The quorum may depend on a member that cannot be queried.";

    /// <param name="steady">How long the cluster must have been stable; <see cref="Steady"/> by default.</param>
    public static EtcdQuorumDecision Decide(Disruption disruption, ClusterView view, TimeSpan? steady = null)
    {
        Numbers numbers = Count(disruption, view);
        Evaluation evaluation = Evaluate(disruption, view, numbers, steady ?? Steady);
        return new EtcdQuorumDecision
        {
            Topology = view.Quorum.Topology,
            Member = disruption.Members,
            Step = disruption.Step,
            Verdict = evaluation.Verdict,
            Reason = evaluation.Reason,
            Voters = view.Quorum.Voters,
            Serving = view.Quorum.Serving,
            Staying = numbers.Staying,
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
            && Decide(new Disruption(EtcdQuorumStep.Stop, member), view, TimeSpan.Zero).Reason == OthersServe;

    // The first matching condition decides.
    private static Evaluation Evaluate(Disruption disruption, ClusterView view, Numbers numbers, TimeSpan steady)
    {
        EtcdQuorum cluster = view.Quorum;
        EtcdQuorumMember[] missing =
            [.. cluster.Members.Where(m => !ClusterView.Works(m) && (!m.IsLearner || disruption.Step == EtcdQuorumStep.Promote))];
        string why = string.Join("; ", missing.Select(m => $"{m.Name}: {m.Reason}"));
        string bringUp = $"Bring up {string.Join(", ", missing.Select(m => m.Name))} first"
            + (disruption.Step == EtcdQuorumStep.Add ? ", or remove it (Remove-EtcdMember) or replace it (Repair-EtcdMember)." : ".");
        bool isTooFew = numbers.Staying < numbers.Quorum;
        return disruption.Step == EtcdQuorumStep.Defragment && cluster.HasQuorum != true
                ? Wait(TooFewOthers, $"{numbers}: {why}", bringUp)
            : view.IsNothingRunning ? Go(NothingRuns, "etcd is not running on any host")
            : OfHosts(disruption, view) is { } host ? host
            : view.IsQuorumLost(steady)
                ? Go(QuorumIsLost, $"{numbers}; the quorum is already lost, so this step cannot reduce availability")
            : cluster.HasQuorum == false
                ? Wait(NotSteady, $"{numbers}; the cluster is not responding, possibly only temporarily", bringUp)
            : !cluster.IsListKnown ? Wait(MembersUnknown, $"no member returned the member list ({why})", AskAgain)
            : disruption.TakesAway && disruption.Members.All(m => view.Find(m) is not { IsLearner: false })
                ? Go(DoesNotVote, $"{disruption.Names} is not a voter")
            : view.IsCorrupt && !IsRemovalOfCorruptMember(disruption, view) && !IsStart(disruption, view)
                ? No(DataCorrupt, "the data of a member is corrupt (alarm CORRUPT)",
                    "Run Compare-EtcdData to find the corrupt member, and Repair-EtcdMember to replace its data. Taking down a good member "
                    + "could leave the corrupt member in charge. If all members have the same data, run Clear-EtcdAlarm.")
            : isTooFew && missing.Length == 0
                ? No(TooFewOthers, $"{numbers}", "To accept the outage, for example in a single-member cluster, use -AllowQuorumLoss.")
            : isTooFew && cluster.Unknown > 0 ? Wait(StateUnknown, $"{numbers}: {why}", AskAgain)
            : isTooFew ? Wait(TooFewOthers, $"{numbers}: {why}", bringUp)
            : view.Leader is null
                ? Wait(NoSteadyLeader, "the members do not agree on a leader",
                    "Run Test-EtcdClusterHealth. Frequent leader changes indicate a slow disk or network.")
            : view.SteadyFor < steady
                ? Wait(NotSteady, string.Create(
                    CultureInfo.InvariantCulture,
                    $"the cluster has been stable for {view.SteadyFor.TotalSeconds:0} s of the required {steady.TotalSeconds:0} s"), "")
            : Go(OthersServe, $"{numbers}");
    }

    private static bool IsStart(Disruption disruption, ClusterView view) => disruption.Step == EtcdQuorumStep.Restart
        && disruption.In(view).All(m => m.Service == EtcdMemberService.NotServing);

    // A healthy member may be removed only if its data diverges. The good members are needed to identify the corrupt copy.
    private static bool IsRemovalOfCorruptMember(Disruption disruption, ClusterView view) => disruption.Step == EtcdQuorumStep.Remove
        && disruption.In(view).Where(m => m is { Service: EtcdMemberService.Serving, Member: not null })
            .All(m => disruption.DivergentMembers?.Contains(m.Name) == true);

    private static Evaluation Go(EtcdQuorumReason reason, string text) => new(EtcdQuorumVerdict.Go, reason, text, "");

    private static Evaluation Wait(EtcdQuorumReason reason, string text, string remedy)
        => new(EtcdQuorumVerdict.Wait, reason, text, remedy);

    private static Evaluation No(EtcdQuorumReason reason, string text, string remedy) => new(EtcdQuorumVerdict.No, reason, text, remedy);

    // A kubelet that is not running cannot stop or start a pod. With several etcd processes on a host, it is unclear which one a manifest
    // change would stop.
    private static Evaluation? OfHosts(Disruption disruption, ClusterView view) => disruption.Members
        .Where(m => disruption.TakesAway && view.Hosts.ContainsKey(m.Name))
        .Select(m => (m.Name, Host: view.Hosts[m.Name]))
        .Select(m => disruption.NeedsKubelet && !m.Host.IsKubeletRunning
                ? Wait(KubeletDown, $"{m.Name}: the kubelet is not running, so etcd's static pod cannot be stopped or started",
                    "Start the kubelet: run systemctl start kubelet, or Install-EtcdKubeletService.")
            : m.Host.All.Count > 1
                ? Wait(SeveralEtcds, $"{m.Name}: {m.Host.All.Count} etcd processes run on the host: {string.Join("; ", m.Host.All)}",
                    "Stop the etcd process that does not belong on the host, and disable whatever starts it.")
            : null)
        .FirstOrDefault(evaluation => evaluation is not null);

    private static Numbers Count(Disruption disruption, ClusterView view)
    {
        EtcdQuorum cluster = view.Quorum;
        int voters = cluster.Voters;
        EtcdQuorumMember[] touched = [.. disruption.In(view).Where(m => !m.IsLearner)];
        int staying = cluster.Serving - touched.Count(m => m.Service == EtcdMemberService.Serving);
        EtcdQuorumMember[] learners = [.. disruption.In(view).Where(m => m.IsLearner)];
        return disruption.Step switch
        {
            // A voter that was added but has not started raises the quorum without being healthy. As an exception, etcd allows adding a
            // second member to a single-member cluster.
            EtcdQuorumStep.Add => new(disruption, cluster.Serving, voters == 1 ? 1 : voters + 1),
            EtcdQuorumStep.Remove => new(disruption, staying, Math.Max(1, voters - touched.Length)),

            // A promoted learner raises the quorum even if it is down.
            EtcdQuorumStep.Promote => new(disruption, cluster.Serving + learners.Count(ClusterView.Works), voters + learners.Length),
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
