using System.Text.RegularExpressions;
using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>The sources and Errors.resx agree: ids, texts and their arguments.</summary>
public partial class ErrorTextTests
{
    private static readonly Dictionary<string, string> Texts = XDocument
        .Load(Path.Combine(BuiltModule.Root, "src/EtcdHa.Model/Errors/Errors.resx")).Root!.Elements("data")
        .ToDictionary(data => data.Attribute("name")!.Value, data => data.Element("value")!.Value);

    private static readonly (string File, string Text)[] Sources =
    [
        .. new[] { "EtcdHa", "EtcdHa.Model", "EtcdHa.Core" }
            .SelectMany(
                project => Directory.EnumerateFiles(Path.Combine(BuiltModule.Root, "src", project), "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Contains($"{Path.DirectorySeparatorChar}obj{Path.DirectorySeparatorChar}", StringComparison.Ordinal))
            .Select(file => (file, File.ReadAllText(file))),
    ];

    private static readonly HashSet<string> Used =
        [.. Sources.SelectMany(source => Use().Matches(source.Text)).Select(use => use.Groups[1].Value)];

    [Fact]
    public void Every_message_has_an_action_and_every_action_a_message() => Assert.All(Texts.Keys, key =>
        Assert.Contains(key.EndsWith(".Action", StringComparison.Ordinal) ? key[..^".Action".Length] : key + ".Action", Texts.Keys));

    // A host in FIPS mode has no Ed25519 host key, and accepts no such login key.
    [Fact]
    public void No_command_in_a_text_needs_an_Ed25519_key()
        => Assert.All(Texts.Values, text => Assert.DoesNotContain("ed25519", text, StringComparison.Ordinal));

    [Fact]
    public void The_remedy_for_requiretty_does_not_demand_passwordless_sudo()
        => Assert.DoesNotContain("password", Texts["SudoTerminalRequired.Action"], StringComparison.Ordinal);

    [Fact]
    public void No_text_is_unused() => Assert.All(
        Texts.Keys.Where(key => !key.Contains('.')),
        id => Assert.True(Used.Contains(id), $"'{id}' is never thrown"));

    [Fact]
    public void No_text_has_a_placeholder_without_an_argument() => Assert.All(ThrownErrors().Where(e => e.Arguments is not null), error =>
    {
        int desired = Math.Max(Wanted(Texts[error.Id]), Wanted(Texts[error.Id + ".Action"]));
        Assert.True(desired <= error.Arguments, $"{error.File}: '{error.Id}' wants {desired} arguments, gets {error.Arguments}");
    });

    [Fact]
    public void No_message_and_action_pair_skips_a_placeholder_number() => Assert.All(Texts.Keys.Where(key => !key.Contains('.')), id =>
    {
        HashSet<int> shown = [.. Placeholders(Texts[id]), .. Placeholders(Texts[id + ".Action"])];
        Assert.True(shown.SetEquals(Enumerable.Range(0, shown.Count)), $"'{id}' skips an argument");
    });

    [Fact]
    public void Every_text_ends_with_punctuation_a_placeholder_or_a_command()
        => Assert.All(Texts, text => Assert.Matches(@"([.:?]|\{[0-9]+\}|\n(PS>|\$!?) .+)$", text.Value));

    private static int Wanted(string text) => Placeholders(text).DefaultIfEmpty(-1).Max() + 1;

    private static IEnumerable<int> Placeholders(string text) =>
        Placeholder().Matches(text).Select(m => int.Parse(m.Groups[1].ValueSpan, provider: null));

    private static IReadOnlyList<Thrown> ThrownErrors() =>
    [
        .. from source in Sources
           from match in Throw().Matches(source.Text)
           select new Thrown(
               Path.GetFileName(source.File), match.Groups["id"].Value, CountArguments(source.Text, match.Index + match.Length)),
    ];

    // Arguments after the id, up to the parenthesis that closes the call. Null: an array or a spread is passed, its length unknown.
    private static int? CountArguments(string text, int start)
    {
        int depth = 0;
        int count = 0;
        bool quoted = false;
        for (int i = start; i < text.Length; i++)
        {
            char c = text[i];
            if (c == '"')
            {
                quoted = !quoted;
            }
            else if (!quoted && c is '(' or '[' or '{')
            {
                depth++;
            }
            else if (!quoted && c is ')' or ']' or '}')
            {
                if (depth-- == 0)
                {
                    return text[start..i].Contains("arguments", StringComparison.OrdinalIgnoreCase) ? null : count;
                }
            }
            else if (!quoted && c == ',' && depth == 0)
            {
                count++;
            }
        }

        return null;
    }

    private sealed record Thrown(string File, string Id, int? Arguments);

    [GeneratedRegex(@"new Etcd\w*Exception\(\s*(?:[a-z_][\w.]*,\s*)?EtcdError\.(?<id>\w+)", RegexOptions.ExplicitCapture)]
    private static partial Regex Throw();

    [GeneratedRegex(@"\bEtcdError\.(\w+)")]
    private static partial Regex Use();

    [GeneratedRegex(@"\{([0-9]+)(?::[^}]*)?\}")]
    private static partial Regex Placeholder();
}
