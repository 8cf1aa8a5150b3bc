using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>The output of a shell script that EtcdHa ran on a host. Each line has the form <c>name|field|field…</c>.</summary>
/// <param name="Text">The complete output, which may include lines from other scripts. The output contains no secrets.</param>
internal record RemoteAnswer(string Host, string Text)
{
    /// <summary>
    /// The character that separates the fields in a line of script output. The fields can safely hold Unix user and group names, because
    /// those names never contain this character.
    /// </summary>
    public const char Separator = '|';

    /// <summary>Returns the value of every output line of the form <c>name|value</c> that has the given name.</summary>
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

    /// <summary>
    /// Returns the value of the first output line of the form <c>name|value</c> that has the given name; null if there is no such line.
    /// </summary>
    public string? Value(string name) => Values(name).FirstOrDefault();

    /// <summary>
    /// Returns the fields of every output line of the form <c>name|field|field…</c> that has the given name and number of fields. The last
    /// field may itself contain '|'.
    /// </summary>
    public IEnumerable<string[]> Rows(string name, int count)
        => Values(name).Select(v => v.Split(Separator, count)).Where(f => f.Length == count);

    /// <summary>Creates the exception to throw if the output of a script on the host cannot be parsed.</summary>
    public EtcdHostException Unreadable()
        => new(EtcdError.HostResponseInvalid, Host, RemoteText.LastLines(Encoding.UTF8.GetBytes(Text))) { Subject = Host };
}
