namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>OpenSSH's wildcard patterns: <c>*</c> any characters, <c>?</c> exactly one (ssh_config(5), PATTERNS).</summary>
internal static class SshPattern
{
    public static bool Matches(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name)
    {
        // Greedy with one point to return to: linear, also for patterns such as *a*a*a*b.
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

    /// <summary>Matches a name with a list of patterns; one negated pattern (<c>!</c>) that matches excludes the name.</summary>
    public static bool MatchesAny(IReadOnlyList<string> patterns, string name) =>
        patterns.Any(p => !p.StartsWith('!') && Matches(p, name))
        && !patterns.Any(p => p.StartsWith('!') && Matches(p.AsSpan(1), name));
}
