namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Whether at least one of two members can reach the other on the peer port.</summary>
/// <param name="IsConnected">Null if the connection could not be tested.</param>
internal sealed record PeerLink(EtcdMember One, EtcdMember Other, bool? IsConnected);

/// <summary>Whether the peer URLs in the member list, and the one in the topology, lead to a member. Null means unknown.</summary>
internal sealed record PeerUrlCheck(EtcdMember Member, bool? ListedLeads, bool? OwnLeads);

/// <summary>A snapshot on the workstation that a restore could use.</summary>
/// <param name="Backup">The backup that the snapshot is part of; null for a snapshot from another tool.</param>
internal sealed record SavedSnapshot(EtcdSnapshot Content, EtcdBackup? Backup = null)
{
    /// <summary>Why the description beside the snapshot cannot be read; null if it can, or if there is none.</summary>
    public string? DescriptionProblem { get; init; }

    public ClusterIdentity Identity => ClusterIdentity.Of(Content, Backup);

    public KnownRevision Revision => KnownRevision.Of(Content, Backup);
}
