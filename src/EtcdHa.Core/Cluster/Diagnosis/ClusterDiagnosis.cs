using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>
/// Turns the observed facts about a cluster into findings. The status, the reports, the recovery options and the recommendations in errors
/// all come from this pure function. The rules are in the <c>…Findings</c> classes of this folder, and <c>Advice</c> drops the commands
/// that would be refused.
/// </summary>
internal static class ClusterDiagnosis
{
    /// <summary>Returns the findings in the order in which they should be resolved: causes come before their symptoms.</summary>
    public static IReadOnlyList<EtcdFinding> Of(ClusterFacts facts)
    {
        var advice = new Advice(facts);
        if (facts.Failure is { } failure)
        {
            return [advice.Finding(EtcdFindingId.CheckFailed, EtcdFindingSeverity.NotChecked, null, failure, advice.Commands.WaitLonger())];
        }

        return [.. NotCheckedFindings.OfTimeout(advice), .. OfObserved(advice), .. AccessFindings.OfRoute(advice)];
    }

    public static EtcdClusterState StateOf(ClusterFacts facts, IReadOnlyList<EtcdFinding> findings)
    {
        // If one side of a split is a majority of the members, that side is still the cluster.
        bool hasMajority = facts.Topology.Members.Count(facts.IsHealthy) >= facts.Majority;
        if (findings.Any(f => f.Id is EtcdFindingId.QuorumLost || (f.Id is EtcdFindingId.SeparateClusters && !hasMajority)))
        {
            return EtcdClusterState.NoQuorum;
        }

        if (!facts.HasQuorum)
        {
            return EtcdClusterState.Unknown;
        }

        if (findings.Any(f => f is { Id: EtcdFindingId.NoFaultTolerance } or { Severity: EtcdFindingSeverity.Critical }))
        {
            return EtcdClusterState.AtRisk;
        }

        return findings.Any(f => f.IsProblem) ? EtcdClusterState.Degraded : EtcdClusterState.Ok;
    }

    /// <summary>Returns the actions of the findings that are problems, in order and without duplicates.</summary>
    public static IEnumerable<EtcdAction> NextSteps(IEnumerable<EtcdFinding> findings)
        => findings.Where(f => f.IsProblem).SelectMany(f => f.Actions).DistinctBy(a => a.Command.Length > 0 ? a.Command : a.Description);

    private static EtcdFinding[] OfObserved(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        var causes = new CauseFindings(advice);
        if (QuorumFindings.OfInstallation(advice) is { } notInstalled)
        {
            return [.. causes.Around([notInstalled, .. MemberFindings.Unreachable(advice)]), .. NotCheckedFindings.Of(advice)];
        }

        if (facts.IsSplit && !UnfinishedRule.IsRestoring(facts))
        {
            EtcdFinding[] split =
                [.. QuorumFindings.OfGuessedMemberList(advice), SplitFindings.OfSplit(advice), .. UnfinishedRestore.Findings(advice)];
            return [.. AccessFindings.OfLocks(advice, split), .. split, .. NotCheckedFindings.Of(advice)];
        }

        if (facts.IsReverted && !UnfinishedRule.IsRestoring(facts))
        {
            return [DataFindings.OfReverted(advice), .. NotCheckedFindings.Of(advice)];
        }

        // An interrupted restore or membership change also makes the topology differ from the hosts. Finishing it updates the topology.
        EtcdFinding[] restore = [.. UnfinishedRestore.Findings(advice)];
        EtcdFinding[] memberChange = [.. UnfinishedFindings.OfMemberChange(advice)];
        bool updatesTopology = memberChange.Concat(UnfinishedRule.IsRestoring(facts) ? restore : []).Any(f => f.Actions.Count > 0);
        EtcdFinding[] stale = updatesTopology ? [] : [.. LocalStateFindings.Of(advice)];

        // A cluster that has been restored from another workstation only seems to have lost its quorum and its members.
        bool isRestoredElsewhere =
            facts is { IsOtherCluster: true, RunningClusterId: not null } && stale.Any(f => f is { IsProblem: true, Actions.Count: > 0 });
        EtcdFinding[] findings =
        [
            .. AccessFindings.OfAuthentication(advice),
            .. QuorumFindings.OfGuessedMemberList(advice),
            .. QuorumFindings.OfFaultTolerance(advice),
            .. HostFindings.OfDiskSpace(advice),
            .. stale,
            .. restore,
            .. memberChange,
            .. CertificateFindings.Of(advice, EtcdFindingId.CertificateExpired),
            .. CertificateFindings.OfFiles(advice),
            .. DataFindings.OfDataLoss(advice),
            .. SplitFindings.OfUnremoved(advice),
            .. DataFindings.OfConsistency(advice),
            .. isRestoredElsewhere ? [] : QuorumFindings.OfQuorumLoss(advice).Concat(MemberFindings.Of(advice)),
            .. QuorumFindings.OfConnections(advice),
            .. HostFindings.OfSettings(advice),
            .. HostFindings.OfBootstrap(advice),
            .. DataFindings.OfDatabase(advice),
            .. UnfinishedFindings.OfUpgrade(advice),
            .. UnfinishedFindings.OfCaRotation(advice),
            .. CertificateFindings.Of(advice, EtcdFindingId.CertificateExpiring),
            .. CertificateFindings.OfUnsupported(advice),
            .. CertificateFindings.OfControlPlane(advice),
            .. NodeFindings.Of(advice),
            .. ControllerFindings.Of(advice),
            .. KubeadmConfigFindings.Of(advice),
            .. BackupFindings.Of(advice),
            .. BackupFindings.OfVerification(advice),
            .. DataFindings.OfCopies(advice),
            .. restore.Length + memberChange.Length > 0 ? [] : DriftFindings.Of(advice),
        ];
        findings = [.. causes.Around(findings), .. NotCheckedFindings.Of(advice).DistinctBy(f => (f.Member, f.Evidence))];
        if (UnfinishedFindings.OfMigration(advice) is { } migration)
        {
            // During a migration, the member list differs from the topology, and the old members are stopped, on purpose.
            findings = facts.HasLeftOldMembers && migration.Actions.Count > 0 ? [migration] :
            [
                migration,
                .. findings.Where(f => f.Id
                    is not (EtcdFindingId.MemberNotInTopology or EtcdFindingId.MemberNotInCluster or EtcdFindingId.MemberStopped)),
            ];
        }

        return [.. AccessFindings.OfLocks(advice, findings), .. findings];
    }
}
