using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Text;

internal static partial class Redaction
{
    /// <summary>
    /// Redacts a manifest, a drop-in or a configuration for a diff. Unlike <see cref="File"/>, it keeps every line and the values of
    /// ordinary variables, because the operator must see what changes.
    /// </summary>
    public static string[] DiffLines(string text)
    {
        string[] lines = text.Split('\n');
        string entryName = "";
        int secretIndent = int.MaxValue;
        bool followsSecretFlag = false;
        for (int i = 0; i < lines.Length; i++)
        {
            string line = lines[i];
            string content = line.TrimStart();
            int indent = line.Length - content.Length;
            if (content.Length == 0)
            {
                continue;
            }

            if (indent > secretIndent || (followsSecretFlag && !content.Contains("--", StringComparison.Ordinal)))
            {
                lines[i] = line[..indent] + Mark;
                followsSecretFlag = false;
                continue;
            }

            Match? secret = FindSecret(line, ref entryName);
            string shown = secret is null ? Line(line, keepsValues: true) : line[..(secret.Index + secret.Length)] + Mark;
            lines[i] = Assigned().Replace(shown, Mark);

            // In YAML, a value continues on the lines that are indented further than its key or its list item.
            secretIndent = secret is null ? int.MaxValue : secret.Value.Contains(':', StringComparison.Ordinal) ? secret.Index : indent;
            followsSecretFlag = IsSecretName(FlagWithoutValue().Match(line).Groups["name"].Value);
        }

        return lines;
    }

    // In the lists env and extraArgs, an entry has the keys name and value.
    private static Match? FindSecret(string line, ref string entryName)
    {
        foreach (Match setting in NamedValue().Matches(line))
        {
            string name = setting.Groups["name"].Value;
            if (name == "name")
            {
                entryName = setting.Groups["word"].Value;
            }

            if (IsSecretName(name == "value" ? entryName : name))
            {
                return setting;
            }
        }

        return null;
    }

    [GeneratedRegex("""(?<![\w.-])(?<name>[\w.-]+)["']?\s*[:=]\s*(?=\S)(?=["']?(?<word>[\w.-]*))""", RegexOptions.CultureInvariant)]
    private static partial Regex NamedValue();

    [GeneratedRegex("""(?<name>--[\w-]+)["']?[\s\\]*$""", RegexOptions.CultureInvariant)]
    private static partial Regex FlagWithoutValue();

    // The password or token in an address, an abbreviated secret variable, and an HTTP header. An image has an @ before its digest.
    [GeneratedRegex(
        @"(?<=\w:)(?!//)\S+(?=@(?!sha256:))|(?<=://)[^\s:/@]+(?=@)"
            + @"|(?<=(?<![-\w])\w*(?:pass|key)\w*=|-url-header=|\b(?:bearer|basic)\s).+",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Assigned();
}
