using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Findings;

/// <summary>
/// Turns the observed facts about a cluster into findings. The status, the reports and the next steps in errors all come from this pure
/// function. Each rule sees only the facts, and the <see cref="Planner"/> orders their steps.
/// </summary>
internal static class ClusterDiagnosis
{
    // In the order in which the findings should be resolved: causes come before their symptoms. A finding with BlocksLaterSteps blocks
    // only the steps of the findings after it.
    private static readonly Func<StatusFacts, IEnumerable<Finding>>[] Rules =
    [
        // What may make the other findings wrong or temporary
        NotCheckedFindings.FindFailedProxies,
        NotCheckedFindings.FindIncompleteStatus,
        AccessFindings.FindLockedHosts,

        // Causes on the hosts
        MountFindings.FindUnmountedDisks,
        DiskErrorFindings.FindUnreadableData,
        DiskErrorFindings.FindUnreadableRecordsAndBackups,
        ManifestFindings.FindBrokenManifests,
        DataDirectoryFindings.FindConflictingDirectories,
        UnfinishedFindings.FindMigration,
        DuplicateManifestFindings.FindDuplicatesThatStopEtcd,
        CauseFindings.FindCausesOfDownMembers,
        DriftFindings.FindMembersWithOtherCa,
        CauseFindings.FindDamagedData,

        // What must be settled before a member is started or replaced
        QuorumFindings.FindMissingCluster,
        DataFindings.FindRevertedHosts,
        AccessFindings.FindDeniedPermission,
        QuorumFindings.FindGuessedMemberList,
        SplitFindings.FindSeparateClusters,
        HostFindings.FindLowDiskSpace,
        UnfinishedRestore.FindBlockingRestore,
        UnfinishedFindings.FindMemberChange,
        LocalStateFindings.FindStaleLocalState,
        LocalStateFindings.FindSilentPeers,
        UnfinishedRestore.FindLeftovers,
        CertificateFindings.FindExpiredCertificates,
        CertificateFindings.FindUnusableFiles,
        DataFindings.FindDataLoss,
        SplitFindings.FindUnlistedMembersWithData,
        SplitFindings.FindDisputedSides,
        DataFindings.FindInconsistentData,
        CertificateFindings.FindRefusedClientCertificate,

        // The quorum and the members
        QuorumFindings.FindQuorumLoss,
        PeerUrlFindings.FindDifferingPeerUrls,
        MemberFindings.FindMemberProblems,
        QuorumFindings.FindWriteTimeouts,
        EncryptionFindings.FindKeysOnlyInMemory,
        QuorumFindings.FindFragileQuorum,
        QuorumFindings.FindDisconnectedPeers,

        // Dangers to a running cluster
        UnfinishedFindings.FindUnknownOperations,
        HostFindings.FindDangerousSettings,
        HostFindings.FindEnabledBootstrap,
        DataFindings.FindDatabaseProblems,
        UnfinishedFindings.FindUpgrade,
        UnfinishedFindings.FindCaRotation,
        CertificateFindings.FindExpiringCertificates,
        CertificateFindings.FindUnsupportedCertificates,
        CertificateFindings.FindApiServerCertificateProblems,
        TrustFindings.FindFurtherTrustedCas,
        NodeFindings.FindExpiringKubernetesCas,

        // Kubernetes
        KubeadmConfigFindings.FindOverriddenKubelets,
        KubeadmConfigFindings.FindDifferingFlags,
        ObjectFindings.FindUnreadableObjects,
        ApiServerFindings.Find,
        ControllerFindings.Find,
        ControllerHoldFindings.Find,
        KubeadmConfigFindings.FindOutdatedEndpoints,

        // Backups, drift and notes
        BackupFindings.FindMissingBackups,
        BackupFindings.FindUnverifiedBackup,
        BackupFindings.FindUnencryptedCopies,
        BackupFindings.FindScriptsOfOtherVersions,
        DataFindings.FindBackupsOfRestoredCopies,
        DriftFindings.FindDrift,
        ManifestFindings.FindAssumedSettings,
        DuplicateManifestFindings.FindOtherDuplicates,
        CauseFindings.FindHazards,
        RecentLogFindings.FindIntermittentFaults,
        NotCheckedFindings.FindMissingChecks,
        AccessFindings.FindTunneledMembers,
    ];

    public static IReadOnlyList<EtcdFinding> Diagnose(StatusFacts facts) => Diagnose(facts, Rules);

    public static IReadOnlyList<EtcdFinding> Diagnose(StatusFacts facts, IEnumerable<Func<StatusFacts, IEnumerable<Finding>>> rules)
    {
        if (facts.Failure is { } failure)
        {
            Finding failed = new(EtcdFindingId.CheckFailed, EtcdFindingSeverity.NotChecked, null, failure, facts.Commands.WaitLonger());
            return Planner.Plan(facts, [failed]);
        }

        List<Finding> findings = [];
        foreach (Func<StatusFacts, IEnumerable<Finding>> rule in rules)
        {
            try
            {
                findings.AddRange(rule(facts));
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                findings.Add(Finding.ReportDefect($"the rule {rule.Method.DeclaringType?.Name}.{rule.Method.Name} has failed", e));
            }
        }

        return Planner.Plan(facts, findings);
    }

    public static EtcdClusterState StateOf(StatusFacts facts, IReadOnlyList<EtcdFinding> findings)
    {
        // If one side of a split is a majority of the members, that side is still the cluster.
        bool hasMajority = facts.Topology.Members.Count(facts.IsHealthy) >= facts.Majority;
        bool isSplit = findings.Any(finding => finding.Id == EtcdFindingId.SeparateClusters);
        bool isQuorumLost = findings.Any(finding => finding.Id == EtcdFindingId.QuorumLost);
        if (isQuorumLost || (isSplit && !hasMajority))
        {
            return EtcdClusterState.NoQuorum;
        }

        if (!facts.HasQuorum)
        {
            return EtcdClusterState.Unknown;
        }

        bool hasCriticalFinding = findings.Any(finding => finding.Severity == EtcdFindingSeverity.Critical);
        bool lacksFaultTolerance = findings.Any(finding => finding.Id == EtcdFindingId.NoFaultTolerance && finding.IsProblem);
        if (hasCriticalFinding || lacksFaultTolerance)
        {
            return EtcdClusterState.AtRisk;
        }

        return findings.Any(finding => finding.IsProblem) ? EtcdClusterState.Degraded : EtcdClusterState.Ok;
    }
}
