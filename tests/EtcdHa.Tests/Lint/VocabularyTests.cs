using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>The sources and Errors.resx use the standard terms of etcd, Kubernetes and PowerShell.</summary>
public sealed partial class VocabularyTests
{
    // List only wording that has no ordinary use here. "The page" can be a database page or an HTML page, and a run can have ended, so
    // these two phrases count only in context.
    private static readonly (Regex Pattern, string Standard)[] Terms =
    [
        Term("anew", "again, or reissue"),
        Term("mend(s|ed|ing)?", "fix, or repair"),
        Term("governors?", "quorum guard"),
        Term("disturbances?", "disruption"),
        Term("untold", "unknown"),
        Term("unproven", "unverified"),
        Term("unsealed", "without a checksum"),
        Term("spare failures?", "fault tolerance"),
        Term(@"(certificates?|CAs?|leaf)( \{\w+\})?( that| which)? ha(s|ve) ended", "has expired"),
        Term("the page(?= (says|tells|prescribes|recommends)\\b)|the page's (steps?|procedure|commands?|drop-in)", "the kubeadm guide"),
        Term("(rotation|TrustBoth|Reissue|RemoveOldCa) pass(?!es)|pass(es)? of (a|the) (CA )?rotation", "phase"),
    ];

    // Whole files are searched, so the test also covers shell scripts and code between string literals.
    [Fact]
    public void Sources_use_the_standard_terms()
    {
        string src = Path.Combine(BuiltModule.Root, "src");
        string[] files =
        [
            .. Directory.EnumerateFiles(src, "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(src, path).Replace('\\', '/'))
                .Where(file => SourceFile().IsMatch(file) && file.Split('/') is not [_, "bin" or "obj", ..])
                .Order(StringComparer.Ordinal),
        ];
        string[] findings =
        [
            .. files.SelectMany(file => Findings(File.ReadAllText(Path.Combine(src, file))).Select(finding => $"src/{file}:{finding}")),
        ];

        Assert.Contains("EtcdHa.Model/Errors/Errors.resx", files);
        Assert.True(findings.Length == 0, string.Join('\n', findings));
    }

    [Theory]
    [InlineData("// Makes the file anew.", "1: replace \"anew\" with: again, or reissue")]
    [InlineData("\nWarn(\"Mended.\");", "2: replace \"Mended\" with: fix, or repair")]
    [InlineData("/// The CA has\n    /// ended.", "1: replace \"CA has ended\" with: has expired")]
    [InlineData("// As the page says.", "1: replace \"the page\" with: the kubeadm guide")]
    public void A_finding_names_the_line_and_the_standard_term(string text, string expected) => Assert.Equal([expected], Findings(text));

    [Theory]
    [InlineData("// The run has ended.")]
    [InlineData("// Updates the page's checksum.")]
    [InlineData("// The recommended amendment.")]
    [InlineData("// The rotation passes the cluster guard.")]
    public void Ordinary_English_is_accepted(string text) => Assert.Empty(Findings(text));

    private static IEnumerable<string> Findings(string text) =>
        from term in Terms
        from match in term.Pattern.Matches(text)
        let line = text.AsSpan(0, match.Index).Count('\n') + 1
        select $"{line}: replace \"{Gap().Replace(match.Value, " ")}\" with: {term.Standard}";

    // A phrase may continue on the next line of a comment.
    private static (Regex Pattern, string Standard) Term(string words, string standard)
    {
        string pattern = words.Replace(" ", Gap().ToString(), StringComparison.Ordinal);
        return (new($@"\b({pattern})\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant), standard);
    }

    [GeneratedRegex(@"\s+(?:(?:///?|#)\s+)?")]
    private static partial Regex Gap();

    [GeneratedRegex(@"(\.(cs|sh|xml|xslt|csproj|targets|css|schema\.json)|/Errors\.resx)$")]
    private static partial Regex SourceFile();
}
