using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Decides on data that lies where a member is to be started: etcd would go on with it, silently, whatever the manifest says. The IDs in
/// its write-ahead log tell whose it is; where the cluster has an initial-cluster-token of its own they prove it.
/// </summary>
internal static class StaleData
{
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(60);

    /// <summary>What is done about it. Pure.</summary>
    /// <param name="changes">What starting the member changes; among it a <see cref="MoveAsideStep"/>.</param>
    /// <param name="answer">Holds the manifest's state and that of <see cref="DataDirectoryState.Query"/>.</param>
    /// <returns>The changes; with the move, if it is needed.</returns>
    /// <exception cref="EtcdHostException"><c>DataDirectoryStale</c>, <c>DataDirectoryForeign</c>: nothing was touched.</exception>
    public static IReadOnlyList<StepChange> Decide(MemberTarget target, IReadOnlyList<StepChange> changes, HostAnswer answer)
    {
        EtcdStaleData how = target.Settings.StaleData;

        // Where a manifest is, the data is its member's; health and drift tell of that.
        DataDirectoryState state = answer.Of(DataDirectoryState.Query(target.Topology, target.Member));
        if (!state.HasMember || answer.State.Paths[MemberSteps.ManifestPath].Kind != PathKind.Absent)
        {
            return changes;
        }

        DataOwnership found = DataOwnership.Of(target.Topology, target.Member, state);
        bool isOwn = found.Owner == EtcdDataOwner.ThisMember;
        return isOwn && (how == EtcdStaleData.Adopt || found.IsListed || EtcdIds.AreUnique(target.Topology)) ? changes
            : how == EtcdStaleData.MoveAside
                ? [.. changes.Select(c => c.Step is MoveAsideStep ? c with { Change = EtcdChange.MovedAside, Reason = found.Text } : c)]
            : throw new EtcdHostException(
                how == EtcdStaleData.Adopt ? EtcdError.DataDirectoryForeign : EtcdError.DataDirectoryStale, target.HostName, found.Text)
            {
                Subject = target.Member,
            };
    }

    /// <summary>Moves the data, if that was decided.</summary>
    /// <exception cref="EtcdHostException"><c>DataDirectoryInUse</c>: an etcd runs with it; nothing was moved.</exception>
    public static async Task MoveAsync(
        HostSession session, IReadOnlyList<StepChange> changes, StepTools tools, CancellationToken cancellationToken)
    {
        if (changes.FirstOrDefault(c => c.Change == EtcdChange.MovedAside) is { Step: MoveAsideStep step } move)
        {
            string data = step.DataDirectory;
            string script = AsideScript.Functions + "data_aside " + PosixShell.Join(data, step.LogDirectory) + "\n";
            await tools.ApplyAsync([move], MoveAsync, cancellationToken);

            async Task MoveAsync()
            {
                RemoteOutput answer = await session.ChangeAsync("move the data aside", script, MoveTimeout, cancellationToken);
                _ = answer.ExitCode == AsideScript.InUse
                    ? throw new EtcdHostException(EtcdError.DataDirectoryInUse, session.HostName, data) { Subject = data }
                    : answer.ThrowIfFailed();
            }
        }
    }
}
