using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses hosts that no longer form one cluster. Only the operator can choose the side to keep.</summary>
internal static class SplitFindings
{
    /// <summary>Reports several clusters that accept writes, whether on the topology's hosts or on those that were declared lost.</summary>
    public static IEnumerable<Finding> FindSeparateClusters(StatusFacts facts)
    {
        bool isSplit = facts.Membership.IsSplit && !UnfinishedRule.IsRestoring(facts);
        if (!isSplit && facts.ReturnedHosts.Count == 0)
        {
            yield break;
        }

        string[] lostAddresses = [.. facts.ReturnedHosts.Select(host => host.Address).Distinct()];
        List<Side> sides = [];
        if (isSplit)
        {
            // A side that a restore has made from the other one is probably the cluster now, so it comes first.
            sides.AddRange(facts.Membership.Sides.OrderByDescending(side => WasCreatedByRestore(facts, side))
                .Select(side => SideOf(facts, side)));
        }
        else
        {
            sides.Add(SideOf(facts, [.. facts.Topology.Members.Where(member => !lostAddresses.Contains(member.Address))]));
        }

        sides.AddRange(facts.ReturnedHosts.GroupBy(host => host.ClusterId).Select(SideOfLostHosts));

        List<Proposal> steps = [.. sides.SelectMany(kept => StepsToKeep(facts, kept, sides))];
        if (isSplit)
        {
            steps.AddRange(RestoreAdvice.Propose(facts));
        }

        string evidence = $"the hosts run {sides.Count} separate clusters, and a write to one does not reach the others. {Describe(sides)}";
        yield return new Finding(EtcdFindingId.SeparateClusters, Critical, null, evidence, steps)
        {
            Members = lostAddresses,
            BlocksLaterSteps = new("you must choose between the separate clusters first"),
        };
    }

    /// <summary>Reports the members with data that the cluster neither lists nor has removed.</summary>
    public static IEnumerable<Finding> FindUnlistedMembersWithData(StatusFacts facts)
    {
        EtcdMember[] unlisted = facts.ListVerdict.InDoubtWith(HostContent.OwnData);
        if (unlisted.Length == 0 || facts.Membership.IsSplit)
        {
            yield break;
        }

        EtcdMember[] healthy = [.. facts.Topology.Members.Where(facts.IsHealthy)];
        Side[] sides = [SideOf(facts, unlisted), SideOf(facts, healthy)];
        yield return new Finding(
            EtcdFindingId.MemberDataNewer, Critical, null,
            $"the running members form a separate cluster, which has never had these members. {Describe(sides)}",
            sides.SelectMany(kept => StepsToKeep(facts, kept, sides)))
        {
            Members = [.. unlisted.Select(member => member.Name)],
        };
    }

    /// <summary>Reports <see cref="DataVerdicts.DisputedSides"/>.</summary>
    public static IEnumerable<Finding> FindDisputedSides(StatusFacts facts)
    {
        if (facts.Data.DisputedSides.Count == 0)
        {
            yield break;
        }

        Side[] sides = [.. facts.Data.DisputedSides.OrderByDescending(WeightOf).Select(side => SideOf(facts, side))];
        yield return new Finding(
            EtcdFindingId.DataInconsistent, Critical, null,
            $"the members have different data, and a majority can be wrong, because it may have started empty. {Describe(sides)}",
            sides.SelectMany(kept => StepsToKeep(facts, kept, sides)))
        {
            BlocksLaterSteps = new("you must choose the data first"),
            Runbook = Runbooks.For(EtcdFindingId.ClusterDataLost, facts.Topology),
        };

        // An operator in a hurry takes the first step. That one keeps the minority's data, unless most of its keys seem to be missing.
        double WeightOf(IReadOnlyList<EtcdMember> side)
        {
            double keys = side.Max(member => SizeOf(facts, member)?.Keys) ?? double.PositiveInfinity;
            return side.Count < facts.Majority ? 2 * keys : keys;
        }
    }

    private static string Describe(IEnumerable<Side> sides) => string.Join(". ", sides.Select(side => $"On {side.Names}: {side.Data}"));

    // A cmdlet can join two sides only if the topology has the hosts of both. Otherwise, the other side is stopped by hand.
    private static IEnumerable<Proposal> StepsToKeep(StatusFacts facts, Side kept, IReadOnlyList<Side> sides)
    {
        Side[] givenUp = [.. sides.Except([kept])];
        foreach (Side other in givenUp)
        {
            if (kept.IsLost || other.IsLost)
            {
                yield return StopByHand(facts, other, kept);
            }
        }

        EtcdMember[] otherMembers = [.. givenUp.SelectMany(other => other.Members)];
        if (!kept.IsLost && otherMembers.Length > 0)
        {
            yield return Rejoin(facts, otherMembers, kept.Members);
        }
    }

    private static Proposal StopByHand(StatusFacts facts, Side side, Side kept)
    {
        string? unit = facts.Topology.ManagedBy == EtcdManager.Systemd ? new SystemdInstructions(facts).UnitOf(member: null) : null;
        List<CommandLine> commands = [.. facts.Commands.StopCommands(unit)];
        if (unit is not null)
        {
            commands.AddRange(ShellSteps.Sudo(Effect.ChangesHost, $"systemctl disable {PosixShell.Word(unit)}"));
        }

        commands.Add(ShellSteps.CopyData(facts.Topology));

        string sequel = facts.Topology.ManagedBy == EtcdManager.Kubeadm
            ? "Then take those nodes out of the load balancer. To use them again, reset and join them with kubeadm."
            : $"Then check that all API servers use {kept.Names}.";
        if (kept.IsLost)
        {
            sequel += $" Import the cluster from {kept.Names} into a new folder, and run Get-EtcdCluster there.";
        }

        Message instructions = ShellSteps.Step($"On {side.Names}, run:", commands);
        Proposal stop = Proposals.Shell($"Stop etcd on {side.Names}, and copy its data to /root.", side.Members, instructions);
        Question isCorrect = kept.IsLost ? Questions.LostHostsAreCorrect : Questions.SideIsCorrect;
        return stop.As(EtcdActionKind.Stop).Discarding($"the writes that only reached {side.Names}", isCorrect.About(kept.Names)) with
        {
            Sequel = sequel,
        };
    }

    // Repairing the other member leaves the kept side running. That needs its quorum, so the alternative is a restore from its data.
    private static Proposal Rejoin(StatusFacts facts, EtcdMember[] others, IReadOnlyList<EtcdMember> kept)
    {
        // Members of one cluster with different Raft logs may never agree on a change of the member list.
        bool isRaftStuck =
            facts.Data.DisputedSides.Count > 0 && (facts.View.Leader is null || facts.Health.Any(row => row.HasCommitTimedOut));
        bool canRepair = others.Length == 1 && kept.Any(facts.IsHealthy) && !isRaftStuck;
        Proposal rejoin = Proposals.DiscardingDataOf(facts.Commands.Repair(others[0]), others[0]).When(canRepair);
        foreach (EtcdMember survivor in kept.Where(facts.CanChange).OrderByDescending(facts.LatestRevisionOn))
        {
            rejoin = rejoin.OrElse(facts.Commands.RollBackTo(survivor));
        }

        return rejoin;
    }

    // Checks whether a restore by EtcdHa has created a side from a cluster whose ID the topology or a host still has.
    private static bool WasCreatedByRestore(StatusFacts facts, IReadOnlyList<EtcdMember> side)
    {
        string[] knownIds = [.. facts.OwnHosts.Select(host => host.ClusterId).Append(facts.ClusterId).OfType<string>()];
        IEnumerable<ClusterRecord> records = side.Select(facts.HostOf).OfType<ExaminedHost>()
            .SelectMany(host => host.Records.Where(record => record.ClusterId == host.ClusterId));
        return records.Any(record => knownIds.Any(record.Timeline.IsRestoredSince));
    }

    private static Side SideOf(StatusFacts facts, IReadOnlyList<EtcdMember> members)
    {
        string data = DescribeData(facts, members);
        if (WasCreatedByRestore(facts, members))
        {
            data += ", created by a restore";
        }

        return new Side(Proposals.Names(members), data, members);
    }

    private static string DescribeData(StatusFacts facts, IReadOnlyList<EtcdMember> members)
    {
        ServedData? served = members.Select(member => SizeOf(facts, member)).MaxBy(data => data?.Revision);
        if (served is not null)
        {
            return served.ToString();
        }

        long? stored = members.Max(facts.LatestRevisionOn);
        return stored is null ? "an unknown revision" : $"revision {stored}";
    }

    private static ServedData? SizeOf(StatusFacts facts, EtcdMember member)
    {
        if (facts.Data.Sizes.TryGetValue(member.Name, out ServedData? served))
        {
            return served;
        }

        return facts.HostOf(member)?.VerifiedOwn(facts.Topology) is { Revision: { } revision, Keys: { } keys } ? new(revision, keys) : null;
    }

    private static Side SideOfLostHosts(IEnumerable<LostHost> hosts)
    {
        ServedData? served = hosts.Select(host => host.Data).MaxBy(data => data?.Revision);
        string description = served?.ToString() ?? "an unknown revision";
        string names = string.Join(", ", hosts.Select(host => host.Address).Distinct());
        return new Side(names, $"{description}, on hosts that were given up as lost", Members: []);
    }

    /// <param name="Members">Empty for hosts that were declared lost.</param>
    private sealed record Side(string Names, string Data, IReadOnlyList<EtcdMember> Members)
    {
        public bool IsLost => Members.Count == 0;
    }
}
