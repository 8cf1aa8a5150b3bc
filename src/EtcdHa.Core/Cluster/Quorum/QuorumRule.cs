using System.Globalization;
using EtcdHa.Core.Spec.Topology;
using static EtcdHa.EtcdQuorumReason;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Decides whether a running cluster may be disturbed. Pure. What is not known counts against whoever wants to.</summary>
/// <remarks>The arithmetic is etcd's own for membership changes (server/etcdserver: mayAddMember, mayRemoveMember).</remarks>
internal static class QuorumRule
{
    /// <summary>Time between two disturbances; etcd counts a connection between peers after as long (HealthInterval).</summary>
    public static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    private const string AskAgain = "Make them reachable from here, by the client port or by SSH, or name the staging folder the "
        + "cluster was built with (-StagingPath), and run the command again: what cannot be asked may be what holds the quorum.";

    /// <param name="steady">Time it must have been as it is; <see cref="Steady"/> by default.</param>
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

    /// <summary>Whether the others keep the quorum while a member is stopped but not yet removed, its kubelet can stop it, and
    /// it could be started again.</summary>
    public static bool CanStopBeforeRemoval(EtcdMember member, ClusterView view)
        => view.Hosts.GetValueOrDefault(member.Name) is { Manifest: not null, DataIds: { } data } host
            && NextStartRule.Refusal(member.Name, view.Quorum.Topology, member, host) is null
            && EtcdIds.Hex(data.MemberId) == view.Find(member)?.Id
            && Decide(new Disruption(EtcdQuorumStep.Stop, member), view, TimeSpan.Zero).Reason == OthersServe;

    // The first that holds decides.
    private static Evaluation Evaluate(Disruption disruption, ClusterView view, Numbers numbers, TimeSpan steady)
    {
        EtcdQuorum cluster = view.Quorum;
        EtcdQuorumMember[] missing =
            [.. cluster.Members.Where(m => !ClusterView.Works(m) && (!m.IsLearner || disruption.Step == EtcdQuorumStep.Promote))];
        string why = string.Join("; ", missing.Select(m => $"{m.Name}: {m.Reason}"));
        string bringUp = $"Bring up {string.Join(", ", missing.Select(m => m.Name))} first"
            + (disruption.Step == EtcdQuorumStep.Add ? ", or take it out (Remove-EtcdMember) or replace it (Repair-EtcdMember)." : ".");
        bool isTooFew = numbers.Staying < numbers.Quorum;
        return disruption.Step == EtcdQuorumStep.Defragment && cluster.HasQuorum != true
                ? Wait(TooFewOthers, $"{numbers}: {why}", bringUp)
            : view.IsNothingRunning ? Go(NothingRuns, "no etcd runs on any host")
            : OfHosts(disruption, view) is { } host ? host
            : view.IsQuorumLost(steady)
                ? Go(QuorumIsLost, $"{numbers}; the quorum is lost already, and this can only help")
            : cluster.HasQuorum == false
                ? Wait(NotSteady, $"{numbers}; the cluster does not answer, perhaps for a moment only", bringUp)
            : !cluster.IsListKnown ? Wait(MembersUnknown, $"no member told who the members are ({why})", AskAgain)
            : disruption.TakesAway && disruption.Members.All(m => view.Find(m) is not { IsLearner: false })
                ? Go(DoesNotVote, $"{disruption.Names} does not vote in the cluster")
            : view.IsCorrupt && !IsRemovalOfCorruptMember(disruption, view) && !IsStart(disruption, view)
                ? No(DataCorrupt, "the data of a member is corrupt (alarm CORRUPT)",
                    "Compare-EtcdData tells which member it is, and Repair-EtcdMember brings it back: without a good member the "
                    + "corrupt copy could be left in charge. Where all have the same data: Clear-EtcdAlarm.")
            : isTooFew && missing.Length == 0
                ? No(TooFewOthers, $"{numbers}", "Where that outage is wanted, such as with a single member, give -AllowQuorumLoss.")
            : isTooFew && cluster.Unknown > 0 ? Wait(StateUnknown, $"{numbers}: {why}", AskAgain)
            : isTooFew ? Wait(TooFewOthers, $"{numbers}: {why}", bringUp)
            : view.Leader is null
                ? Wait(NoSteadyLeader, "the members do not agree on a leader",
                    "See Test-EtcdClusterHealth; a leader that changes all the time has a slow disk or network.")
            : view.SteadyFor < steady
                ? Wait(NotSteady, string.Create(
                    CultureInfo.InvariantCulture,
                    $"the cluster has been steady for {view.SteadyFor.TotalSeconds:0} s of {steady.TotalSeconds:0} s"), "")
            : Go(OthersServe, $"{numbers}");
    }

    private static bool IsStart(Disruption disruption, ClusterView view) => disruption.Step == EtcdQuorumStep.Restart
        && disruption.In(view).All(m => m.Service == EtcdMemberService.NotServing);

    // The good ones that can be asked are what tells which copy is the corrupt one.
    private static bool IsRemovalOfCorruptMember(Disruption disruption, ClusterView view) => disruption.Step == EtcdQuorumStep.Remove
        && disruption.In(view).Where(m => m is { Service: EtcdMemberService.Serving, Member: not null })
            .All(m => disruption.DivergentMembers?.Contains(m.Name) == true);

    private static Evaluation Go(EtcdQuorumReason reason, string text) => new(EtcdQuorumVerdict.Go, reason, text, "");

    private static Evaluation Wait(EtcdQuorumReason reason, string text, string remedy)
        => new(EtcdQuorumVerdict.Wait, reason, text, remedy);

    private static Evaluation No(EtcdQuorumReason reason, string text, string remedy) => new(EtcdQuorumVerdict.No, reason, text, remedy);

    // A kubelet that does not run neither ends nor starts a pod; and with two etcds on a host nobody can say which one a change of its
    // manifest ends.
    private static Evaluation? OfHosts(Disruption disruption, ClusterView view) => disruption.Members
        .Where(m => disruption.TakesAway && view.Hosts.ContainsKey(m.Name))
        .Select(m => (m.Name, Host: view.Hosts[m.Name]))
        .Select(m => disruption.NeedsKubelet && !m.Host.IsKubeletRunning
                ? Wait(KubeletDown, $"{m.Name}: the kubelet does not run, and only it ends and starts a static pod",
                    "Start the kubelet: systemctl start kubelet, or Install-EtcdKubeletService.")
            : m.Host.All.Count > 1
                ? Wait(SeveralEtcds, $"{m.Name}: {m.Host.All.Count} etcds run on the host: {string.Join("; ", m.Host.All)}",
                    "End the one that does not belong there, and what starts it.")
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
            // A voter that was added and has not started counts, and does not serve. To a single member a second one is added all the same:
            // etcd allows it.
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
                EtcdQuorumStep.Promote => $"once {Disruption.Names} votes",
                EtcdQuorumStep.Defragment => $"while {Disruption.Names} is defragmented",
                _ => "with one member more",
            };
            string needed = NeedsAllOthers ? "needed" : "quorum";
            return string.Create(CultureInfo.InvariantCulture, $"{Staying} of {Voters} serve {what}, {needed} {Quorum}");
        }
    }
}
