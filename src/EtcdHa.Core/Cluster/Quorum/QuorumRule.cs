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
    public static EtcdQuorumDecision Decide(Disturbance disturbance, ClusterView view, TimeSpan? steady = null)
    {
        Numbers numbers = Count(disturbance, view);
        Judgement judgement = Judge(disturbance, view, numbers, steady ?? Steady);
        return new EtcdQuorumDecision
        {
            Topology = view.Quorum.Topology,
            Member = disturbance.Members,
            Step = disturbance.Step,
            Verdict = judgement.Verdict,
            Reason = judgement.Reason,
            Voters = view.Quorum.Voters,
            Serving = view.Quorum.Serving,
            Staying = numbers.Staying,
            Quorum = numbers.Quorum,
            Text = judgement.Text,
            Remedy = judgement.Remedy,
        };
    }

    /// <summary>Whether the others keep the quorum while a member is stopped but not yet removed, and its kubelet can stop it.</summary>
    public static bool CanStopBeforeRemoval(EtcdMember member, ClusterView view)
        => view.Hosts.GetValueOrDefault(member.Name) is { Manifest: not null, DataIds: { } data }
            && EtcdIds.Hex(data.MemberId) == view.Find(member)?.Id
            && Decide(new Disturbance(EtcdQuorumStep.Stop, member), view, TimeSpan.Zero).Reason == OthersServe;

    // The first that holds decides.
    private static Judgement Judge(Disturbance disturbance, ClusterView view, Numbers numbers, TimeSpan steady)
    {
        EtcdQuorum cluster = view.Quorum;
        EtcdQuorumMember[] missing =
            [.. cluster.Members.Where(m => !ClusterView.Works(m) && (!m.IsLearner || disturbance.Step == EtcdQuorumStep.Promote))];
        string why = string.Join("; ", missing.Select(m => $"{m.Name}: {m.Reason}"));
        string bringUp = $"Bring up {string.Join(", ", missing.Select(m => m.Name))} first"
            + (disturbance.Step == EtcdQuorumStep.Add ? ", or take it out (Remove-EtcdMember) or replace it (Repair-EtcdMember)." : ".");
        bool isTooFew = numbers.Staying < numbers.Quorum;
        return disturbance.Step == EtcdQuorumStep.Defragment && cluster.HasQuorum != true
                ? Wait(TooFewOthers, $"{numbers}: {why}", bringUp)
            : view.IsNothingRunning ? Go(NothingRuns, "no etcd runs on any host")
            : OfHosts(disturbance, view) is { } host ? host
            : view.IsQuorumLost(steady)
                ? Go(QuorumIsLost, $"{numbers}; the quorum is lost already, and this can only help")
            : cluster.HasQuorum == false
                ? Wait(NotSteady, $"{numbers}; the cluster does not answer, perhaps for a moment only", bringUp)
            : !cluster.IsListKnown ? Wait(MembersUnknown, $"no member told who the members are ({why})", AskAgain)
            : disturbance.TakesAway && disturbance.Members.All(m => view.Find(m) is not { IsLearner: false })
                ? Go(DoesNotVote, $"{disturbance.Names} does not vote in the cluster")
            : view.IsCorrupt && !IsMendingRemoval(disturbance, view) && !IsStart(disturbance, view)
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

    private static bool IsStart(Disturbance disturbance, ClusterView view) => disturbance.Step == EtcdQuorumStep.Restart
        && disturbance.In(view).All(m => m.Service == EtcdMemberService.NotServing);

    // The good ones that can be asked are what tells which copy is the corrupt one.
    private static bool IsMendingRemoval(Disturbance disturbance, ClusterView view) => disturbance.Step == EtcdQuorumStep.Remove
        && disturbance.In(view).Where(m => m is { Service: EtcdMemberService.Serving, Member: not null })
            .All(m => disturbance.OddOnes?.Contains(m.Name) == true);

    private static Judgement Go(EtcdQuorumReason reason, string text) => new(EtcdQuorumVerdict.Go, reason, text, "");

    private static Judgement Wait(EtcdQuorumReason reason, string text, string remedy) => new(EtcdQuorumVerdict.Wait, reason, text, remedy);

    private static Judgement No(EtcdQuorumReason reason, string text, string remedy) => new(EtcdQuorumVerdict.No, reason, text, remedy);

    // A kubelet that does not run neither ends nor starts a pod; and with two etcds on a host nobody can say which one a change of its
    // manifest ends.
    private static Judgement? OfHosts(Disturbance disturbance, ClusterView view) => disturbance.Members
        .Where(m => disturbance.TakesAway && view.Hosts.ContainsKey(m.Name))
        .Select(m => (m.Name, Host: view.Hosts[m.Name]))
        .Select(m => disturbance.NeedsKubelet && !m.Host.IsKubeletRunning
                ? Wait(KubeletDown, $"{m.Name}: the kubelet does not run, and only it ends and starts a static pod",
                    "Start the kubelet: systemctl start kubelet, or Install-EtcdKubeletService.")
            : m.Host.All.Count > 1
                ? Wait(SeveralEtcds, $"{m.Name}: {m.Host.All.Count} etcds run on the host: {string.Join("; ", m.Host.All)}",
                    "End the one that does not belong there, and what starts it.")
            : null)
        .FirstOrDefault(judgement => judgement is not null);

    private static Numbers Count(Disturbance disturbance, ClusterView view)
    {
        EtcdQuorum cluster = view.Quorum;
        int voters = cluster.Voters;
        EtcdQuorumMember[] touched = [.. disturbance.In(view).Where(m => !m.IsLearner)];
        int staying = cluster.Serving - touched.Count(m => m.Service == EtcdMemberService.Serving);
        EtcdQuorumMember[] learners = [.. disturbance.In(view).Where(m => m.IsLearner)];
        return disturbance.Step switch
        {
            // A voter that was added and has not started counts, and does not serve. To a single member a second one is added all the same:
            // etcd allows it.
            EtcdQuorumStep.Add => new(disturbance, cluster.Serving, voters == 1 ? 1 : voters + 1),
            EtcdQuorumStep.Remove => new(disturbance, staying, Math.Max(1, voters - touched.Length)),

            // A promoted learner raises the quorum even if it is down.
            EtcdQuorumStep.Promote => new(disturbance, cluster.Serving + learners.Count(ClusterView.Works), voters + learners.Length),
            _ => new(disturbance, staying, voters),
        };
    }

    private sealed record Judgement(EtcdQuorumVerdict Verdict, EtcdQuorumReason Reason, string Text, string Remedy);

    private readonly record struct Numbers(Disturbance Disturbance, int Staying, int Voters)
    {
        private bool NeedsAllOthers => Disturbance.Step == EtcdQuorumStep.Defragment && Voters > 2;

        public int Quorum => NeedsAllOthers ? Voters - 1 : (Voters / 2) + 1;

        public override string ToString()
        {
            string what = Disturbance.Step switch
            {
                EtcdQuorumStep.Restart => $"while {Disturbance.Names} restarts",
                EtcdQuorumStep.Stop => $"without {Disturbance.Names}",
                EtcdQuorumStep.Remove => $"once {Disturbance.Names} is removed",
                EtcdQuorumStep.Promote => $"once {Disturbance.Names} votes",
                EtcdQuorumStep.Defragment => $"while {Disturbance.Names} is defragmented",
                _ => "with one member more",
            };
            string needed = NeedsAllOthers ? "needed" : "quorum";
            return string.Create(CultureInfo.InvariantCulture, $"{Staying} of {Voters} serve {what}, {needed} {Quorum}");
        }
    }
}
