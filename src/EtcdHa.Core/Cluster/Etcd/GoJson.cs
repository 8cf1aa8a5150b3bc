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
            text.Append(c switch
            {
                '"' or '\\' => $"\\{c}",
                '\n' => "\\n",
                '\r' => "\\r",
                '\t' => "\\t",
                < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029' => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}"),
                _ => c.ToString(),
            });
        }

        return text.Append('"').ToString();
    }
}
