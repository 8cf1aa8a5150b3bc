using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>A read-only query to a host. Any number of queries run in one round trip, and a shared dependency runs only once.</summary>
/// <param name="Script">A script that prints lines for a <see cref="RemoteAnswer"/>. It may depend only on
/// <see cref="StatScript.Identity"/>.</param>
internal record HostQuery(string Script)
{
    /// <summary>The separator line that precedes the output of each script.</summary>
    public const string Part = "part|";

    /// <summary>The paths and units to inspect. The results are in <see cref="HostAnswer.State"/>.</summary>
    public IReadOnlyList<HostStep> Steps { get; init; } = [];

    /// <summary>The other queries whose results are needed to parse this query's result.</summary>
    public IReadOnlyList<HostQuery> Needs { get; init; } = [];

    public IEnumerable<HostQuery> WithNeeds => Needs.SelectMany(need => need.WithNeeds).Append(this);

    /// <summary>Joins several scripts into one, each in its own subshell.</summary>
    /// <param name="mayFail">Whether the other scripts continue if one fails. The failed script's output is then incomplete.</param>
    public static string Join(IEnumerable<string> scripts, bool mayFail)
        => string.Concat(scripts.Where(s => s.Length > 0).Distinct()
            .Select(s => $"echo '{Part}'\n(\n{s.TrimEnd('\n')}\n){(mayFail ? " || :" : "")}\n"));
}

/// <summary>A query with a typed result.</summary>
internal sealed record HostQuery<T>(string Script, Func<HostAnswer, T> Read) : HostQuery(Script);

/// <summary>A host's response to one round trip of queries.</summary>
internal sealed record HostAnswer(HostState State, string Text) : RemoteAnswer(State.Host, Text)
{
    /// <summary>The output of each script, keyed by the script's text.</summary>
    public IReadOnlyDictionary<string, string> Parts { get; init; } = new Dictionary<string, string>();

    /// <summary>Merges an earlier response into this one: its paths, its units, and its output for the given scripts.</summary>
    public HostAnswer With(HostAnswer known, IEnumerable<string> scripts) => this with
    {
        State = State with
        {
            Paths = State.Paths.UnionBy(known.State.Paths, p => p.Key).ToDictionary(),
            Units = State.Units.UnionBy(known.State.Units, u => u.Key).ToDictionary(),
        },
        Text = Text + string.Concat(scripts.Select(known.Parts.GetValueOrDefault)),
    };

    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public T Of<T>(HostQuery<T> query) => query.Read(this);
}
