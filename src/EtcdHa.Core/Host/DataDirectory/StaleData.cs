using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Handles data that already exists when a member is about to start. etcd would silently use it and ignore the --initial-cluster flags. The
/// IDs in the write-ahead log identify its owner, but reliably only if the initial-cluster-token is unique.
/// </summary>
internal static class StaleData
{
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Keeps the data, plans to move it aside, or throws. Does not change the host.</summary>
    /// <param name="answer">Must include the state of the manifest and <see cref="DataDirectoryState.Query"/>.</param>
    /// <returns>The changes, with their <see cref="MoveAsideItem"/> enabled if the data must be moved.</returns>
    /// <exception cref="EtcdHostException"><c>DataDirectoryStale</c>, <c>DataDirectoryNotAdoptable</c>.</exception>
    public static IReadOnlyList<ItemChange> Decide(MemberTarget target, IReadOnlyList<ItemChange> changes, HostAnswer answer)
    {
        EtcdStaleData how = target.Settings.StaleData;

        // If the host has a manifest, assume that the data belongs to its member. Later health and drift checks report a mismatch.
        DataDirectoryState state = answer.Of(DataDirectoryState.Query(target.Topology, target.Member));
        if (!state.HasMember || answer.State.Paths[MemberItems.ManifestPath].Kind != PathKind.Absent)
        {
            return changes;
        }

        DataOwnership found = DataOwnership.Of(target.Topology, target.Member, state);
        bool isOwn = found.Owner == EtcdDataOwner.ThisMember;
        if (isOwn && MayAdopt())
        {
            return changes;
        }

        if (how == EtcdStaleData.MoveAside)
        {
            return [.. changes.Select(c => c.Item is MoveAsideItem ? c with { Change = EtcdChange.MovedAside, Reason = found.Text } : c)];
        }

        throw Refusal(target.HostName, target.Member, how, found);

        bool MayAdopt() => how == EtcdStaleData.Adopt || found.IsListed || EtcdIds.AreUnique(target.Topology);
    }

    /// <summary>Returns <c>DataDirectoryStale</c> or <c>DataDirectoryNotAdoptable</c>.</summary>
    public static EtcdHostException Refusal(string hostName, EtcdMember member, EtcdStaleData how, DataOwnership found)
    {
        EtcdError error = how == EtcdStaleData.Adopt ? EtcdError.DataDirectoryNotAdoptable : EtcdError.DataDirectoryStale;
        return new(error, hostName, found.Text) { Subject = member };
    }

    /// <summary>Does nothing unless <paramref name="changes"/> has an enabled <see cref="MoveAsideItem"/>.</summary>
    /// <exception cref="EtcdHostException"><c>DataDirectoryInUse</c>: an etcd process is using the data; nothing was moved.</exception>
    public static async Task MoveAsync(
        HostSession session, IReadOnlyList<ItemChange> changes, ChangeTools tools, CancellationToken cancellationToken)
    {
        if (changes.FirstOrDefault(c => c.Change == EtcdChange.MovedAside) is { Item: MoveAsideItem item } move)
        {
            string data = item.DataDirectory;
            string script = MoveAsideScript.Functions + "data_aside " + PosixShell.Join(data, item.LogDirectory) + "\n";
            await tools.ApplyAsync([move], MoveAsync, cancellationToken);

            async Task MoveAsync()
            {
                RemoteOutput output = await session.ChangeAsync("move the data aside", script, MoveTimeout, cancellationToken);
                if (output.ExitCode == MoveAsideScript.InUse)
                {
                    string process = MoveAsideScript.DataUser(output);
                    throw new EtcdHostException(EtcdError.DataDirectoryInUse, session.HostName, data, process) { Subject = data };
                }

                output.ThrowIfFailed();
            }
        }
    }
}
