using System.Globalization;

namespace EtcdHa.Core.Engine;

/// <summary>Reports that a phase has ended.</summary>
/// <param name="Number">The phase's position in the preview, starting at 1; null if the preview did not list it.</param>
/// <param name="Count">The number of phases in the preview.</param>
internal sealed record PhaseProgress(EtcdPhase Phase, int? Number, int Count)
{
    /// <summary>Returns a progress line such as <c>[5/9] swap-data: Completed (4.2 s)</c>.</summary>
    public override string ToString()
    {
        string position = Number is null ? "" : string.Create(CultureInfo.InvariantCulture, $"[{Number}/{Count}] ");
        string result = Phase.WasIdle ? $"{Phase.Id}: Unchanged" : $"{Phase}";
        return string.Create(CultureInfo.InvariantCulture, $"{position}{result} ({Phase.Duration.TotalSeconds:0.0} s)");
    }
}

/// <summary>Formats the messages of a running or failed procedure. Lines end with LF.</summary>
internal static class ProcedureText
{
    public const string NothingChanged = "Nothing was changed.";

    /// <summary>Returns a progress line such as <c>2027-01-09 19:40:12Z infra1: update-members: Completed (11.2 s)</c>.</summary>
    public static string Turn(DateTimeOffset endedAt, string host, string phase, EtcdPhaseOutcome outcome, TimeSpan took)
        => string.Create(CultureInfo.InvariantCulture, $"{endedAt:u} {host}: {phase}: {outcome} ({took.TotalSeconds:0.0} s)");

    /// <summary>Lists every error, what was changed, the state of the cluster, and how to continue.</summary>
    public static string Failure(EtcdOperation operation)
        => string.Join('\n', SameCause.Merge(operation.Errors, error => error.Member, WithoutOutcome).Append(operation.Outcome switch
        {
            EtcdRunOutcome.Refused => NothingChanged,
            EtcdRunOutcome.Failed => $"{Progress(operation.Phases)} {State(operation.Quorum)} "
                + "Fix the cause, then run the same command again to resume.",
            _ => "All other changes were made.",
        }));

    // Many errors end by saying that nothing was changed, but the same check can also fail after the first change. The last line of the
    // failure message states the outcome instead.
    private static string WithoutOutcome(EtcdOperationError error)
        => error.Message.Replace(" " + NothingChanged, "", StringComparison.Ordinal)
            .Replace("\n" + NothingChanged, "", StringComparison.Ordinal);

    private static string Progress(IReadOnlyList<EtcdPhase> phases)
    {
        string completed = Ids(EtcdPhaseOutcome.Completed);
        bool isPastReturn = phases.Any(phase => phase is { IsPointOfNoReturn: true, Outcome: not EtcdPhaseOutcome.NotStarted });
        return $"Completed phases: {completed}. Failed phase: {Ids(EtcdPhaseOutcome.Failed)}."
            + (isPastReturn ? " The operation has passed its point of no return and cannot be rolled back." : "");

        string Ids(EtcdPhaseOutcome outcome)
            => string.Join(", ", phases.Where(p => p.Outcome == outcome && !p.WasIdle).Select(p => p.Id).DefaultIfEmpty("none"));
    }

    private static string State(EtcdQuorum? cluster) => cluster?.HasQuorum switch
    {
        true => $"The cluster has quorum: {cluster.Healthy} of {cluster.Voters} voting members are healthy.",
        false => "The cluster has no quorum.",
        null => "The state of the cluster could not be determined; run Get-EtcdMember.",
    };
}
