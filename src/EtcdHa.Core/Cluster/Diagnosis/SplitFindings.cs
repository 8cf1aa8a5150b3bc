using System.Globalization;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Diagnoses hosts that no longer form one cluster. Only the operator can choose the data to keep.</summary>
internal static class SplitFindings
{
    public static IEnumerable<Finding> OfSplit(ClusterFacts facts)
    {
        if (!facts.IsSplit || UnfinishedRule.IsRestoring(facts))
        {
            yield break;
        }

        // A side that a restore has made from the other one is probably the cluster now.
        string[] earlierIds = [.. facts.OwnHosts.Select(host => host.ClusterId).Append(facts.ClusterId).OfType<string>()];
        IReadOnlyList<EtcdMember>[] sides = [.. facts.Sides.OrderBy(side => !IsRestored(side))];
        IEnumerable<Proposal> keep = sides.SelectMany(side => Keep(facts, side, [.. sides.SelectMany(other => other).Except(side)]));
        yield return new(
            EtcdFindingId.SeparateClusters, Critical, null,
            $"the hosts run {sides.Length} separate clusters, and a write to one does not reach the others: "
                + string.Join("; ", sides.Select(side => Describe(facts, side) + Origin(side))),
            keep.Concat(RestoreAdvice.Of(facts).Where(step => step.Kind is EtcdActionKind.Restore or EtcdActionKind.FetchCopy)))
        {
            Hold = new("you must choose between the separate clusters first"),
        };

        string Origin(IReadOnlyList<EtcdMember> side)
            => IsRestored(side) ? $", and {(side.Count == 1 ? "was" : "were")} created by a restore of the cluster" : "";

        bool IsRestored(IReadOnlyList<EtcdMember> side) => side.Select(facts.HostOf).OfType<HostFacts>().Any(host => host.Records.Any(
            record => record.ClusterId == host.ClusterId && earlierIds.Any(record.Timeline.IsRestoredSince)));
    }

    public static IEnumerable<Finding> OfReturnedHosts(ClusterFacts facts)
    {
        if (facts.ReturnedHosts.Count == 0)
        {
            yield break;
        }

        string[] addresses = [.. facts.ReturnedHosts.Select(host => host.Address).Distinct()];
        Message stop = ShellSteps.Step(
            $"Stop the old etcd. Its data stays, with any writes since the restore. On {string.Join(", ", addresses)}, run:",
            facts.Commands.StopCommands(unit: null));
        if (facts.Topology.ManagedBy == EtcdManager.Kubeadm)
        {
            stop += "Then take those nodes out of the load balancer. To use them again, reset and join them with kubeadm.";
        }

        yield return new(
            EtcdFindingId.SeparateClusters, Critical, null,
            $"declared lost in a restore, but etcd there serves the replaced cluster {facts.ReturnedHosts[0].ClusterId} again. "
                + "A write to that cluster does not reach this one",
            Proposals.Manual(stop).As(EtcdActionKind.Stop))
        {
            Members = addresses,
        };
    }

    /// <summary>Reports the members with data that the cluster neither lists nor has removed.</summary>
    public static IEnumerable<Finding> OfUnremoved(ClusterFacts facts)
    {
        EtcdMember[] serving = [.. facts.Topology.Members.Where(facts.IsHealthy)];
        return facts.ListVerdict.InDoubtWith(HostContent.OwnData).Where(_ => !facts.IsSplit).Select(member => new Finding(
            EtcdFindingId.MemberDataNewer, Critical, member.Name,
            "the cluster with the quorum does not list this member, and has never removed it, so they have different data: "
                + $"{Describe(facts, [member])}; {Describe(facts, serving)}",
            [.. Keep(facts, [member], serving), .. Keep(facts, serving, [member])]));
    }

    // Repairing the other members leaves the kept side running. That needs its quorum, so the alternative is a restore from its data.
    private static IEnumerable<Proposal> Keep(ClusterFacts facts, IReadOnlyList<EtcdMember> kept, IReadOnlyList<EtcdMember> others)
    {
        if (kept.Any(facts.IsHealthy) && others is [var other] && StepCheck.Of(facts, Repair(other)) is [{ Blocker: null }])
        {
            return [Repair(other)];
        }

        return facts.FirstAllowed([.. kept.Where(facts.CanChange).Select(facts.Commands.RollBackTo)]);

        Proposal Repair(EtcdMember member) => Proposals.DiscardingDataOf(facts.Commands.Repair(member), member);
    }

    private static string Describe(ClusterFacts facts, IReadOnlyList<EtcdMember> side)
    {
        ServedData? data = side.Select(member => facts.Served.GetValueOrDefault(member.Name)).MaxBy(served => served?.Revision);
        string stored = side.Max(member => facts.HostOf(member)?.Position?.Revision) is { } revision
            ? string.Create(CultureInfo.InvariantCulture, $"data at revision {revision}")
            : "data that could not be read";
        return $"{Proposals.Names(side)} {(side.Count == 1 ? "has" : "have")} {data?.ToString() ?? stored}";
    }
}
