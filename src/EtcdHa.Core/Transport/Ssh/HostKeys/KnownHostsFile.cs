namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>A parsed known_hosts file (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT). Lines that OpenSSH would ignore are skipped.</summary>
internal sealed record KnownHostsFile(string Path, IReadOnlyList<KnownHostsEntry> Entries)
{
    /// <summary>Whether lines were skipped because of NUL bytes. The operator sees them in an editor, and expects them to count.</summary>
    public bool HasNul { get; private init; }

    /// <param name="text">One character per byte. Lines end with LF or CRLF.</param>
    public static KnownHostsFile Parse(string path, string text) =>
        new(path, [.. Lines(text).Select((line, index) => KnownHostsEntry.Parse(path, index + 1, line)).OfType<KnownHostsEntry>()])
        {
            HasNul = text.Contains('\0', StringComparison.Ordinal),
        };

    /// <summary>
    /// Parses a RevokedHostKeys file (ssh_config(5)), which has one key per line. If any line is invalid, OpenSSH accepts no host key.
    /// </summary>
    /// <param name="badLine">The number, starting at 1, of the first line that is not a key, a comment or empty; 0 if all lines are
    /// valid.</param>
    public static KnownHostsFile ParseRevoked(string path, string text, out int badLine)
    {
        badLine = 0;
        List<KnownHostsEntry> entries = [];
        int number = 0;
        foreach (string line in Lines(text))
        {
            number++;
            string trimmed = line.Trim(' ', '\t', '\r');
            if (trimmed.Length == 0 || trimmed[0] == '#')
            {
                continue;
            }

            if (KnownHostsEntry.Parse(path, number, "@revoked * " + trimmed) is { } entry)
            {
                entries.Add(entry);
            }
            else if (badLine == 0)
            {
                badLine = number;
            }
        }

        return new KnownHostsFile(path, entries);
    }

    // Lazy, so that the lines of a large file are not all in memory at once.
    private static IEnumerable<string> Lines(string text)
    {
        for (int start = 0; start < text.Length;)
        {
            int end = text.IndexOf('\n', start);
            end = end < 0 ? text.Length : end;
            yield return text[start..end];
            start = end + 1;
        }
    }
}
