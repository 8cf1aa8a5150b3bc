using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa.Tests.Compatibility;

/// <summary>Compares a surface with the approved file. See "The public surface" in CONTRIBUTING.md.</summary>
/// <param name="Refusal">Why the surface cannot be approved; null if it can.</param>
/// <param name="Changes">The lines that an approval adds to the file.</param>
/// <param name="Text">The file after an approval.</param>
internal sealed partial record SurfaceReview(string? Refusal, IReadOnlyList<string> Changes, string Text)
{
    public const string FilePath = "tests/EtcdHa.Tests/Approved/PublicSurface.txt";

    private const string Removed = "removed in ";

    public static SurfaceReview Of(string approvedText, Surface surface, string changelog)
    {
        approvedText = approvedText.ReplaceLineEndings("\n");
        string[] approved = [.. approvedText.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#')];
        if (approvedText != Format(approved))
        {
            return new(
                $"{FilePath} was edited or merged by hand, which can hide a breaking change. Restore the file with git checkout. "
                + "After a merge, take the file of either side. Then run build.ps1 -Task Approve -Part surface.",
                [],
                approvedText);
        }

        // A removed line stays in the file until the next version, so that its upgrade step cannot be deleted unnoticed.
        MatchCollection versions = VersionSection().Matches(changelog.ReplaceLineEndings("\n"));
        string mark = $"{Removed}{versions[0].Groups["version"]}: ";
        string[] promised =
        [
            .. approved.Select(line => line.Replace(mark, "", StringComparison.Ordinal))
                .Where(line => !line.StartsWith(Removed, StringComparison.Ordinal)),
        ];
        string[] kept = [.. promised.Where(surface.Keeps).Union(surface.Lines)];
        string[] lost = [.. promised.Except(kept)];

        HashSet<string> steps = StepSubjects(versions[0].Value);
        IGrouping<string, string>[] unexplained = [.. ByStepSubject(lost, kept).Where(group => !steps.Contains(group.Key))];
        if (unexplained.Length > 0)
        {
            return new(Explain(unexplained, versions), [], approvedText);
        }

        string[] next = [.. kept, .. lost.Select(line => mark + line)];
        return new(null, [.. next.Except(approved).Order(StringComparer.Ordinal)], Format(next));
    }

    public static string Format(IEnumerable<string> lines)
    {
        string body = string.Concat(lines.Order(StringComparer.Ordinal).Select(line => line + "\n"));
        string checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(body)));
        return $"# What scripts can rely on. Do not edit. See \"The public surface\" in CONTRIBUTING.md.\n# SHA-256: {checksum}\n{body}";
    }

    // The rest of a step names replacements and examples, which must not excuse their own removal.
    private static HashSet<string> StepSubjects(string versionSection) =>
    [
        .. StepStart().Matches(UpgradeSection().Match(versionSection).Value)
            .SelectMany(start => Code().Matches(start.Value))
            .Select(code => code.Groups[1].Value),
    ];

    private static IEnumerable<IGrouping<string, string>> ByStepSubject(string[] lost, string[] kept)
    {
        HashSet<string> changed = [.. lost.Select(NameIn)];
        string[] gone = [.. changed.Except(kept.Select(NameIn)).OrderBy(name => name.Length)];
        return lost.GroupBy(line =>
        {
            // A call that fails because of one parameter or field needs only the step for that parameter or field.
            string owner = NameIn(line);
            IEnumerable<string> used = (Surface.Arguments(line) ?? [])
                .Select(argument => argument[0] == '-' ? $"{owner} {argument}" : $"{owner}.{argument}");
            string name = used.FirstOrDefault(changed.Contains) ?? owner;

            // One step covers everything that has disappeared with its cmdlet, type or parent field.
            return gone.FirstOrDefault(parent => Regex.IsMatch(name, $@"^{Regex.Escape(parent)}[ .\[]")) ?? name;
        });
    }

    private static string NameIn(string line) => line.Split(':')[0].Split(' ', 2)[1];

    private static string Explain(IGrouping<string, string>[] unexplained, MatchCollection versions) => $"""
        These lines of {FilePath} no longer hold, so scripts can break:

        {string.Join('\n', unexplained.SelectMany(group => group).Select(line => "    " + line))}

        Undo the change, or add these steps to CHANGELOG.md, under "## {versions[0].Groups["version"]}":

        ### Upgrade from {versions[1].Groups["version"]}

        {string.Join('\n', unexplained.Select(group => $"- **`{group.Key}` <has changed how>.** <What to write in scripts instead.>"))}

        The name must be in backticks, in the bold start of a list item or in the first column of a table.
        If {versions[0].Groups["version"]} is already released, start a new version. Then run build.ps1 -Task Approve -Part surface.
        """;

    [GeneratedRegex(@"^## (?<version>\S+).*?(?=^## |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex VersionSection();

    [GeneratedRegex(@"^### Upgrade from .*?(?=^### |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex UpgradeSection();

    [GeneratedRegex(@"^ *(- \*\*[^*]+\*\*|\|[^|\n]+\|)", RegexOptions.Multiline)]
    private static partial Regex StepStart();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}
