using System.Net;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>Whether a <c>Host</c> or <c>Match</c> block applies to a host.</summary>
/// <param name="Applies">Also true if EtcdHa cannot decide.</param>
/// <param name="Undecided">The criterion that EtcdHa cannot evaluate, such as <c>version</c>; null if there is none.</param>
/// <param name="Location">The <c>file:line</c> of the Match line that has this criterion.</param>
internal readonly record struct SshConfigBlock(bool Applies, string? Undecided = null, string Location = "");

/// <summary>Evaluates the <c>Host</c> and <c>Match</c> lines of ssh_config.</summary>
/// <param name="config">The settings from the preceding lines.</param>
internal sealed class SshConfigMatch(SshConfigQuery query, SshConfig config)
{
    public const string Exec = "exec";

    private static readonly string[] WithoutArgument = ["all", "canonical", "final"];

    private static readonly string[] WithArgument =
        ["host", "originalhost", "user", "localuser", "tagged", "sessiontype", "localnetwork", "version", "command", Exec];

    /// <summary>
    /// Whether this is the second pass, after the first has determined the host name. Only then are <c>final</c> and <c>canonical</c> true.
    /// </summary>
    public bool IsFinalPass { get; set; }

    /// <summary>The login name according to the preceding lines.</summary>
    public string UserName => query.UserName ?? config.First("User")?.Text ?? query.LocalUser;

    /// <summary>The port according to the preceding lines.</summary>
    public int Port => query.Port ?? config.Port ?? EtcdSshTarget.DefaultPort;

    /// <param name="outer">The block that has included the line's file.</param>
    /// <exception cref="FormatException">A pattern is empty.</exception>
    public SshConfigBlock Host(SshConfigLine line, SshConfigBlock outer)
    {
        if (line.Arguments.Count == 0 || line.Arguments.Contains(""))
        {
            throw new FormatException("the keyword Host has an empty pattern");
        }

        return SshPattern.MatchesAny(line.Arguments, query.Host) ? outer : new SshConfigBlock(false);
    }

    /// <summary>Evaluates the criteria in order. A command runs only if the enclosing block and all earlier criteria are true.</summary>
    /// <param name="outer">The block that has included the line's file.</param>
    /// <exception cref="FormatException">A criterion is unknown or lacks its argument.</exception>
    public SshConfigBlock Match(SshConfigLine line, SshConfigValue place, SshConfigBlock outer)
    {
        SshConfigBlock block = outer;
        foreach (Criterion criterion in Parse(line.Arguments))
        {
            if (!block.Applies || (block.Undecided is not null && criterion.Name == Exec))
            {
                continue;
            }

            bool? isTrue = Evaluate(criterion, place);
            if (isTrue == criterion.IsNegated)
            {
                block = new SshConfigBlock(false);
            }
            else if (isTrue is null && block.Undecided is null)
            {
                block = new SshConfigBlock(true, criterion.Name, place.Location);
            }
        }

        return block;
    }

    private static List<Criterion> Parse(IReadOnlyList<string> words)
    {
        List<Criterion> criteria = [];
        Queue<string> rest = new(words);
        while (rest.TryDequeue(out string? word))
        {
            // ssh accepts both "host a" and "host=a".
            string[] parts = word.Split('=', 2);
            string name = parts[0].TrimStart('!').ToLowerInvariant();
            string? argument = parts.ElementAtOrDefault(1);
            if (argument is not null || !WithoutArgument.Contains(name))
            {
                if (argument is null && !rest.TryDequeue(out argument))
                {
                    throw new FormatException($"the Match criterion '{name}' has no argument");
                }

                if (!WithArgument.Contains(name))
                {
                    throw new FormatException($"'{word}' is not a Match criterion");
                }
            }

            criteria.Add(new Criterion(name, word.StartsWith('!'), argument ?? ""));
        }

        if (criteria.Count == 0 || (criteria.Exists(c => c.Name == "all") && criteria.Exists(c => WithArgument.Contains(c.Name))))
        {
            throw new FormatException("a Match line must have at least one criterion, and must not combine 'all' with other criteria");
        }

        return criteria;
    }

    private static IPNetwork ParseNetwork(string text)
    {
        if (!text.Contains('/', StringComparison.Ordinal) && IPAddress.TryParse(text, out IPAddress? address))
        {
            return new IPNetwork(address, 8 * address.GetAddressBytes().Length);
        }

        return IPNetwork.TryParse(text, out IPNetwork network)
            ? network
            : throw new FormatException($"'{text}' is not a network such as 10.0.0.0/8");
    }

    // Null for what cannot be decided. EtcdHa has no OpenSSH version, and runs many commands through one connection.
    private bool? Evaluate(Criterion criterion, SshConfigValue place) => criterion.Name switch
    {
        "all" => true,
        "canonical" or "final" => IsFinalPass,
        "host" => criterion.MatchesHost(config.HostName),
        "originalhost" => criterion.MatchesHost(query.Host),
        "user" => criterion.Matches(UserName),
        "localuser" => criterion.Matches(query.LocalUser),
        "tagged" => criterion.Matches(config.First("Tag")?.Text ?? ""),
        "sessiontype" => criterion.Matches("exec"),
        "localnetwork" => IsOnNetwork(criterion.Argument),
        Exec when query.Commands is { } history
            => new SshConfigCommands(config, query, UserName, Port).Matches(place.RequireText(criterion.Argument), place, history),
        _ => null,
    };

    private bool IsOnNetwork(string list)
    {
        IPNetwork[] networks = [.. list.Split(',').Select(ParseNetwork)];
        return query.LocalAddresses().Any(address => networks.Any(network => network.Contains(address)));
    }

    private sealed record Criterion(string Name, bool IsNegated, string Argument)
    {
        public bool Matches(string subject) => SshPattern.MatchesAny(Argument.Split(','), subject);

        // Unlike Host, Match ignores the letter case of a host name (match.c, match_hostname).
        public bool MatchesHost(string host) => SshPattern.MatchesAny(Argument.ToLowerInvariant().Split(','), host.ToLowerInvariant());
    }
}
