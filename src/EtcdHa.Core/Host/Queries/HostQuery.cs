using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>A read-only query to a host. Several run in one round trip, and a query that several others need runs only once.</summary>
/// <param name="Script">A shell script whose output is parsed as a <see cref="RemoteAnswer"/>. The script may use the shell variables and
/// functions of <see cref="StatScript.Identity"/> and <see cref="StatScript.Functions"/>, but not those of any other script.</param>
internal record HostQuery(string Script)
{
    /// <summary>The line that precedes the output of each script in a batch.</summary>
    public const string Part = "part|";

    /// <summary>The paths and systemd units whose states are returned in <see cref="HostAnswer.State"/>.</summary>
    public IReadOnlyList<HostItem> Items { get; init; } = [];

    /// <summary>The files whose contents are returned in <see cref="HostAnswer.Files"/>. They are read before any script runs.</summary>
    public IReadOnlyList<FileRead> Files { get; init; } = [];

    /// <summary>The systemd units whose properties the script reads with the shell function <c>property</c>.</summary>
    public IReadOnlyList<string> Units { get; init; } = [];

    /// <summary>The queries whose results are needed to parse this query's result.</summary>
    public IReadOnlyList<HostQuery> Needs { get; init; } = [];

    public IEnumerable<HostQuery> WithNeeds => Needs.SelectMany(need => need.WithNeeds).Append(this);

    /// <summary>Runs each script in its own subshell.</summary>
    /// <param name="mayFail">Whether the other scripts still run after one fails. Its output is then incomplete.</param>
    public static string Join(IEnumerable<string> scripts, bool mayFail)
        => string.Concat(scripts.Where(s => s.Length > 0).Distinct()
            .Select(s => $"echo '{Part}'\n(\n{s.TrimEnd('\n')}\n){(mayFail ? " || :" : "")}\n"));
}

/// <summary>A query with the function that parses its output.</summary>
internal sealed record HostQuery<T>(string Script, Func<HostAnswer, T> Read) : HostQuery(Script)
{
    /// <summary>Returns a query that asks the host nothing, and yields the default value, unless the condition holds.</summary>
    public HostQuery<T?> If(bool applies) => applies ? new("", answer => answer.Of(this)) { Needs = [this] } : new("", _ => default);
}

/// <summary>A host's response to one batch of queries.</summary>
internal sealed record HostAnswer(HostState State, string Text) : RemoteAnswer(State.Host, Text)
{
    /// <summary>The output of each script, keyed by the script's text.</summary>
    public IReadOnlyDictionary<string, string> Parts { get; init; } = new Dictionary<string, string>();

    /// <summary>The content of each requested file: null if the file is missing, and empty if it cannot be read.</summary>
    public IReadOnlyDictionary<FileRead, string?> Files { get; init; } = new Dictionary<FileRead, string?>();

    /// <summary>
    /// Adds from an earlier answer the paths, files and units that this one lacks, and the output of <paramref name="scripts"/>.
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

    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public T Of<T>(HostQuery<T> query) => query.Read(this);
}
