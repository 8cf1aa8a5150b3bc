using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.DataDirectory;

namespace EtcdHa.Core.Features.Restore;

/// <summary>A database of the old cluster, which a restore has renamed on a member's host.</summary>
internal sealed record StoppedDatabase(EtcdMember Member, string Path, long Revision)
{
    /// <summary>Returns the one with the most writes; null if none can be read. Only a few pages of each database are read.</summary>
    /// <param name="undo">The snapshot that was saved before the old cluster stopped.</param>
    public static async Task<StoppedDatabase?> FindNewestAsync(
        ClusterContext context, RestoreState state, EtcdSnapshot undo, CancellationToken cancellationToken)
    {
        StoppedDatabase?[] found = await Task.WhenAll(state.Members.Select(FindAsync));
        return found.OfType<StoppedDatabase>().MaxBy(database => database.Revision);

        async Task<StoppedDatabase?> FindAsync(EtcdMember member)
        {
            IReadOnlyList<OtherDatabase>? listed =
                await context.Hosts.QueryIfReachableAsync(member, OtherDatabase.Query(state.Desired, member), cancellationToken);
            string[] lastWritten = [.. (listed ?? []).Select(database => database.Path).Where(OtherDatabase.IsLeftOnPurpose).Take(1)];
            OtherDatabase[] read = await OtherDatabase.ReadAsync(context.Hosts, member, lastWritten, uid: null, cancellationToken);

            // A host that had no data may still have a directory of an earlier cluster. The old cluster's members tell them apart.
            return read is [{ Content: { Revision: { } revision } content } database] && HasOldMembers(content)
                ? new(member, database.Path, revision)
                : null;
        }

        bool HasOldMembers(EtcdSnapshot content) => content.Members.IntersectBy(undo.Members.Select(m => m.Id), m => m.Id).Any();
    }
}
