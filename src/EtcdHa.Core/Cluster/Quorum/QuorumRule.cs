using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Etcd;
using static EtcdHa.EtcdQuorumReason;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Decides whether it is safe to stop, restart, add or remove members of a running cluster. An unknown state counts as unsafe.
/// </summary>
/// <remarks>
/// The quorum calculation is the same as etcd's for membership changes (server/etcdserver: mayAddMember, mayRemoveMember).
/// </remarks>
internal static class QuorumRule
{
    /// <summary>
    /// How long the cluster must be stable before the next disruption. etcd waits equally long before it counts a peer as connected
    /// (HealthInterval).
    /// </summary>
    public static readonly TimeSpan StabilityPeriod = TimeSpan.FromSeconds(5);

    private const string UnreachableRemedy =
        "A member cannot be queried, and the cluster may need that member for quorum. Make the members reachable on their client port "
        + "or over SSH, or pass the cluster's staging folder with -StagingPath. Then run the command again.";

    public static int MajorityOf(int all) => (all / 2) + 1;

    public static bool IsMajority(int count, int all) => count > all / 2;

    /// <param name="stabilityPeriod">How long the cluster must have been stable; <see cref="StabilityPeriod"/> by default.</param>
    public static EtcdQuorumDecision Decide(Disruption disruption, ClusterView view, TimeSpan? stabilityPeriod = null)
    {
        Numbers numbers = Count(disruption, view);
        Evaluation evaluation = Evaluate(disruption, view, numbers, stabilityPeriod ?? StabilityPeriod);
        return new EtcdQuorumDecision
        {
            Topology = view.Quorum.Topology,
            Member = disruption.Members,
            Action = disruption.Action,
            Verdict = evaluation.Verdict,
            Reason = evaluation.Reason,
            Voters = view.Quorum.Voters,
            Healthy = view.Quorum.Healthy,
            Remaining = numbers.Remaining,
            Quorum = numbers.Quorum,
            Text = evaluation.Text,
            Advice = evaluation.Remedy,
        };
    }

    /// <summary>
    /// Checks that the other members keep the quorum, that the kubelet can stop the member, and that the member could start again.
    /// </summary>
    public static bool CanStopBeforeRemoval(EtcdMember member, ClusterView view)
    {
        if (view.Hosts.GetValueOrDefault(member.Name) is not { Manifest: not null, DataIds: { } data } host)
        {
            return false;
        }

        var stop = new Disruption(EtcdQuorumAction.Stop, member);
        return NextStartRule.Refusal(member.Name, view.Quorum.Topology, member, host) is null
            && EtcdIds.Hex(data.MemberId) == view.Find(member)?.Id
            && Decide(stop, view, TimeSpan.Zero).Reason == EnoughHealthyMembers;
    }

    /// <summary>Like <see cref="CanStopBeforeRemoval"/>, for a member that kubeadm or systemd manages.</summary>
    public static bool CanStopUnmanaged(EtcdMember member, ClusterView view)
    {
        if (view.Hosts.GetValueOrDefault(member.Name) is not { DataIds: { } data } host)
        {
            return false;
        }

        var stop = new Disruption(EtcdQuorumAction.Stop, member) { NeedsKubelet = host.Manifest is not null };
        return NextStartRule.Refusal(member.Name, view.Quorum.Topology, member, host) is null
            && EtcdIds.Hex(data.MemberId) == view.Find(member)?.Id
            && Decide(stop, view, TimeSpan.Zero).Reason == EnoughHealthyMembers;
    }

    // The first rule that matches decides.
    private static Evaluation Evaluate(Disruption disruption, ClusterView view, Numbers numbers, TimeSpan stabilityPeriod)
    {
        EtcdQuorum cluster = view.Quorum;
        EtcdQuorumMember[] missing =
            [.. cluster.Members.Where(m => !ClusterView.IsHealthy(m) && (!m.IsLearner || disruption.Action == EtcdQuorumAction.Promote))];
        string why = string.Join("; ", missing.Select(m => $"{m.Name}: {m.Reason}"));
        string recoverRemedy = $"Bring up {string.Join(", ", missing.Select(m => m.Name))} first.";
        if (disruption.Action == EtcdQuorumAction.Defragment && cluster.HasQuorum != true)
        {
            return Wait(TooFewHealthyMembers, $"{numbers}: {why}", recoverRemedy);
        }

        if (view.IsNothingRunning)
        {
            return Allow(ClusterNotRunning, "etcd is not running on any host");
        }

        if (CheckHosts(disruption, view) is { } hostProblem)
        {
            return hostProblem;
        }

        if (view.IsQuorumLost(stabilityPeriod))
        {
            return Allow(QuorumAlreadyLost, $"{numbers}; the quorum is already lost, so this step cannot reduce availability");
        }

        if (cluster.HasQuorum == false)
        {
            return Wait(NotStable, $"{numbers}; the cluster is not responding, possibly only temporarily", recoverRemedy);
        }

        if (!cluster.IsMemberListKnown)
        {
            return Wait(MembersUnknown, $"no member returned the member list ({why})", UnreachableRemedy);
        }

        if (disruption.MakesUnavailable && disruption.Members.All(m => view.Find(m) is not { IsLearner: false }))
        {
            return Allow(NonVotingMember, $"{disruption.Names} is not a voter");
        }

        if (view.IsCorrupt && !IsRemovalOfCorruptMember(disruption, view) && !IsStart(disruption, view))
        {
            return Deny(
                DataCorrupt, "the data of a member is corrupt (alarm CORRUPT)",
                "Resolve the alarm first, as Get-EtcdCluster recommends. If an intact member is stopped, the corrupt member could "
                + "become the leader.");
        }

        if (numbers.Remaining < numbers.Quorum)
        {
            if (missing.Length == 0)
            {
                const string Remedy = "Change fewer members at a time. With one or two members, an outage cannot be avoided.";
                return Deny(TooFewHealthyMembers, $"{numbers}", Remedy);
            }

            // A member that was stopped on purpose does not come back by itself.
            EtcdQuorumMember[] awaited =
                [.. disruption.Action == EtcdQuorumAction.Promote ? missing : missing.Except(disruption.EntriesIn(view))];
            string[] stopped = [.. awaited.Select(m => m.Member?.Name).OfType<string>().Where(IsStopped)];
            if (stopped.Length > 0 && numbers.Remaining + awaited.Length - stopped.Length < numbers.Quorum)
            {
                return Deny(TooFewHealthyMembers, $"{numbers}: {why}", $"Start {string.Join(", ", stopped)} first, with Start-EtcdMember.");
            }

            return cluster.Unknown > 0
                ? Wait(StateUnknown, $"{numbers}: {why}", UnreachableRemedy)
                : Wait(TooFewHealthyMembers, $"{numbers}: {why}", recoverRemedy);
        }

        return CheckStability(view, stabilityPeriod) ?? Allow(EnoughHealthyMembers, $"{numbers}");

        bool IsStopped(string member) => view.Hosts.GetValueOrDefault(member) is { Stopped: not null, MayRun: false };
    }

    private static Evaluation? CheckStability(ClusterView view, TimeSpan stabilityPeriod)
    {
        if (view is { Leader: null, StatusRefusal: { } refusal })
        {
            return Deny(StateUnknown, refusal, "Give EtcdHa the permission first.");
        }

        if (view.Leader is null)
        {
            return Wait(
                NoStableLeader, "the members do not agree on a leader",
                "Run Test-EtcdClusterHealth. Frequent leader changes indicate a slow disk or network.");
        }

        if (view.StableFor < stabilityPeriod)
        {
            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"the cluster has been stable for {view.StableFor.TotalSeconds:0} s of the required {stabilityPeriod.TotalSeconds:0} s");
            return Wait(NotStable, text, "");
        }

        return null;
    }

    private static bool IsStart(Disruption disruption, ClusterView view) => disruption.Action == EtcdQuorumAction.Restart
        && disruption.EntriesIn(view).All(m => m.ServingState == EtcdServingState.NotServing);

    // While the CORRUPT alarm is active, a healthy member may be removed only if its data differs from the data of the majority. The
    // members of the majority must stay, because the corrupt member is identified by comparison with their data.
    private static bool IsRemovalOfCorruptMember(Disruption disruption, ClusterView view) => disruption.Action == EtcdQuorumAction.Remove
        && disruption.EntriesIn(view).Where(m => m is { ServingState: EtcdServingState.Serving, Member: not null })
            .All(m => disruption.DivergentMembers?.Contains(m.Name) == true);

    private static Evaluation Allow(EtcdQuorumReason reason, string text) => new(EtcdQuorumVerdict.Allow, reason, text, "");

    private static Evaluation Wait(EtcdQuorumReason reason, string text, Message remedy)
        => new(EtcdQuorumVerdict.Wait, reason, text, remedy);

    private static Evaluation Deny(EtcdQuorumReason reason, string text, Message remedy)
        => new(EtcdQuorumVerdict.Deny, reason, text, remedy);

    // The kubelet must be running, because it stops and starts the pod. With several etcd processes on a host, it is unknown which one a
    // manifest change would stop.
    private static Evaluation? CheckHosts(Disruption disruption, ClusterView view)
    {
        if (!disruption.MakesUnavailable)
        {
            return null;
        }

        foreach (EtcdMember member in disruption.Members)
        {
            if (!view.Hosts.TryGetValue(member.Name, out HostEtcd? host))
            {
                continue;
            }

            bool isService = view.Quorum.Topology.ManagedBy == EtcdManager.Systemd && host.Manifest is null;
            if (disruption.NeedsKubelet && !host.IsKubeletRunning && !isService)
            {
                return Wait(
                    KubeletDown, $"{member.Name}: the kubelet is not running, so etcd's static pod cannot be stopped or started",
                    "Get-EtcdCluster shows how to start the kubelet safely.");
            }

            if (host.All.Count > 1)
            {
                return Wait(
                    MultipleEtcdProcesses, $"{member.Name}: {host.All.Count} etcd processes run on the host: {string.Join("; ", host.All)}",
                    "Stop the etcd process that does not belong on the host, and disable whatever starts it.");
            }
        }

        return null;
    }

    private static Numbers Count(Disruption disruption, ClusterView view)
    {
        EtcdQuorum cluster = view.Quorum;
        int voters = cluster.Voters;
        EtcdQuorumMember[] touched = [.. disruption.EntriesIn(view).Where(m => !m.IsLearner)];
        int remaining = cluster.Healthy - touched.Count(m => m.ServingState == EtcdServingState.Serving);
        EtcdQuorumMember[] learners = [.. disruption.EntriesIn(view).Where(m => m.IsLearner)];
        return disruption.Action switch
        {
            // etcd raises the quorum size before the new voter has started. However, it always allows adding a second member.
            EtcdQuorumAction.Add => new(disruption, cluster.Healthy, voters == 1 ? 1 : voters + 1),
            EtcdQuorumAction.Remove => new(disruption, remaining, Math.Max(1, voters - touched.Length)),

            // etcd counts a promoted learner in the quorum size even if it is down.
            EtcdQuorumAction.Promote => new(disruption, cluster.Healthy + learners.Count(ClusterView.IsHealthy), voters + learners.Length),
            _ => new(disruption, remaining, voters),
        };
    }

    private sealed record Evaluation(EtcdQuorumVerdict Verdict, EtcdQuorumReason Reason, string Text, Message Remedy);

    private readonly record struct Numbers(Disruption Disruption, int Remaining, int Voters)
    {
        private bool NeedsAllOthers => Disruption.Action == EtcdQuorumAction.Defragment && Voters > 2;

        public int Quorum => NeedsAllOthers ? Voters - 1 : MajorityOf(Voters);

        public override string ToString()
        {
            string what = Disruption.Action switch
            {
                EtcdQuorumAction.Restart => $"while {Disruption.Names} restarts",
                EtcdQuorumAction.Stop => $"without {Disruption.Names}",
                EtcdQuorumAction.Remove => $"once {Disruption.Names} is removed",
                EtcdQuorumAction.Promote => $"once {Disruption.Names} is promoted",
                EtcdQuorumAction.Defragment => $"while {Disruption.Names} is defragmented",
                _ => "once a member is added",
            };
            string needed = NeedsAllOthers ? "needed" : "quorum";
            return string.Create(CultureInfo.InvariantCulture, $"{Remaining} of {Voters} voters are healthy {what}, {needed} {Quorum}");
        }
    }
}
