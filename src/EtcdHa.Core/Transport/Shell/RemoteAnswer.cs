using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>The machine-readable output of a script. Each line has a name followed by fields.</summary>
/// <param name="Text">The complete output, which may include lines from other scripts. The output contains no secrets.</param>
internal record RemoteAnswer(string Host, string Text)
{
    /// <summary>The field separator. User and group names never contain this character.</summary>
    public const char Separator = '|';

    /// <summary>Returns the text after the name, for every line that starts with that name.</summary>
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

    /// <summary>Returns the text after the name in the first line that starts with that name; null if there is no such line.</summary>
    public string? Value(string name) => Values(name).FirstOrDefault();

    /// <summary>
    /// Returns the fields of every line that has the given name and field count. The last field may contain the separator.
    /// </summary>
    public IEnumerable<string[]> Rows(string name, int count)
        => Values(name).Select(v => v.Split(Separator, count)).Where(f => f.Length == count);

    /// <summary>Creates the error for output that does not have the expected format.</summary>
    public EtcdHostException Unreadable()
        => new(EtcdError.HostResponseInvalid, Host, RemoteText.LastLines(Encoding.UTF8.GetBytes(Text))) { Subject = Host };
}
