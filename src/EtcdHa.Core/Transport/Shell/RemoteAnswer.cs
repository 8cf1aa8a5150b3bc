using System.Globalization;
using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>The output of a script on a host. Each line has the form <c>name|field|field…</c>.</summary>
/// <param name="Text">The complete output, which may include lines from other scripts. The output contains no secrets.</param>
internal record RemoteAnswer(string Host, string Text)
{
    /// <summary>Unix user and group names never contain this character, so fields can hold them.</summary>
    public const char Separator = '|';

    /// <summary>Reads seconds since 1970; null if the text is missing, or is not such a number.</summary>
    public static DateTimeOffset? ParseTime(string? text)
        => uint.TryParse(text, CultureInfo.InvariantCulture, out uint seconds) ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;

    public string[] Values(string name)
    {
        string start = name + Separator;
        List<string> values = [];
        for (ReadOnlySpan<char> rest = Text; !rest.IsEmpty;)
        {
            int length = rest.IndexOf('\n') is >= 0 and int end ? end : rest.Length;
            if (rest.StartsWith(start, StringComparison.Ordinal))
            {
                values.Add(rest[start.Length..length].ToString());
            }

            rest = rest[Math.Min(length + 1, rest.Length)..];
        }

        return [.. values];
    }

    /// <summary>The first value; null if no line has this name.</summary>
    public string? Value(string name) => Values(name).FirstOrDefault();

    /// <summary>The fields of each line that has this name and this number of fields. The last field may itself contain '|'.</summary>
    public IEnumerable<string[]> Rows(string name, int count)
        => Values(name).Select(v => v.Split(Separator, count)).Where(f => f.Length == count);

    /// <summary>The error for output that cannot be parsed.</summary>
    public EtcdHostException Unreadable()
        => new(EtcdError.HostResponseInvalid, Host, RemoteText.LastLines(Encoding.UTF8.GetBytes(Text))) { Subject = Host };
}
