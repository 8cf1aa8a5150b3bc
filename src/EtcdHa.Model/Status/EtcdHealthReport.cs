namespace EtcdHa;

/// <summary>
/// The output and exit code that etcdctl would produce for the queried endpoints. <see cref="ToString"/> returns the full text.
/// </summary>
public sealed record EtcdHealthReport : ICompactJson
{
    /// <summary>The etcdctl API version (v2 or v3) whose health check output this report imitates.</summary>
    public required EtcdHealthStyle Style { get; init; }

    /// <summary>The imitated output format; always <see cref="EtcdHealthOutput.Simple"/> for the v2 API.</summary>
    public required EtcdHealthOutput Output { get; init; }

    /// <summary>All lines that etcdctl would print, to standard output and standard error, in order.</summary>
    public required IReadOnlyList<string> Lines { get; init => field = IndexedList.Of(value); }

    /// <summary>The lines etcdctl writes to standard output.</summary>
    public required IReadOnlyList<string> OutputLines { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The lines etcdctl writes to standard error: the unhealthy endpoints and a final error with the v3 API, and none with v2.
    /// </summary>
    public required IReadOnlyList<string> ErrorLines { get; init => field = IndexedList.Of(value); }

    /// <summary>etcdctl's exit code: 0 if the check passed, and otherwise 1 with the v3 API or 5 with v2.</summary>
    public required int ExitCode { get; init; }

    /// <summary>Returns all lines of the health report as one string, separated by line feeds.</summary>
    public override string ToString() => string.Join('\n', Lines);
}
