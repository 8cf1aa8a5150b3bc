using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Engine;
using static EtcdHa.EtcdError;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Finds all parameters that a refused restore still needs, so that the operator does not meet one refusal after another. It previews the
/// restore again with each confirmation assumed, and so repeats none of the rules.
/// </summary>
internal static class MissingConfirmations
{
    /// <summary>Returns the errors of a command that has changed nothing; empty for any other failure.</summary>
    public static EtcdHaException[] RefusalsIn(Exception error) => error switch
    {
        ProcedureFailedException { Operation.Outcome: EtcdRunOutcome.Refused } failed
            => [.. failed.Failures.Select(failure => failure.Error).OfType<EtcdHaException>()],
        EtcdHaException refusal => [refusal],
        _ => [],
    };

    /// <summary>Adds the list to the recommended action of the first refusal.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreSourceForeign</c>, which must never look like one more formality.</exception>
    public static Task AddToAsync(
        EtcdHaException[] refusals, ClusterContext context, RestoreRequest request, CancellationToken cancellationToken)
        => AddToAsync(refusals, request, assumed => PreviewAsync(context, assumed, cancellationToken));

    /// <param name="preview">Returns the refusals of a request.</param>
    public static async Task AddToAsync(
        EtcdHaException[] refusals, RestoreRequest request, Func<RestoreRequest, Task<EtcdHaException[]>> preview)
    {
        List<Confirmation> missing = [];
        EtcdHaException[] left = refusals;
        while (left.Select(error => (Error: error, Found: For(error, request))).FirstOrDefault(one => one.Found is not null)
            is ({ } refusal, { } confirmation))
        {
            request = confirmation.Assumed;
            left = await preview(request);
            if (Array.Find(left, error => error.Id == RestoreSourceForeign) is { } foreign)
            {
                throw foreign;
            }

            // The parameter does not override this case of the error.
            if (Array.Exists(left, error => error.Message == refusal.Message))
            {
                break;
            }

            missing.Add(confirmation);
        }

        if (missing.Count > 0)
        {
            refusals[0].Advice += Text(missing, left);
        }
    }

    private static string Text(List<Confirmation> missing, EtcdHaException[] left)
    {
        // A later -LostMember includes the earlier ones.
        IEnumerable<string> lines = missing.GroupBy(one => one.Parameter, (_, same) => same.Last())
            .Select(one => $"\n  - {one.Question} If so, add {$"-{one.Parameter} {one.Value}".TrimEnd()}. You lose {one.Loss}.");
        return $"\nThe restore needs these confirmations:{string.Concat(lines)}"
            + (left is [var other, ..] ? $"\nEven with them, it would be refused: {other.Message}" : "");
    }

    private static Confirmation? For(EtcdHaException error, RestoreRequest request) => error.Id switch
    {
        RestoreMemberListGuessed when !request.ConfirmsMemberList => new(
            request with { ConfirmsMemberList = true }, "ConfirmMemberList", "Does the topology list all members of the cluster?",
            "the data of any other member"),
        SnapshotRejected when error.Subject is EtcdSnapshot { Integrity: EtcdSnapshotIntegrity.NoChecksum } => new(
            request with { SkipsHashCheck = true }, "SkipHashCheck", "Is the file a complete copy of a member's database?",
            "the check that it is unchanged"),
        RestoreSourceUnidentified when error.ToConfirm is [var id] => new(
            request with { SourceCluster = id }, "SourceCluster", "Is the data from this cluster?",
            "the check that it is not another cluster's", CommandText.Argument(id)),
        RevisionBumpUnsupported when !request.MayKeepRevision => new(
            request with { MayKeepRevision = true }, "AllowOldRevision", "Will you restart all clients afterwards?",
            "the guarantee that the revision never decreases"),

        // A drill has none of the following parameters.
        _ when request.IsCopy => null,
        RestoreHostUnreachable or RestorePeerSilent when error.ToConfirm.Except(request.LostMembers).Any()
            && !error.ToConfirm.Contains(request.Survivor) => Lost(request, [.. request.LostMembers.Union(error.ToConfirm)]),
        RestoreWithoutQuorum when request is { OnlyMember: null, RollsBack: false, Targets: [var last] } => new(
            request with { OnlyMember = last.Name }, "SingleMember", $"May {last} go on as the only member?",
            "all fault tolerance until you add members"),
        ClusterHasQuorum or QuorumRecoverable when request is { RollsBack: false, OnlyMember: null, ChangesHosts: false } => new(
            request with { RollsBack = true }, "Rollback", "Do you want to replace data that a majority of the members still have?",
            "every write that the source lacks"),
        RestoreEncryptionKeyMissing when !request.MayLackEncryptionKeys => new(
            request with { MayLackEncryptionKeys = true }, "AllowMissingEncryptionKey", "Is the old encryption key lost?",
            "the objects that are encrypted with it"),
        OperationUnfinished when !request.MayFinishUpgrade => new(
            request with { MayFinishUpgrade = true }, "FinishUpgrade", "May the restore finish the upgrade?",
            "the option to roll the upgrade back"),
        _ => null,
    };

    private static Confirmation Lost(RestoreRequest request, string[] lost) => new(
        request with { LostMembers = lost, Targets = [.. request.Targets.Where(member => !lost.Contains(member.Name))] }, "LostMember",
        $"Are these hosts gone permanently: {string.Join(", ", lost)}?", "the writes that only they have",
        string.Join(", ", lost.Select(CommandText.Argument)));

    private static async Task<EtcdHaException[]> PreviewAsync(
        ClusterContext context, RestoreRequest request, CancellationToken cancellationToken)
    {
        context = context with { Events = RunEvents.Silent, Settings = context.Settings with { IsDryRun = true } };
        var guard = new ClusterGuard(
            context.Topology, context.StagingPath, request, context.Hosts, context.Etcd, context.Settings.ThrottleLimit, context.Clock);
        try
        {
            await guard.CheckAsync(cancellationToken);
            await Runner.RunAsync(
                context.With(guard.Topology), run => new RestoreProcedure(run, request), _ => Task.FromResult(false), cancellationToken);
            return [];
        }
        catch (Exception e) when (e is EtcdHaException or ProcedureFailedException)
        {
            return RefusalsIn(e);
        }
    }

    /// <param name="Assumed">The request with the parameter.</param>
    /// <param name="Loss">The words after "You lose".</param>
    private sealed record Confirmation(RestoreRequest Assumed, string Parameter, string Question, string Loss, string Value = "");
}
