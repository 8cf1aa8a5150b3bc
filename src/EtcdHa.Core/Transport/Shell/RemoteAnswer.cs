using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>What a script printed for a reader: lines of a name and fields.</summary>
/// <param name="Text">Everything; lines of other scripts may be among them. It holds no secret.</param>
internal record RemoteAnswer(string Host, string Text)
{
    /// <summary>Between the fields; neither a user nor a group name holds it.</summary>
    public const char Separator = '|';

    /// <summary>What follows a name, on all lines that begin with it.</summary>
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

    /// <summary>The same of the first such line; null when there is none.</summary>
    public string? Value(string name) => Values(name).FirstOrDefault();

    /// <summary>The fields behind a name, of all lines that have so many; the last field may hold the separator.</summary>
    public IEnumerable<string[]> Rows(string name, int count)
        => Values(name).Select(v => v.Split(Separator, count)).Where(f => f.Length == count);

    /// <summary>The error of an answer that is not of the expected form.</summary>
    public EtcdHostException Unreadable()
        => new(EtcdError.HostAnswerUnreadable, Host, RemoteText.LastLines(Encoding.UTF8.GetBytes(Text))) { Subject = Host };
}
