using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>
/// The rules that every command must pass before its first change. They are pure functions of the <c>ClusterFacts</c>, as are the
/// preconditions of each <c>ChangeRequest</c> in this folder.
/// </summary>
internal static class SafetyRules
{
    /// <summary>
    /// Returns the error of the first rule that refuses the request, or null. The order makes the error name the root cause. For example,
    /// an interrupted restore can make a host look foreign, so it is detected first.
    /// </summary>
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => ManagerRule.Refusal(facts, request)
            ?? UnfinishedRule.CheckUnknown(facts, request)
            ?? UnfinishedRule.CheckMigration(facts, request)
            ?? UnfinishedRule.CheckRestore(facts, request)
            ?? CheckSplit(facts, request)
            ?? FreshnessRule.ClusterIdRefusal(facts, request)
            ?? HostIdentityRule.Refusal(facts, request)
            ?? CheckLostData(facts, request)
            ?? CheckNextStart(facts, request)
            ?? UnknownSettingsRule.Refusal(facts, request)
            ?? FreshnessRule.UnlistedMembersRefusal(facts, request)
            ?? BootstrapRule.QuorumRefusal(facts, request)
            ?? UnfinishedRule.CheckOthers(facts, request)
            ?? FreshnessRule.ContentRefusal(facts, request)
            ?? BackupProtectionRule.Refusal(facts, request)
            ?? BootstrapRule.MemberRefusal(facts, request);

    /// <summary>
    /// Returns the error of the first rule that also holds if the operator does the operation with kubeadm or systemd, or null. Those tools
    /// check nothing. The rules about the workstation's files do not apply, because the tools do not use them.
    /// </summary>
    public static EtcdHaException? CheckOtherTool(ClusterFacts facts, ChangeRequest request)
        => UnfinishedRule.CheckUnknown(facts, request)
            ?? UnfinishedRule.CheckMigration(facts, request)
            ?? UnfinishedRule.CheckRestore(facts, request)
            ?? CheckSplit(facts, request)
            ?? FreshnessRule.ClusterIdRefusal(facts, request)
            ?? HostIdentityRule.Refusal(facts, request)
            ?? (request as RestoreRequest)?.AnsweringRefusal(facts)
            ?? BootstrapRule.QuorumRefusal(facts, request)
            ?? BootstrapRule.MemberRefusal(facts, request);

    // Any other change would apply to one side only, or write its member list to all hosts.
    private static EtcdClusterException? CheckSplit(ClusterFacts facts, ChangeRequest request)
        => facts.ListVerdict.Is(MemberListDoubt.Disputed)
            && request.Operation is not (ClusterOperation.Restore or ClusterOperation.RepairMember
            or ClusterOperation.RemoveMember or ClusterOperation.Stop or ClusterOperation.UninstallCluster or ClusterOperation.Auxiliary
            or ClusterOperation.ConfigureKubelet or ClusterOperation.Migrate)
            ? new(EtcdError.ClusterSplit, facts.Topology, CommandText.Status(facts.Topology, facts.Staged.Path))
            {
                Subject = facts.Topology,
            }
            : null;

    private static EtcdClusterException? CheckLostData(ClusterFacts facts, ChangeRequest request)
    {
        IEnumerable<EtcdMember> started = request.StartsMembers ? request.Targets : [];
        return started.Select(member => LostDataRule.StartRefusal(facts, member)).FirstOrDefault(refusal => refusal is not null);
    }

    // The quorum guard repeats this check before it stops or starts a member. Checking here lets the command fail before any change.
    private static EtcdHostException? CheckNextStart(ClusterFacts facts, ChangeRequest request)
    {
        NextStartRule.Check? check = request.Operation switch
        {
            ClusterOperation.RotateCa => (hostName, topology, member, host)
                => NextStartRule.Refusal(hostName, topology, member, host) ?? CheckCertificatePaths(hostName, topology, member),
            ClusterOperation.Upgrade => NextStartRule.Refusal,
            ClusterOperation.Install or ClusterOperation.ChangeMember => NextStartRule.WithNewManifest,
            ClusterOperation.UninstallCluster => NextStartRule.ForRemoval,
            ClusterOperation.ScheduleBackups => NextStartRule.DataElsewhere,
            _ => null,
        };
        return facts.Hosts.Where(h => request.IsTarget(h.Member)).Select(h => check?.Invoke(h.HostName, facts.Topology, h.Member, h.Etcd))
            .FirstOrDefault(refusal => refusal is not null);
    }

    private static EtcdHostException? CheckCertificatePaths(string hostName, EtcdTopology topology, EtcdMember member)
        => member.HasDefaultPaths(topology) ? null : new(
            EtcdError.CertificatesDirectoryMismatch, hostName,
            string.Join(", ", CertificatePaths.Flags.Keys.Select(file => member.PathOf(topology, file)).Distinct()),
            topology.CertificatesDir);
}
