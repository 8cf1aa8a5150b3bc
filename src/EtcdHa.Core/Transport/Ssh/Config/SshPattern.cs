namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>
/// OpenSSH's wildcard patterns: <c>*</c> matches any characters, and <c>?</c> matches exactly one (ssh_config(5), PATTERNS).
/// </summary>
internal static class SshPattern
{
    public static bool Matches(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name)
    {
        // After a mismatch, go back only to the latest *. Trying the earlier ones too would take exponential time for *a*a*a*b.
        int p = 0, n = 0, star = -1, retry = 0;
        while (n < name.Length)
        {
            if (p < pattern.Length && pattern[p] == '*')
            {
                star = p++;
                retry = n;
            }
            else if (p < pattern.Length && (pattern[p] == '?' || pattern[p] == name[n]))
            {
                p++;
                n++;
            }
            else if (star >= 0)
            {
                p = star + 1;
                n = ++retry;
            }
            else
            {
                return false;
            }
        }

        return pattern[p..].TrimStart('*').IsEmpty;
    }

    /// <summary>Matches a name against a list of patterns. Any matching negated pattern (<c>!</c>) excludes the name.</summary>
    public static bool MatchesAny(IReadOnlyList<string> patterns, string name) =>
        patterns.Any(p => !p.StartsWith('!') && Matches(p, name))
        && !patterns.Any(p => p.StartsWith('!') && Matches(p.AsSpan(1), name));
}
