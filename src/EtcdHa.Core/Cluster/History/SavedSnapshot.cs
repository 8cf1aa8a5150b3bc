namespace EtcdHa.Core.Cluster.History;

/// <summary>A snapshot on the workstation that a restore could use.</summary>
/// <param name="Backup">The backup that the snapshot is part of; null for a snapshot from another tool.</param>
internal sealed record SavedSnapshot(EtcdSnapshot Content, EtcdBackup? Backup = null)
{
    /// <summary>Why the description beside the snapshot cannot be read; null if it can, or if there is none.</summary>
    public string? DescriptionProblem { get; init; }

    public ClusterIdentity Identity => ClusterIdentity.Of(Content, Backup);

    public KnownRevision Revision => KnownRevision.Of(Content, Backup);
}
