using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Finds the command for each <see cref="FollowUp"/>.</summary>
internal static class FollowUps
{
    public static Proposal Propose(FollowUp followUp, Proposals commands) => followUp switch
    {
        FollowUp.UpdateApiServers => commands.UpdateApiServers(),
        FollowUp.RedirectApiServers => commands.UpdateApiServers().With("AllowOtherCluster", true)
            .After("Check that all API servers in the topology should use the restored cluster."),
        FollowUp.ApplyBackupSchedule => commands.ScheduleBackups("Apply the backup schedule to all hosts."),
        FollowUp.ApplyTopology => ApplyTopology(commands),
        FollowUp.DiscardManifestEdits => ApplyTopology(commands).If(Questions.IsUnwanted.About("the difference in the manifest")),
        FollowUp.PlaceCaKey => commands.Apply("If another member should have the CA key, set caKeyHost in the topology."),
        FollowUp.DisableBootstrap => commands.Apply("Add members until the cluster has three.").With("DisableBootstrap", true),
        FollowUp.RollBackUpgrade => commands.RollBackUpgrade(),
        FollowUp.DownloadOldData old => Download(old),
        FollowUp.UndoRollback undo => Undo(undo, commands),
    };

    private static Proposal ApplyTopology(Proposals commands)
        => commands.OnCluster("Apply the topology to the hosts.", "Install-EtcdCluster", ClusterOperation.Install);

    private static Proposal Download(FollowUp.DownloadOldData old)
    {
        string task = $"Download the old database of {old.Member}, which has all writes up to revision {old.Revision}.";
        return new Proposal(task, "Copy-EtcdBackup").As(EtcdActionKind.FetchCopy)
            .With("Path", old.Folder).With("Member", old.Member.Name).With("Source", old.Path)
            .If(Questions.DataBeforeRollbackIsWanted);
    }

    private static Proposal Undo(FollowUp.UndoRollback undo, Proposals commands)
    {
        Proposal restore = commands.UndoRollback(undo.Path, undo.SourceCluster, undo.Rollback.LostMembers, undo.Rollback.MayKeepRevision);
        if (undo.MayLackWritesAfter is { } revision)
        {
            string gap = $"and those between the snapshot (revision {revision}) and the stop of the members";
            return restore.Discarding($"writes made since the rollback, {gap}", Questions.DataBeforeRollbackIsWanted);
        }

        return undo.IsDatabase ? restore.With("SkipHashCheck", true) : restore;
    }
}
