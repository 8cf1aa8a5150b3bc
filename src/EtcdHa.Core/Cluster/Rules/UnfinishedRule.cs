using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Host.Records;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Refuses commands that conflict with an unfinished restore, upgrade, CA rotation or membership change.</summary>
internal static class UnfinishedRule
{
    /// <summary>Checks for an unfinished restore without which the cluster cannot reach a quorum.</summary>
    public static bool IsRestoring(ClusterFacts facts)
    {
        HostFacts[] marked = [.. facts.Hosts.Where(h => h.Restore is not null && facts.Roles.Of(h) != HostRole.Foreign)];
        if (marked.Length == 0 || facts.RunningClusterId is not null
            || marked.All(h => h is { Restore.HasStarted: true, IsInstalled: true }))
        {
            return false;
        }

        // Ignore an interrupted restore if a quorum of hosts can start without it. For example, hosts that were considered lost may have
        // come back with their data.
        return RestoreRule.Recoverable(facts.Topology, facts.Hosts).Length == 0;
    }

    /// <summary>
    /// Returns the hosts that still have the working files of a finished restore, which hold a full copy of the data. A restore is finished
    /// if the cluster has a quorum and all such hosts are installed.
    /// </summary>
    public static IReadOnlyList<HostFacts> WithFinishedRestore(ClusterFacts facts)
    {
        HostFacts[] marked = [.. facts.Members.Where(h => h.Restore is not null)];
        return facts.RunningClusterId is not null && marked.All(h => h.IsInstalled) ? marked : [];
    }

    /// <summary>Checks whether the members have different etcd versions because an upgrade was paused or interrupted.</summary>
    public static bool IsUpgrading(ClusterFacts facts)
    {
        Version[] versions = [.. facts.Members.Select(h => h.Version).OfType<Version>()];
        bool hasMixedMinors = versions.DistinctBy(v => v.Minor).Count() > 1;
        bool mayDiffer = versions.Distinct().Count() > 1 || versions.Length < facts.Topology.Members.Count;
        return hasMixedMinors || (Recorded(facts, OperationKind.Upgrade) is not null && mayDiffer);
    }

    /// <summary>
    /// Checks whether a command removes or replaces the last member with the old version of an unfinished upgrade. etcd then raises the
    /// cluster version, which makes a rollback impossible.
    /// </summary>
    public static bool EndsRollback(ClusterFacts facts, ChangeRequest request)
    {
        // A restore keeps the image of each member that another tool manages.
        if (request.Operation is Restore && facts.Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            return false;
        }

        Version? desired = EtcdImage.VersionIn(EtcdImage.For(facts.Topology));
        bool KeepsOldVersion(HostFacts host) => !request.IsTarget(host.Member) && host.Version is { } version && version != desired;
        return IsUpgrading(facts) && !facts.Members.Any(KeepsOldVersion);
    }

    /// <summary>Returns the record of an unfinished CA rotation; null if there is none, or if every host trusts only one CA.</summary>
    public static string? RecordedRotation(ClusterFacts facts)
        => Recorded(facts, OperationKind.CaRotation) is { } recorded && facts.Members.Any(h => h.Ca?.Documents.Count > 1) ? recorded : null;

    /// <summary>Names the files and the hosts of the operations that a newer version has left unfinished; null for none.</summary>
    public static string? UnknownOperations(ClusterFacts facts)
    {
        const int MaxShown = 3;
        string[] files =
        [
            .. from host in facts.OwnHosts
               from record in host.Operations.OfType<UnknownRecord>()
               group host.Member by record into hosts
               select $"{hosts.Key} on {string.Join(", ", hosts)}",
        ];
        return files.Length == 0 ? null : string.Join("; ", files.Take(MaxShown));
    }

    /// <summary>Any change could conflict with an unknown operation. But refusing a backup, a start or a restore does more harm.</summary>
    public static EtcdHaException? CheckUnknown(ClusterFacts facts, ChangeRequest request)
    {
        bool isAllowed = request is StartRequest or RestoreObjectsRequest || request.Operation is Restore or Auxiliary;
        return isAllowed || UnknownOperations(facts) is not { } files ? null
            : new EtcdClusterException(EtcdError.OperationUnknown, facts.Topology, files) { Subject = facts.Topology };
    }

    public static EtcdHaException? CheckRestore(ClusterFacts facts, ChangeRequest request)
        => request.Operation is not (Restore or UninstallCluster or Auxiliary) && IsRestoring(facts)
            ? new EtcdClusterException(EtcdError.RestoreUnfinished, facts.Topology)
            : null;

    /// <summary>The topology lists only some of the members during a migration, so no other command may stop or replace one.</summary>
    public static EtcdHaException? CheckMigration(ClusterFacts facts, ChangeRequest request)
    {
        bool isHarmless = request is { Scope: ChangeScope.Api, Operation: Migrate or Auxiliary or Operate };
        return isHarmless || facts.Claims.Migration is not { } recorded ? null
            : new EtcdClusterException(EtcdError.OperationUnfinished, facts.Topology, $"migration ({recorded})", "")
            {
                Subject = facts.Topology,
            };
    }

    public static EtcdHaException? CheckOthers(ClusterFacts facts, ChangeRequest request)
        => request.Operation is Auxiliary or Operate or Stop or UninstallCluster or ConfigureKubelet ? null
            : CheckCaRotation(facts, request) ?? CheckUpgrade(facts, request) ?? CheckMemberChange(facts, request.Operation);

    private static EtcdClusterException? CheckCaRotation(ClusterFacts facts, ChangeRequest request)
    {
        // A new rotation is the only option if the earlier one's staging folder is lost. It needs -AbandonUnfinished, because an abandoned
        // rotation can never be finished or undone, and the operator may only have mistyped the folder's path.
        if (request.MayAbandonRotation)
        {
            return null;
        }

        // Most commands are safe with the rotation's own staging folder, because its certificates are consistent with the hosts.
        bool isRefused = facts.Staged.IsRotatingCa
            ? request.Operation is Upgrade or AddMember or ChangeMember
            : request.Operation is not ScheduleBackups && RecordedRotation(facts) is not null;
        string hint = facts.Staged.IsRotatingCa ? ""
            : "If its staging folder is lost, rotate the CA again with -AbandonUnfinished and an empty staging folder. ";
        return isRefused ? Unfinished(facts, "CA rotation", OperationKind.CaRotation, hint) : null;
    }

    private static EtcdClusterException? CheckUpgrade(ClusterFacts facts, ChangeRequest request)
    {
        if (request.Operation is Upgrade or RenewCertificates or ConfigureClients or ScheduleBackups || !IsUpgrading(facts))
        {
            return null;
        }

        // Without a quorum, the upgrade can be neither finished nor rolled back. Members whose manifests are missing must be installed
        // first, even though they then get the topology's version.
        if (request.Operation is Install && facts.RunningClusterId is null
            && request.Targets.All(target => facts.Members.Any(h => h.Member.Name == target.Name && !h.IsInstalled)))
        {
            return null;
        }

        bool isDowngrade = facts.Members.Any(h => h.Recorded(OperationKind.Upgrade) is UpgradeRecord { IsDowngrade: true });
        string change = isDowngrade ? "downgrade" : "upgrade";
        if (request.Operation is not (RemoveMember or RepairMember or Restore))
        {
            return Unfinished(facts, change, OperationKind.Upgrade);
        }

        string hint = request.Operation is Restore
            ? "A restore installs the topology's etcd version on all members. To accept that, repeat this command with -FinishUpgrade. "
            : "If the last member with the old etcd version is lost, repeat this command with -FinishUpgrade. ";
        return !EndsRollback(facts, request) || request.MayFinishUpgrade ? null : Unfinished(facts, change, OperationKind.Upgrade, hint);
    }

    private static EtcdClusterException? CheckMemberChange(ClusterFacts facts, ClusterOperation operation)
    {
        // These operations are needed to finish or undo the change. Each checks itself whether the interrupted change was for its target. A
        // migration also checks the learners itself.
        if (operation is AddMember or RemoveMember or RepairMember or Restore or Migrate)
        {
            return null;
        }

        bool hasLearner = facts.MemberList?.Any(entry => entry.IsLearner) == true;
        bool isInterrupted = operation is not ChangeMember && Recorded(facts, OperationKind.MemberChange) is not null
            && FreshnessRule.MemberDifferences(facts).Any();
        return hasLearner || isInterrupted ? Unfinished(facts, "member change", OperationKind.MemberChange) : null;
    }

    private static string? Recorded(ClusterFacts facts, OperationKind kind)
    {
        OperationRecord? record = facts.Claims.Of(facts.Members.Where(h => h.Recorded(kind) is not null), h => $"{h.Recorded(kind)}")
            ?.Hosts[0].Recorded(kind);
        return record is not null && facts.Claims.DoubtAbout(record) is { } doubt ? $"{record}; {doubt}" : record?.ToString();
    }

    /// <param name="hint">A sentence about a switch that overrides the refusal, followed by a space.</param>
    private static EtcdClusterException Unfinished(ClusterFacts facts, string operation, OperationKind kind, string hint = "")
    {
        string described = Recorded(facts, kind) is { } command ? $"{operation} ({command})" : operation;
        return new(EtcdError.OperationUnfinished, facts.Topology, described, hint) { Subject = facts.Topology };
    }
}
