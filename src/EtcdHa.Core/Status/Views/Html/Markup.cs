using System.Globalization;
using System.Net;
using System.Text;

namespace EtcdHa.Core.Status.Views.Html;

/// <summary>
/// An HTML fragment, created from an interpolated string. Every interpolated value is encoded unless it is a fragment, so text from a host
/// or a file cannot inject HTML. Each section class in this folder renders one part of the HTML report as such a fragment.
/// </summary>
internal readonly record struct Markup(string Html)
{
    public static Markup Empty { get; } = new("");

    /// <summary>Encodes the interpolated values. Format specifiers are not supported.</summary>
    public static Markup Of(FormattableString template)
        => new(string.Format(CultureInfo.InvariantCulture, template.Format, [.. template.GetArguments().Select(Piece)]));

    public static Markup Join(IEnumerable<Markup> pieces) => new(string.Concat(pieces.Select(p => p.Html)));

    public static Markup Join(Markup separator, IEnumerable<Markup> pieces) => new(string.Join(separator.Html, pieces.Select(p => p.Html)));

    public override string ToString() => Html;

    private static string Piece(object? value)
        => value is Markup piece ? piece.Html : Encode(Convert.ToString(value, CultureInfo.InvariantCulture));

    // Control characters and bidirectional overrides become visible escape sequences, because they could hide or disguise text.
    private static string Encode(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return "";
        }

        var visible = new StringBuilder(text.Length);
        foreach (char c in text)
        {
            bool isHidden = c is not '\n' && (char.IsControl(c) || char.GetUnicodeCategory(c) == UnicodeCategory.Format);
            if (isHidden)
            {
                visible.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
            }
            else
            {
                visible.Append(c);
            }
        }

        return WebUtility.HtmlEncode(visible.ToString());
    }
}
