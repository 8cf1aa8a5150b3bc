namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>The member list in an etcd database.</summary>
/// <param name="Removed">The IDs of the members that were removed from the cluster.</param>
internal sealed record StoredMembers(IReadOnlyList<EtcdSnapshotMember> Current, IReadOnlyList<string> Removed)
{
    /// <summary>
    /// Checks whether a cluster has removed a member that it does not list. Otherwise it has started again without data, or was restored by
    /// hand. Both usually leave a cluster of one, so the size of the list decides if the database cannot.
    /// </summary>
    /// <param name="stored">From the database of a listed member; null if it could not be read.</param>
    /// <param name="memberId">Null if the unlisted member's ID is unknown.</param>
    public static bool ShowRemoval(StoredMembers? stored, int listedCount, string? memberId) => stored is not null && memberId is not null
        ? stored.Removed.Contains(memberId)
        : listedCount > 1 || stored?.Removed.Count > 0;
}
