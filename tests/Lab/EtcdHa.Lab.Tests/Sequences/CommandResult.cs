using System.Text.RegularExpressions;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The lines of all streams of a command. An error is a line of the form <c>ERROR Refused HostLocked message</c>.</summary>
internal sealed partial record CommandResult(IReadOnlyList<string> Lines, bool IsKilled)
{
    public const string ErrorPrefix = "ERROR ";

    /// <summary>The result of a step that does not apply to the current state.</summary>
    public static CommandResult Skipped { get; } = new([], false);

    public IEnumerable<string> ErrorIds => Errors.SelectMany(words => words[2].Split(',')).Distinct();

    public bool IsSuccess => !IsKilled && !Errors.Any() && Lines.Count > 0;

    /// <summary>Whether the command reported that it changed nothing because of an error.</summary>
    public bool IsRefused => !IsKilled && Errors.Any() && Errors.All(words => words[1] == "Refused");

    /// <summary>The first command that the error recommends without a condition or a placeholder; null if there is none.</summary>
    public string? RecommendedCommand
    {
        get
        {
            if (IsKilled || !Errors.Any())
            {
                return null;
            }

            Match match = Recommendation().Match(Errors.First()[3]);
            return match.Success ? match.Groups["command"].Value : null;
        }
    }

    private IEnumerable<string[]> Errors
        => Lines.Where(line => line.StartsWith(ErrorPrefix, StringComparison.Ordinal)).Select(line => line.Split(' ', 4));

    public override string ToString()
    {
        if (IsKilled)
        {
            return $"killed in {Lines.Last(line => line.StartsWith('[')).Split(':')[0]}";
        }

        if (Errors.Any())
        {
            return $"{(IsRefused ? "refused" : "failed")} {string.Join(',', ErrorIds)}";
        }

        return IsSuccess ? "ok" : "skipped";
    }

    [GeneratedRegex(
        @":\n {6}(?<command>Import-EtcdCluster '[^\n]*-Refresh[^\n]*)|\n  - (?!If )[^\n]*\n {6}(?!sudo )(?<command>[^<\n]+)(\n|$)",
        RegexOptions.None,
        1000)]
    private static partial Regex Recommendation();
}
