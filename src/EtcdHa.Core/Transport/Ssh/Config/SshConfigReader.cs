using System.Text.RegularExpressions;

namespace EtcdHa.Core.Transport.Ssh.Config;

internal interface ISshConfigFiles
{
    /// <param name="isUsers">Whether the file is rejected if other users can write to it, as the user's own ssh_config is.</param>
    /// <returns>Null if the file does not exist.</returns>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigUnreadable</c>, <c>SshConfigWritableByOthers</c>.</exception>
    string? Read(string path, bool isUsers);

    /// <summary>Finds the files that match the pattern of an Include line in ssh_config.</summary>
    /// <param name="pattern">An absolute path; <c>*</c>, <c>?</c> and <c>[…]</c> are wildcards.</param>
    /// <returns>The matching paths in ordinal order; empty if nothing matches.</returns>
    IReadOnlyList<string> Glob(string pattern);
}

/// <summary>
/// Reads the ssh_config(5) settings that determine where and how to connect to a host. All file access goes through
/// <see cref="ISshConfigFiles"/>. This folder parses and matches ssh_config as OpenSSH does.
/// </summary>
internal sealed partial class SshConfigReader(ISshConfigFiles files, SshConfigQuery query)
{
    // The Include depth limit of OpenSSH (readconf.c, READCONF_MAX_DEPTH). The limit also stops a file that includes itself.
    private const int MaximumDepth = 16;

    // Without this limit, a file that includes itself twice would double the number of files at each of the 16 levels.
    private const int MaximumFiles = 256;

    private static readonly char[] JumpEnd = [' ', '\t', '\r', '#'];

    private readonly SshConfig _config = new(query);
    private readonly UnusedKeywords _unused = new();
    private bool _isUsers;
    private bool _isSystems;
    private string _folder = "";
    private int _fileCount;
    private bool _wantsFinalPass;

    private SshConfigMatch Matcher => field ??= new(query, _config);

    /// <param name="path">A missing file is treated as empty.</param>
    /// <param name="systemPath">The system-wide ssh_config, which ssh reads after <c>~/.ssh/config</c>. Null if the user specified a file,
    /// because ssh then reads only that one.</param>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigInvalid</c>: a line is malformed; <c>SshConfigMatchUnsupported</c>: a relevant
    /// line is in a Match block that EtcdHa cannot evaluate; <c>SshConfigUnreadable</c> or <c>SshConfigWritableByOthers</c> for any of the
    /// files; <c>SshConfigCommandNotAllowed</c>, <c>SshConfigCommandFailed</c> or <c>SshConfigTokenUnsafe</c> for a <c>Match
    /// exec</c>.</exception>
    public static SshConfig Read(string path, string? systemPath, SshConfigQuery query, ISshConfigFiles files)
    {
        SshConfigReader reader = new(files, query);
        reader.Pass(path, systemPath);
        if (reader._wantsFinalPass)
        {
            // After "Match final", ssh reads all files a second time. The values of the first pass take precedence.
            reader.Matcher.IsFinalPass = true;
            reader.Pass(path, systemPath);
        }

        return reader._config;
    }

    private void Pass(string path, string? systemPath)
    {
        _isUsers = systemPath is not null;
        _isSystems = false;
        _folder = Path.Combine(query.HomeDirectory, ".ssh");
        _fileCount = 0;
        File(path, 0, new SshConfigBlock(true));
        if (systemPath is not null)
        {
            _isUsers = false;
            _isSystems = true;
            _folder = Path.GetDirectoryName(systemPath)!;
            File(systemPath, 0, new SshConfigBlock(true));
        }
    }

    private void File(string path, int depth, SshConfigBlock outer)
    {
        // As in ssh, the permissions of the system's includes are checked too, because they can run commands.
        if (files.Read(path, _isUsers || (depth > 0 && query.Commands is not null)) is not { } text)
        {
            return;
        }

        SshConfigBlock block = outer;
        string[] lines = text.Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            SshConfigValue value = new([lines[i]], path, i + 1);
            try
            {
                if (SshConfigLine.Parse(lines[i]) is { } line)
                {
                    block = Line(line, value, depth, outer, block);
                }
            }
            catch (FormatException e)
            {
                throw SshConfig.Invalid(value, e.Message);
            }
        }
    }

    private SshConfigBlock Line(SshConfigLine line, SshConfigValue value, int depth, SshConfigBlock outer, SshConfigBlock block)
    {
        switch (line.Keyword)
        {
            case "host":
                return Matcher.Host(line, outer);
            case "match":
                _wantsFinalPass |= line.Arguments.Any(
                    argument => argument.TrimStart('!').Equals("final", StringComparison.OrdinalIgnoreCase));
                return Matcher.Match(line, value, outer);
            case "include":
                Include(line, value, depth, block);
                return block;
        }

        if (SshConfigKeyword.Find(line.Keyword) is not { } keyword)
        {
            // The system's files are written for its own ssh, which may be newer than EtcdHa.
            if (!_isSystems)
            {
                _unused.Check(line, block.Applies);
            }

            if (block.Applies && !Matcher.IsFinalPass)
            {
                _config.Notices.Add($"{value.Location}: {line.Keyword} is not used");
            }

            return block;
        }

        value = value with { Arguments = Arguments(keyword, line) };
        if (block.Applies && _config.AcceptsValue(keyword))
        {
            if (block.Undecided == SshConfigMatch.Exec)
            {
                throw SshConfig.CommandNotAllowed(block.Location, "Match exec");
            }

            if (block.Undecided is not null)
            {
                throw new EtcdSshConfigException(
                    EtcdError.SshConfigMatchUnsupported, block.Location, block.Undecided, keyword.Name, value.Location)
                {
                    Subject = block.Location,
                };
            }

            _config.Add(keyword, value);
        }

        return block;
    }

    private static IReadOnlyList<string> Arguments(SshConfigKeyword keyword, SshConfigLine line)
    {
        if (keyword.TakesRest)
        {
            // ssh reads the ProxyJump value only up to the first whitespace or comment.
            string rest = keyword.Name == "ProxyJump" ? line.Rest.Split(JumpEnd)[0] : line.Rest;
            if (keyword.Name == "KnownHostsCommand")
            {
                // Reports an open quotation mark after a #, which is no comment here.
                SshConfigLine.SplitCommand(rest);
            }

            return keyword.IsValid(rest)
                ? [rest]
                : throw new FormatException($"the value of {keyword.Name} must be {keyword.Form}, but is '{rest}'");
        }

        if (line.Arguments.Count == 0)
        {
            throw new FormatException($"the keyword {keyword.Name} has no argument");
        }

        if (line.Arguments.Count > 1 && !keyword.TakesSeveral)
        {
            throw new FormatException($"the keyword {keyword.Name} has more than one argument");
        }

        if (line.Arguments.FirstOrDefault(argument => !keyword.IsValid(argument)) is { } invalid)
        {
            throw new FormatException($"the value of {keyword.Name} must be {keyword.Form}, but is '{invalid}'");
        }

        return line.Arguments;
    }

    private void Include(SshConfigLine line, SshConfigValue value, int depth, SshConfigBlock block)
    {
        if (line.Arguments.Count == 0 || line.Arguments.Contains(""))
        {
            throw new FormatException("the keyword Include has an empty path");
        }

        foreach (string argument in line.Arguments)
        {
            // ssh skips such a path too.
            if (Variable().Matches(argument).Any(variable => query.Variable(variable.Groups[1].Value) is null))
            {
                _config.Notices.Add($"{value.Location}: {argument} is not included, because an environment variable is not set");
                continue;
            }

            string text = block.Applies ? value.RequireText(argument) : argument;
            string expanded = _config.ExpandPath(text, value, Matcher.UserName, Matcher.Port);
            string pattern = Path.IsPathFullyQualified(expanded) ? expanded : Path.Combine(_folder, expanded);
            foreach (string path in files.Glob(pattern))
            {
                if (depth + 1 > MaximumDepth || ++_fileCount > MaximumFiles)
                {
                    throw SshConfig.Invalid(
                        value,
                        $"the Include directives are nested more than {MaximumDepth} levels deep or read more than {MaximumFiles} files");
                }

                File(path, depth + 1, block);
            }
        }
    }

    [GeneratedRegex(@"\$\{([^}]*)\}")]
    private static partial Regex Variable();
}
