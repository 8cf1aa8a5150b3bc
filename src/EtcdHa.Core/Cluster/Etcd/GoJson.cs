using System.Globalization;
using System.Text;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Writes JSON values like Go's encoding/json: non-ASCII characters are kept, and HTML special characters are escaped.</summary>
internal static class GoJson
{
    public static string Boolean(bool value) => value ? "true" : "false";

    public static string String(string value)
    {
        var text = new StringBuilder("\"");
        foreach (char c in value)
        {
            _ = c switch
            {
                '"' or '\\' => text.Append('\\').Append(c),
                '\n' => text.Append("\\n"),
                '\r' => text.Append("\\r"),
                '\t' => text.Append("\\t"),
                < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029' => text.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}"),
                _ => text.Append(c),
            };
        }

        return text.Append('"').ToString();
    }
}
