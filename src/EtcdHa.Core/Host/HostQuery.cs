using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>A question to a host, which changes nothing. Any number are asked in one round trip, what several need only once.</summary>
/// <param name="Script">Prints lines for a <see cref="RemoteAnswer"/>; relies on <see cref="StatScript.Identity"/> only.</param>
internal record HostQuery(string Script)
{
    /// <summary>The line before what each script prints.</summary>
    public const string Part = "part|";

    /// <summary>Paths and units to look at: <see cref="HostAnswer.State"/>.</summary>
    public IReadOnlyList<HostStep> Steps { get; init; } = [];

    /// <summary>What must be asked, too, for the answer to be read.</summary>
    public IReadOnlyList<HostQuery> Needs { get; init; } = [];

    public IEnumerable<HostQuery> WithNeeds => Needs.SelectMany(need => need.WithNeeds).Append(this);

    /// <summary>One script of several, each in its subshell.</summary>
    /// <param name="mayFail">True: one that fails leaves lines out, and takes no other with it.</param>
    public static string Join(IEnumerable<string> scripts, bool mayFail)
        => string.Concat(scripts.Where(s => s.Length > 0).Distinct()
            .Select(s => $"echo '{Part}'\n(\n{s.TrimEnd('\n')}\n){(mayFail ? " || :" : "")}\n"));
}

/// <summary>A question whose answer has a type.</summary>
internal sealed record HostQuery<T>(string Script, Func<HostAnswer, T> Read) : HostQuery(Script);

/// <summary>What a host told in one look at it.</summary>
internal sealed record HostAnswer(HostState State, string Text) : RemoteAnswer(State.Host, Text)
{
    /// <summary>What each script printed, by its text.</summary>
    public IReadOnlyDictionary<string, string> Parts { get; init; } = new Dictionary<string, string>();

    /// <summary>This answer with the paths and units of an earlier one, and with what some scripts printed then.</summary>
    public HostAnswer With(HostAnswer known, IEnumerable<string> scripts) => this with
    {
        State = State with
        {
            Paths = State.Paths.UnionBy(known.State.Paths, p => p.Key).ToDictionary(),
            Units = State.Units.UnionBy(known.State.Units, u => u.Key).ToDictionary(),
        },
        Text = Text + string.Concat(scripts.Select(known.Parts.GetValueOrDefault)),
    };

    /// <exception cref="EtcdHostException"><c>HostAnswerUnreadable</c>.</exception>
    public T Of<T>(HostQuery<T> query) => query.Read(this);
}
