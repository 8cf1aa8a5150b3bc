namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>Whether a <c>Host</c> or <c>Match</c> block applies to a host.</summary>
/// <param name="Applies">Also true if EtcdHa cannot decide.</param>
/// <param name="Undecided">The criterion that EtcdHa cannot evaluate, such as <c>exec</c>; null if there is none.</param>
/// <param name="Location">The <c>file:line</c> of the block's Match line.</param>
internal readonly record struct SshConfigBlock(bool Applies, string? Undecided = null, string Location = "");

/// <summary>Evaluates the <c>Host</c> and <c>Match</c> lines of ssh_config.</summary>
internal static class SshConfigMatch
{
    private static readonly string[] Undecidable = ["exec", "localnetwork", "tagged", "version", "sessiontype", "command"];

    /// <param name="host">The host name as the user wrote it.</param>
    /// <exception cref="FormatException">A pattern is empty.</exception>
    public static SshConfigBlock Host(SshConfigLine line, string host)
    {
        if (line.Arguments.Count == 0 || line.Arguments.Contains(""))
        {
            throw new FormatException("the keyword Host has an empty pattern");
        }

        return new SshConfigBlock(SshPattern.MatchesAny(line.Arguments, host));
    }

    /// <param name="isFinalPass">Whether this is the second pass, after the first has determined the host name. Only then are <c>final</c>
    /// and <c>canonical</c> true.</param>
    /// <param name="place">The <c>file:line</c> of the Match line.</param>
    /// <param name="config">The settings from the preceding lines.</param>
    /// <exception cref="FormatException">A criterion is unknown or lacks its argument.</exception>
    public static SshConfigBlock Match(SshConfigLine line, string place, SshConfigQuery query, SshConfig config, bool isFinalPass)
    {
        bool applies = true;
        string? undecided = null;
        bool all = false;
        int others = 0;
        for (int i = 0; i < line.Arguments.Count; i++)
        {
            string criterion = line.Arguments[i];
            bool negated = criterion.StartsWith('!');
            string name = criterion.TrimStart('!').ToLowerInvariant();
            switch (name)
            {
                case "all":
                    all = true;
                    applies &= !negated;
                    continue;
                case "canonical" or "final":
                    applies &= negated != isFinalPass;
                    continue;
            }

            others++;
            i++;
            string argument = i < line.Arguments.Count
                ? line.Arguments[i]
                : throw new FormatException($"the Match criterion '{name}' has no argument");
            if (Undecidable.Contains(name))
            {
                undecided ??= name;
                continue;
            }

            string subject = name switch
            {
                "host" => config.HostName,
                "originalhost" => query.Host,
                "user" => query.UserName ?? config.First("User")?.Text ?? query.LocalUser,
                "localuser" => query.LocalUser,
                _ => throw new FormatException($"'{criterion}' is not a Match criterion"),
            };
            applies &= negated != SshPattern.MatchesAny(argument.Split(','), subject);
        }

        if (line.Arguments.Count == 0 || (all && others > 0))
        {
            throw new FormatException("a Match line must have at least one criterion, and must not combine 'all' with other criteria");
        }

        return new SshConfigBlock(applies, applies ? undecided : null, place);
    }
}
