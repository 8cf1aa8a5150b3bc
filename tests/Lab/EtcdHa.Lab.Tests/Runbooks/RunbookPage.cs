using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>A lab step, or a code block with its directive and its recorded output.</summary>
/// <param name="Directive">The text of the <c>lab:</c> comment; empty if the block has none.</param>
/// <param name="Language">The language of the code block; empty for a lab step.</param>
/// <param name="Code">The content of the code block.</param>
/// <param name="Output">The content of the text block that follows the code block; null if there is none.</param>
/// <param name="Section">The nearest heading of level 2 above the item; empty if there is none.</param>
internal sealed record RunbookItem(string Directive, string Language, string Code, string? Output, string Section)
{
    public bool IsStep => Language.Length == 0;

    /// <summary>The argument of a directive such as <c>trim 12</c>; null if the block has a different directive.</summary>
    public string? Argument(string keyword)
        => Directive.StartsWith(keyword + " ", StringComparison.Ordinal) ? Directive[(keyword.Length + 1)..] : null;
}

/// <summary>A Markdown file in docs/runbooks. This folder's README.md describes the format.</summary>
internal sealed partial class RunbookPage(string name)
{
    public static string Folder { get; } = Path.Combine(BuiltModule.Root, "docs", "runbooks");

    public string Text => File.ReadAllText(Path.Combine(Folder, name));

    public IReadOnlyList<RunbookItem> Items()
    {
        string text = Text;
        MatchCollection headings = Heading().Matches(text);
        return
        [
            .. Item().Matches(text).Select(match => new RunbookItem(
                match.Groups["directive"].Value, match.Groups["language"].Value, match.Groups["code"].Value,
                match.Groups["output"].Success ? match.Groups["output"].Value : null,
                headings.LastOrDefault(heading => heading.Index < match.Index)?.Value ?? "")),
        ];
    }

    /// <summary>Returns the block with the directive <c>file</c> and this name.</summary>
    public string FileText(string file) => Items().Single(item => item.Argument("file") == file).Code;

    /// <summary>Replaces the text blocks that follow the specified code blocks.</summary>
    /// <param name="outputs">The new output for each index of <see cref="Items"/>.</param>
    public void Record(IReadOnlyDictionary<int, string> outputs)
    {
        int index = 0;
        File.WriteAllText(Path.Combine(Folder, name), Item().Replace(Text, match =>
            outputs.TryGetValue(index++, out string? output) && match.Groups["output"] is { Success: true } old
                ? match.Value[..(old.Index - match.Index)] + output + "```\n"
                : match.Value));
    }

    [GeneratedRegex("(?<=^## ).+", RegexOptions.Multiline)]
    private static partial Regex Heading();

    // A comment directly above a code block is its directive. Any other lab comment is a step.
    [GeneratedRegex(
        """
        ^(<!--\ lab:\ (?<directive>[^\n]+)\ -->\n)?```(?<language>\w+)\n(?<code>.*?)^```\n(\n```text\n(?<output>.*?)^```\n)?
        |^<!--\ lab:\ (?<directive>[^\n]+)\ -->\n
        """,
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Item();
}
