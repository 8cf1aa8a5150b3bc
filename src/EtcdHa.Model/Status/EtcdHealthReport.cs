namespace EtcdHa;

/// <summary>
/// The output and exit code that etcdctl would produce for the queried endpoints. <see cref="ToString"/> returns the full text.
/// </summary>
public sealed record EtcdHealthReport : ICompactJson
{
    /// <summary>The etcdctl API version (v2 or v3) whose health check output this report imitates.</summary>
    public required EtcdHealthStyle Style { get; init; }

    /// <summary>
    /// The etcdctl output format that this report imitates. For the etcdctl v2 API, the format is always
    /// <see cref="EtcdHealthOutput.Simple"/>.
    /// </summary>
    public required EtcdHealthOutput Output { get; init; }

    /// <summary>All lines that etcdctl would print, to standard output and standard error, in order.</summary>
    public required IReadOnlyList<string> Lines { get; init => field = IndexedList.Of(value); }

    /// <summary>The lines etcdctl writes to standard output.</summary>
    public required IReadOnlyList<string> OutputLines { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The lines that etcdctl's health check would write to standard error. With the etcdctl v3 API, the lines name the unhealthy
    /// endpoints, and the last line is an error message for the whole check. With the v2 API, the list is empty.
    /// </summary>
    public required IReadOnlyList<string> ErrorLines { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The exit code that etcdctl would return. It is 0 if the health check passed. After a failed check, it is 1 with the etcdctl v3 API
    /// and 5 with the v2 API.
    /// </summary>
    public required int ExitCode { get; init; }

    /// <summary>Returns all lines of the health report as one string, separated by line feeds.</summary>
    public override string ToString() => string.Join('\n', Lines);
}
