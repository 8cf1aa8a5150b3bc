using System.Globalization;
using System.Net;
using System.Text;

namespace EtcdHa.Core.Features.Status.Html;

/// <summary>A piece of HTML. Made of a template whose literal parts are markup and whose holes are text: whatever goes into a hole is
/// encoded, unless it is a piece itself. So nothing that a host or a file says can become markup.</summary>
internal readonly record struct Markup(string Html)
{
    public static Markup Empty { get; } = new("");

    /// <param name="template">Markup with holes. A hole has no format: what needs one is formatted before.</param>
    public static Markup Of(FormattableString template)
        => new(string.Format(CultureInfo.InvariantCulture, template.Format, [.. template.GetArguments().Select(Piece)]));

    public static Markup Join(IEnumerable<Markup> pieces) => new(string.Concat(pieces.Select(p => p.Html)));

    public static Markup Join(Markup separator, IEnumerable<Markup> pieces) => new(string.Join(separator.Html, pieces.Select(p => p.Html)));

    public override string ToString() => Html;

    private static string Piece(object? value)
        => value is Markup piece ? piece.Html : Encode(Convert.ToString(value, CultureInfo.InvariantCulture));

    // Control characters have no meaning in a page, and those that turn the direction of text can make it read as another one: they are
    // shown by number.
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
            _ = isHidden ? visible.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}") : visible.Append(c);
        }

        return WebUtility.HtmlEncode(visible.ToString());
    }
}
