using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Formats YAML scalars as a person would write them. Each scalar is on one line, and is put in double quotes only if it would be unsafe
/// without quotes.
/// </summary>
internal static partial class YamlText
{
    /// <summary>Leaves the string unquoted only if every YAML parser would read it back unchanged.</summary>
    public static string Scalar(string value) =>
        YamlScalarAnalysis.ResolvesToString(value) && YamlScalarAnalysis.Of(value).PlainAllowed && !NotText().IsMatch(value)
            ? value : Quoted(value);

    /// <summary>
    /// Matches the text that the YAML 1.2 core schema reads as null, a Boolean, an integer or a float instead of a string. Numbers match
    /// even if they are too large for go-yaml to parse.
    /// </summary>
    [GeneratedRegex(
        @"\A(|~|null|Null|NULL|true|True|TRUE|false|False|FALSE|[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+"
            + @"|[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))\z",
        RegexOptions.CultureInvariant)]
    public static partial Regex NotText();

    public static string Quoted(string value)
    {
        var text = new StringBuilder("\"");
        foreach (Rune rune in value.EnumerateRunes())
        {
            text.Append(NeedsEscape(rune) ? Escape(rune) : rune.ToString());
        }

        return text.Append('"').ToString();
    }

    /// <summary>Checks whether a character must be escaped in a double-quoted YAML string.</summary>
    public static bool NeedsEscape(Rune rune) =>
        !YamlScalarAnalysis.IsPrintable(rune) || YamlScalarAnalysis.IsBreak(rune) || rune.Value is '"' or '\\';

    /// <summary>Returns the shortest YAML escape sequence for a character, as go-yaml writes it.</summary>
    public static string Escape(Rune rune) => rune.Value switch
    {
        0x00 => "\\0",
        0x07 => "\\a",
        0x08 => "\\b",
        0x09 => "\\t",
        0x0A => "\\n",
        0x0B => "\\v",
        0x0C => "\\f",
        0x0D => "\\r",
        0x1B => "\\e",
        '"' => "\\\"",
        '\\' => "\\\\",
        0x85 => "\\N",
        0xA0 => "\\_",
        0x2028 => "\\L",
        0x2029 => "\\P",
        <= 0xFF => string.Create(CultureInfo.InvariantCulture, $"\\x{rune.Value:X2}"),
        <= 0xFFFF => string.Create(CultureInfo.InvariantCulture, $"\\u{rune.Value:X4}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"\\U{rune.Value:X8}"),
    };
}
