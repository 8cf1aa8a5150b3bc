using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>
/// Turns the observed facts about a cluster into findings. The status, the reports and the next steps in errors all come from this pure
/// function. Each rule sees only the facts, and the <see cref="Planner"/> orders their steps.
/// </summary>
internal static class ClusterDiagnosis
{
    // In the order in which the findings should be resolved: causes come before their symptoms.
    private static readonly Func<ClusterFacts, IEnumerable<Finding>>[] Rules =
    [
        NotCheckedFindings.OfProxy,
        NotCheckedFindings.OfTimeout,
        AccessFindings.OfLocks,
        MountFindings.Of,
        DiskErrorFindings.Of,
        DiskErrorFindings.OfRecordsAndBackups,
        ManifestFindings.Of,
        DataDirectoryFindings.Of,
        UnfinishedFindings.OfMigration,
        DuplicateManifestFindings.OfStoppedMembers,
        CauseFindings.Of,
        CauseFindings.OfDamage,
        QuorumFindings.OfInstallation,
        DataFindings.OfReverted,
        AccessFindings.OfAuthentication,
        QuorumFindings.OfGuessedMemberList,
        SplitFindings.OfSplit,
        HostFindings.OfDiskSpace,
        UnfinishedRestore.OfHoldingRestore,
        UnfinishedFindings.OfMemberChange,
        LocalStateFindings.Of,
        LocalStateFindings.OfSilentPeers,
        UnfinishedRestore.OfLeftovers,
        CertificateFindings.OfExpired,
        CertificateFindings.OfFiles,
        DataFindings.OfDataLoss,
        SplitFindings.OfUnremoved,
        DataFindings.OfConsistency,
        CertificateFindings.OfRefusedClient,
        QuorumFindings.OfQuorumLoss,
        PeerUrlFindings.Of,
        MemberFindings.Of,
        QuorumFindings.OfWrites,
        QuorumFindings.OfFaultTolerance,
        QuorumFindings.OfConnections,
        HostFindings.OfSettings,
        HostFindings.OfBootstrap,
        DataFindings.OfDatabase,
        UnfinishedFindings.OfUpgrade,
        UnfinishedFindings.OfCaRotation,
        CertificateFindings.OfExpiring,
        CertificateFindings.OfUnsupported,
        CertificateFindings.OfControlPlane,
        TrustFindings.Of,
        NodeFindings.Of,
        KubeadmConfigFindings.OfKubelet,
        KubeadmConfigFindings.OfFlags,
        ApiServerFindings.OfUnreadable,
        ApiServerFindings.Of,
        ControllerFindings.Of,
        ControllerHoldFindings.Of,
        KubeadmConfigFindings.OfEndpoints,
        BackupFindings.Of,
        BackupFindings.OfVerification,
        DataFindings.OfCopies,
        DriftFindings.Of,
        ManifestFindings.OfUnknownSettings,
        DuplicateManifestFindings.OfOtherMembers,
        CauseFindings.OfHazards,
        RecentLogFindings.Of,
        NotCheckedFindings.Of,
        AccessFindings.OfRoute,
    ];

    public static IReadOnlyList<EtcdFinding> Of(ClusterFacts facts) => Of(facts, Rules);

    public static IReadOnlyList<EtcdFinding> Of(ClusterFacts facts, IEnumerable<Func<ClusterFacts, IEnumerable<Finding>>> rules)
    {
        if (facts.Failure is { } failure)
        {
            Finding failed = new(EtcdFindingId.CheckFailed, EtcdFindingSeverity.NotChecked, null, failure, facts.Commands.WaitLonger());
            return Planner.Plan(facts, [failed]);
        }

        List<Finding> findings = [];
        foreach (Func<ClusterFacts, IEnumerable<Finding>> rule in rules)
        {
            try
            {
                findings.AddRange(rule(facts));
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                findings.Add(Finding.OfDefect($"the rule {rule.Method.DeclaringType?.Name}.{rule.Method.Name} has failed", e));
            }
        }

        return Planner.Plan(facts, findings);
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

        if (findings.Any(f => f is { Id: EtcdFindingId.NoFaultTolerance, IsProblem: true } or { Severity: EtcdFindingSeverity.Critical }))
        {
            return EtcdClusterState.AtRisk;
        }

        return findings.Any(f => f.IsProblem) ? EtcdClusterState.Degraded : EtcdClusterState.Ok;
    }
}
