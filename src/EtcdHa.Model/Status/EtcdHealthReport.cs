namespace EtcdHa;

/// <summary>
/// The output and exit code that etcdctl would produce for the queried endpoints. <see cref="ToString"/> returns the full text.
/// </summary>
public sealed record EtcdHealthReport : ICompactJson
{
    /// <summary>The etcdctl API version whose output the report reproduces.</summary>
    public required EtcdHealthStyle Style { get; init; }

    /// <summary>The output format; always <see cref="EtcdHealthOutput.Simple"/> for V2.</summary>
    public required EtcdHealthOutput Output { get; init; }

    /// <summary>All lines that etcdctl would print, to standard output and standard error, in order.</summary>
    public required IReadOnlyList<string> Lines { get; init => field = IndexedList.Of(value); }

    /// <summary>The lines etcdctl writes to standard output.</summary>
    public required IReadOnlyList<string> OutputLines { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The lines that etcdctl writes to standard error: for V3, the unhealthy endpoints and the final line. Empty for V2.
    /// </summary>
    public required IReadOnlyList<string> ErrorLines { get; init => field = IndexedList.Of(value); }

    /// <summary>etcdctl's exit code: 0 when all is healthy; else 1 for V3, 5 for V2.</summary>
    public required int ExitCode { get; init; }

    /// <summary>Returns the lines, separated by LF.</summary>
    public override string ToString() => string.Join('\n', Lines);
}
