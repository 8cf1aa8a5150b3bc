using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>The command that a warning leads to. It is created from the facts at the end of the command that warned.</summary>
internal delegate Proposal FollowUp(Proposals commands);

/// <summary>The commands that warnings lead to. A warning does not name its command, because <see cref="Planner"/> may block it.</summary>
internal static class FollowUps
{
    public static Proposal UpdateApiServers(Proposals commands) => commands.UpdateApiServers();

    public static Proposal RedirectApiServers(Proposals commands) => commands.UpdateApiServers().With("AllowOtherCluster", true)
        .After("Check that all API servers in the topology should use the restored cluster.");

    public static Proposal ApplyBackupSchedule(Proposals commands) => commands.ScheduleBackups("Apply the backup schedule to all hosts.");

    public static Proposal RetryBackupCopy(Proposals commands) => commands.ScheduleBackups("Fix the cause, and then retry the copy.");

    public static Proposal ApplyTopology(Proposals commands)
        => commands.OnCluster("Apply the topology to the hosts.", "Install-EtcdCluster", ClusterOperation.Install);

    public static Proposal DiscardManifestEdits(Proposals commands) => ApplyTopology(commands)
        .If(Questions.ManifestEditsAreUnwanted);

    public static Proposal PlaceCaKey(Proposals commands)
        => commands.Apply("If another member should have the CA key, set caKeyHost in the topology.");

    public static Proposal DisableBootstrap(Proposals commands)
        => commands.Apply("Add members until the cluster has three.").With("DisableBootstrap", true);

    /// <summary>Downloads the database that a rollback has renamed.</summary>
    public static Proposal DownloadOldData(EtcdMember member, string path, long revision, string folder)
        => new Proposal($"Download the old database of {member}, which has all writes up to revision {revision}.", "Copy-EtcdBackup")
            .As(EtcdActionKind.FetchCopy).With("Path", folder).With("Member", member.Name).With("Source", path)
            .If(Questions.DataBeforeRollbackIsWanted);

    public static Proposal RollBackUpgrade(Proposals commands) => commands.RollBackUpgrade();
}
