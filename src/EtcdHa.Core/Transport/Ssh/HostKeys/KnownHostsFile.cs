namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>One known_hosts file, parsed (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT). Lines OpenSSH would ignore are ignored.</summary>
internal sealed record KnownHostsFile(string Path, IReadOnlyList<KnownHostsEntry> Entries)
{
    /// <param name="text">Its text, a character for each byte; LF or CRLF.</param>
    public static KnownHostsFile Parse(string path, string text) =>
        new(path, [.. Lines(text).Select((line, index) => KnownHostsEntry.Parse(path, index + 1, line)).OfType<KnownHostsEntry>()]);

    /// <summary>Parses RevokedHostKeys (ssh_config(5)), one key a line. While a line is unreadable OpenSSH accepts no host key.</summary>
    /// <param name="badLine">The first line, from 1, that is neither a key nor a comment nor empty; 0 when there is none.</param>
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

    // One at a time: the lines of a long file are not all kept.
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
