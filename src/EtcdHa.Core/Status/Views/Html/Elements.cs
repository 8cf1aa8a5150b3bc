using static EtcdHa.Core.Status.Views.Html.Markup;

namespace EtcdHa.Core.Status.Views.Html;

internal static class Elements
{
    public static Markup Unknown { get; } = new("<span class=\"unknown\">–</span>");

    public static Markup Section(string id, string heading, params Markup[] content)
        => Of($"<section id=\"{id}\">\n<h2>{heading}</h2>\n{Join(content)}</section>\n");

    public static Markup Note(string text) => Of($"<p class=\"note\">{text}</p>\n");

    /// <summary>The header row is repeated on every printed page.</summary>
    public static Markup Table(string kind, IEnumerable<string> heads, params Markup[] bodies) => Of(
        $"<table class=\"{kind}\">\n<thead>{HeadRow(heads)}</thead>\n{Join(bodies)}</table>\n");

    /// <summary>
    /// The title row and the header row are repeated on every printed page. A colgroup sets the column widths, because the first row has
    /// only one cell.
    /// </summary>
    public static Markup NamedTable(string kind, string name, IReadOnlyCollection<string> heads, Markup body) => Of($"""
        <table class="{kind}">
        <colgroup>{Join(heads.Select(_ => new Markup("<col/>")))}</colgroup>
        <thead>
        <tr class="group"><th scope="colgroup" colspan="{heads.Count}">{name}</th></tr>
        {HeadRow(heads)}
        </thead>
        {body}</table>

        """);

    public static Markup Body(IEnumerable<Markup> rows) => Of($"<tbody>\n{Join(rows)}</tbody>\n");

    public static Markup Group(int columns, Markup heading, IEnumerable<Markup> rows) => Of(
        $"<tbody>\n<tr class=\"group\"><th scope=\"rowgroup\" colspan=\"{columns}\">{heading}</th></tr>\n{Join(rows)}</tbody>\n");

    public static Markup Row(Markup name, params Markup[] cells) => Of(
        $"<tr><th scope=\"row\">{name}</th>{Join(cells.Select(c => Of($"<td>{c}</td>")))}</tr>\n");

    public static Markup Pairs(params (string Name, Markup Value)[] pairs) => Of(
        $"<table class=\"pairs\">\n<tbody>\n{Join(pairs.Select(p => Row(Text(p.Name), p.Value)))}</tbody>\n</table>\n");

    public static Markup Text(string? text) => string.IsNullOrEmpty(text) ? Unknown : Of($"{text}");

    /// <summary>Monospaced text for a path, an ID or a URL.</summary>
    public static Markup Code(string? text) => string.IsNullOrEmpty(text) ? Unknown : Of($"<code>{text}</code>");

    /// <summary>The line may break in the middle of the hash.</summary>
    public static Markup Hash(string? hash) => string.IsNullOrEmpty(hash) ? Unknown
        : Of($"<code class=\"hash\">{hash[..(hash.Length / 2)]}<wbr/>{hash[(hash.Length / 2)..]}</code>");

    public static Markup Lines(params Markup[] lines) => Join(new Markup("<br/>"), lines.Where(l => l.Html.Length > 0));

    public static Markup Small(string? text) => string.IsNullOrEmpty(text) ? Empty : Of($"<small>{text}</small>");

    /// <summary>A colored label that also has a symbol and a word, so that it is readable without color.</summary>
    public static Markup State(Tone tone, string word) => Of($"<span class=\"state {Class(tone)}\">{Sign(tone)} {word}</span>");

    public static string Class(Tone tone) => tone switch
    {
        Tone.Good => "good",
        Tone.Bad => "bad",
        Tone.Doubtful => "doubtful",
        _ => "plain",
    };

    public static string Sign(Tone tone) => tone switch
    {
        Tone.Good => "✓",
        Tone.Bad => "✗",
        Tone.Doubtful => "!",
        _ => "·",
    };

    private static Markup HeadRow(IEnumerable<string> heads)
        => Of($"<tr>{Join(heads.Select(h => Of($"<th scope=\"col\">{h}</th>")))}</tr>");
}
