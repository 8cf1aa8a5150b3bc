using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdError;

namespace EtcdHa.Core.Status.Views;

/// <summary>Writes the next steps for an error that the state of the cluster has caused, and for warnings.</summary>
internal static class ErrorAdvice
{
    // An error shows only the first steps. Later steps often depend on the result of the first one.
    private const int MaxSteps = 4;

    /// <summary>Checks whether the correct reaction to an error depends on the state of the cluster.</summary>
    public static bool Applies(EtcdHaException error) => error.Id
        is BootstrapRefused or MemberDataMissing or HostBelongsToOtherCluster or HostIdentityMismatch or RestoreUnfinished
        or OperationUnfinished or RemovalBreaksQuorum or PlanBreaksQuorum or QuorumAtRisk or ClusterUnhealthy or DataInconsistent
        or MemberListUnavailable or MemberListMismatch or MemberNotStartable or MemberNotInstalled or ClusterHasQuorum or QuorumRecoverable
        or SurvivorDataMissing or CaRotationClusterUnhealthy or LeaderTransferFailed or SnapshotFailed or DatabaseSizeUnknown
        or UpgradeRefused or DataComparisonFailed or RestoreMemberListMismatch or ForceNewClusterSet or MemberListChanged
        or PeerCertificateExpired or DataDirectoryNotMounted or DataDirectoryUnreadable or MemberDataDisputed
        || ErrorProposals.FindCommand(error) is not null || EtcdAuth.IsDenial(error.Message);

    public static void Add(EtcdHaException error, EtcdClusterStatus status)
    {
        StatusFacts facts = StatusFacts.Behind(status)!;
        error.Findings = status.Findings;
        if (error.Id == BootstrapRefused && WasUninstalled(facts))
        {
            error.Advice = "The cluster has been uninstalled. Get-EtcdCluster shows how to get its data back. To build a new, empty "
                + "cluster on these hosts instead, run:" + CommandText.NewCluster(facts.Topology, facts.Staged.Path);
            return;
        }

        IReadOnlyList<EtcdAction> own = Planner.Plan(facts, ErrorProposals.CommandsFor(facts, error));
        EtcdAction[] steps = [.. Planner.Runnable(own.Concat(status.NextSteps)).Take(MaxSteps)];
        if (steps.Length > 0)
        {
            error.Advice = Message.Join([error.Advice, "Next steps:", .. StepText.ToItems(steps)]);
        }
    }

    /// <summary>Adds the step that uses each copy to an error that lists the rivals of a restore's source.</summary>
    public static void AddUseOfCopies(Exception error)
    {
        if (error is EtcdHaException { Evidence: RivalCopies rivals } refusal)
        {
            refusal.Advice = rivals.Refusal(copy => DescribeUse(rivals, copy)).Advice;
        }
    }

    /// <summary>Returns the text that lists the commands to which a cmdlet's warnings lead; null if none of them would help.</summary>
    public static Message? AfterWarnings(IEnumerable<FollowUp> followUps, StatusFacts facts)
    {
        IReadOnlyList<EtcdAction> steps = Planner.Plan(facts, followUps.Select(followUp => FollowUps.Propose(followUp, facts.Commands)));
        List<Message> lines = [.. StepText.ToItems(steps)];
        if (steps.Any(step => step.Timing == EtcdActionTiming.Blocked))
        {
            lines.Add("To see what must come first, run:" + CommandText.Status(facts.Topology, facts.Staged.Path));
        }

        return lines.Count == 0 ? null : Message.Join(["Next steps:", .. lines]);
    }

    /// <summary>The usual advice about the state of the hosts names parameters that a drill lacks, or would change the original.</summary>
    public static void ReplaceForDrill(EtcdHaException error)
    {
        if (error.Id is ClusterHasQuorum or QuorumRecoverable or RestoreHostUnreachable or HostIdentityMismatch
            or HostBelongsToOtherCluster or LocalStateStale)
        {
            error.Advice = "A drill needs reachable hosts that no cluster uses. Specify others in -Address, or first remove an earlier "
                + "drill with Uninstall-EtcdCluster and that drill's topology file.";
        }
    }

    // A file gets the operator's own command, because that may have new addresses and other switches.
    private static Message DescribeUse(RivalCopies rivals, DataCopy copy)
    {
        if (copy is SnapshotCopy { Backup: { IsEncrypted: false } backup } && rivals.Request.CommandWith is { } commandWith)
        {
            string origin = copy.Relation == Relation.Elsewhere ? "After a restore that may have been a real recovery" : "A newer backup";
            return $"{origin}: {BackupText.Describe(backup)}." + commandWith(copy.Path);
        }

        StatusFacts facts = new(rivals.Facts) { BackupFolder = Path.GetDirectoryName(rivals.Request.SnapshotPath) };
        return StepText.Describe(RestoreAdvice.PlanUse(facts, copy, rivals.Request.RollsBack));
    }

    // A reinstalled host has no renamed data, and a host that was wiped by hand still has its record.
    private static bool WasUninstalled(StatusFacts facts)
    {
        bool isGone = facts.Topology.Members.All(m => facts.HostOf(m) is { Records.Count: 0 } host && !MemberRemover.HasEtcd(host));
        int withRenamedData = facts.Hosts.Count(host => host.OtherDatabases.Any(other => OtherDatabase.IsLeftOnPurpose(other.Path)));
        return isGone && withRenamedData >= facts.Majority;
    }
}
