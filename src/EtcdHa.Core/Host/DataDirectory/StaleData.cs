using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Decides what to do if a member is about to start and its data directory already contains data. Without this check, etcd would silently
/// use that data and ignore the manifest's --initial-cluster flags. To find out which member the data belongs to, this class reads the
/// member ID and cluster ID from the write-ahead log. The result is reliable only if the cluster has a unique initial-cluster-token.
/// </summary>
internal static class StaleData
{
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Decides what to do if a member is about to start and its host already has etcd data. The method keeps the data, plans to rename the
    /// data directory, or throws an exception. The method does not change the host.
    /// </summary>
    /// <param name="changes">The planned changes that install the member. One of them is a <see cref="MoveAsideStep"/>, which can rename
    /// the data directory.</param>
    /// <param name="answer">The results of inspecting the host's etcd manifest and data directory
    /// (<see cref="DataDirectoryState.Query"/>).</param>
    /// <returns>The planned changes, with the <see cref="MoveAsideStep"/> enabled if the data directory must be renamed.</returns>
    /// <exception cref="EtcdHostException"><c>DataDirectoryStale</c>, <c>DataDirectoryNotAdoptable</c>: the member must not start with the
    /// existing data.</exception>
    public static IReadOnlyList<StepChange> Decide(MemberTarget target, IReadOnlyList<StepChange> changes, HostAnswer answer)
    {
        EtcdStaleData how = target.Settings.StaleData;

        // If the host already has an etcd manifest, assume that the existing data belongs to the member in that manifest, and keep the
        // data. If this assumption is wrong, later health checks and drift checks report the mismatch.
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
                how == EtcdStaleData.Adopt ? EtcdError.DataDirectoryNotAdoptable : EtcdError.DataDirectoryStale,
                target.HostName, found.Text)
            {
                Subject = target.Member,
            };
    }

    /// <summary>
    /// Renames the member's existing data directory if the planned <paramref name="changes"/> include that rename
    /// (<see cref="MoveAsideStep"/>). Does nothing if no rename is planned.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>DataDirectoryInUse</c>: an etcd process is using the data; nothing was moved.</exception>
    public static async Task MoveAsync(
        HostSession session, IReadOnlyList<StepChange> changes, StepTools tools, CancellationToken cancellationToken)
    {
        if (changes.FirstOrDefault(c => c.Change == EtcdChange.MovedAside) is { Step: MoveAsideStep step } move)
        {
            string data = step.DataDirectory;
            string script = MoveAsideScript.Functions + "data_aside " + PosixShell.Join(data, step.LogDirectory) + "\n";
            await tools.ApplyAsync([move], MoveAsync, cancellationToken);

            async Task MoveAsync()
            {
                RemoteOutput answer = await session.ChangeAsync("move the data aside", script, MoveTimeout, cancellationToken);
                _ = answer.ExitCode == MoveAsideScript.InUse
                    ? throw new EtcdHostException(EtcdError.DataDirectoryInUse, session.HostName, data) { Subject = data }
                    : answer.ThrowIfFailed();
            }
        }
    }
}
