using System.Text.RegularExpressions;

namespace EtcdHa.HelpBuilder;

/// <summary>A Markdown page of the documentation.</summary>
/// <param name="Path">The path from the root of the repository, with forward slashes.</param>
/// <param name="Markdown">The text, with line feeds.</param>
internal sealed partial record DocPage(string Path, string Markdown)
{
    /// <summary>
    /// The name of the about topic that is built from this page. It comes from a comment on the first line; null if there is none.
    /// </summary>
    public string? Topic => TopicComment().Match(Markdown) is { Success: true } comment ? comment.Groups[1].Value : null;

    public string Title => TitleLine().Match(Markdown).Groups[1].Value;

    /// <summary>Escapes plain text so that Markdown shows it unchanged.</summary>
    public static string Escape(string text) => SpecialCharacter().Replace(text, @"\$0");

    /// <summary>Converts a relative link on this page to a path from the root of the repository.</summary>
    public string Resolve(string link) => new Uri(new Uri("https://repository/" + Path), link).AbsolutePath[1..];

    [GeneratedRegex(@"\A<!-- topic: (about_\w+) -->")]
    private static partial Regex TopicComment();

    [GeneratedRegex("^# (.+)$", RegexOptions.Multiline)]
    private static partial Regex TitleLine();

    // An underscore inside a word, as in known_hosts, needs no escaping.
    [GeneratedRegex(@"[\\`*<\[\]|~$]|(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])")]
    private static partial Regex SpecialCharacter();
}
