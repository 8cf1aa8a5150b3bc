using EtcdHa.Core.Cluster.Rules;

namespace EtcdHa.Core.Engine;

/// <summary>What the operator should do after a command. The status words it, unless its command would then be refused.</summary>
internal closed record FollowUp
{
    public sealed record UpdateApiServers : FollowUp;

    /// <summary>The API servers use another cluster than the restored one.</summary>
    public sealed record RedirectApiServers : FollowUp;

    public sealed record ApplyBackupSchedule : FollowUp;

    public sealed record ApplyTopology : FollowUp;

    public sealed record DiscardManifestEdits : FollowUp;

    public sealed record PlaceCaKey : FollowUp;

    public sealed record DisableBootstrap : FollowUp;

    public sealed record RollBackUpgrade : FollowUp;

    /// <summary>Downloads the database that a rollback has renamed.</summary>
    public sealed record DownloadOldData(EtcdMember Member, string Path, long Revision, string Folder) : FollowUp;

    /// <param name="Rollback">The rollback that is undone.</param>
    /// <param name="SourceCluster">See <see cref="RestoreRequest.SourceCluster"/>.</param>
    public sealed record UndoRollback(string Path, RestoreRequest Rollback, string? SourceCluster) : FollowUp
    {
        /// <summary>Whether the file is a member's database, which has no checksum.</summary>
        public bool IsDatabase { get; init; }

        /// <summary>The revision of a snapshot after which the members may have accepted more writes; otherwise null.</summary>
        public long? MayLackWritesAfter { get; init; }
    }
}

/// <summary>A cluster that has reached its first quorum.</summary>
/// <param name="IsComplete">Whether all members are healthy.</param>
/// <param name="CanBootstrap">Whether a member that loses its data would start an empty cluster.</param>
internal sealed record NewCluster(
    EtcdTopology Topology, string StagingPath, bool IsComplete, bool CanBootstrap, IReadOnlyList<EtcdMember> NotChecked);
