using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// A read-only query to a host. Several queries can run in one SSH round trip. If several queries depend on the same query, that query runs
/// only once.
/// </summary>
/// <param name="Script">A shell script whose output is parsed as a <see cref="RemoteAnswer"/>. The script may use the shell variables and
/// functions of <see cref="StatScript.Identity"/> and <see cref="StatScript.Functions"/>, but not those of any other script.</param>
internal record HostQuery(string Script)
{
    /// <summary>When several query scripts run on a host in one batch, this line is printed before the output of each script.</summary>
    public const string Part = "part|";

    /// <summary>
    /// The paths and systemd units that this query inspects on the host. Their states are returned in <see cref="HostAnswer.State"/>.
    /// </summary>
    public IReadOnlyList<HostStep> Steps { get; init; } = [];

    /// <summary>The files whose contents are returned in <see cref="HostAnswer.Files"/>. They are read before any script runs.</summary>
    public IReadOnlyList<FileRead> Files { get; init; } = [];

    /// <summary>The systemd units whose properties the script reads with the shell function <c>property</c>.</summary>
    public IReadOnlyList<string> Units { get; init; } = [];

    /// <summary>The queries that this query depends on. Their results are needed to parse the result of this query.</summary>
    public IReadOnlyList<HostQuery> Needs { get; init; } = [];

    public IEnumerable<HostQuery> WithNeeds => Needs.SelectMany(need => need.WithNeeds).Append(this);

    /// <summary>Joins several shell scripts into one script, which runs each of them in a separate subshell.</summary>
    /// <param name="mayFail">Whether the remaining scripts still run after one script fails. The output of the failed script is then
    /// incomplete.</param>
    public static string Join(IEnumerable<string> scripts, bool mayFail)
        => string.Concat(scripts.Where(s => s.Length > 0).Distinct()
            .Select(s => $"echo '{Part}'\n(\n{s.TrimEnd('\n')}\n){(mayFail ? " || :" : "")}\n"));
}

/// <summary>A read-only script to run on a host, with the function that parses the script's output into a value.</summary>
internal sealed record HostQuery<T>(string Script, Func<HostAnswer, T> Read) : HostQuery(Script);

/// <summary>A host's response to a batch of read-only queries that were sent in one SSH round trip.</summary>
internal sealed record HostAnswer(HostState State, string Text) : RemoteAnswer(State.Host, Text)
{
    /// <summary>The output of each query script that ran on the host, keyed by the script's text.</summary>
    public IReadOnlyDictionary<string, string> Parts { get; init; } = new Dictionary<string, string>();

    /// <summary>The content of each requested file: null if the file is missing, and empty if it cannot be read.</summary>
    public IReadOnlyDictionary<FileRead, string?> Files { get; init; } = new Dictionary<FileRead, string?>();

    /// <summary>
    /// Combines a host's response to a query with an earlier response from the same host (<paramref name="known"/>). The earlier response
    /// supplies any path, file or systemd unit that the new response lacks. It also supplies the output of the scripts that are
    /// listed in <paramref name="scripts"/>.
    /// </summary>
    public HostAnswer With(HostAnswer known, IEnumerable<string> scripts) => this with
    {
        State = State with
        {
            Paths = State.Paths.UnionBy(known.State.Paths, p => p.Key).ToDictionary(),
            Units = State.Units.UnionBy(known.State.Units, u => u.Key).ToDictionary(),
        },
        Files = Files.UnionBy(known.Files, f => f.Key).ToDictionary(),
        Text = Text + string.Concat(scripts.Select(known.Parts.GetValueOrDefault)),
    };

    /// <summary>Parses the result of one query from the host's response.</summary>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>: the response cannot be parsed.</exception>
    public T Of<T>(HostQuery<T> query) => query.Read(this);
}
