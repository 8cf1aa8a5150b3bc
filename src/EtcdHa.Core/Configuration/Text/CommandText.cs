using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Text;

/// <summary>Builds the PowerShell command lines that messages suggest to the operator.</summary>
internal static partial class CommandText
{
    /// <summary>The name of the default staging folder, which is next to the topology file.</summary>
    public const string StagingName = "etcd-staging";

    /// <summary>The backup folder in a command, if the operator has named none.</summary>
    public const string BackupFolder = "./backups";

    // EtcdHa cannot know the name of the operator's variable.
    private const string Variable = "<your topology variable>";

    /// <summary>Returns a command line that runs a cmdlet on a cluster.</summary>
    /// <param name="cmdlet">The name of a cmdlet that takes a topology path as its first argument.</param>
    /// <param name="arguments">The remaining arguments, already quoted.</param>
    public static CommandLine For(EtcdTopology topology, string cmdlet, string arguments = "")
        => new CommandLine($"{cmdlet} {TopologyArgument(topology)}").Append(arguments).WithPaths(topology.Path);

    public static CommandLine Status(EtcdTopology topology, string stagingPath) => WithStaging(topology, stagingPath, "Get-EtcdCluster");

    /// <summary>Returns the command line that reads the logs of these members.</summary>
    public static CommandLine Log(EtcdTopology topology, params IEnumerable<string> members)
        => For(topology, "Get-EtcdLog", $"-Member {string.Join(", ", members.Select(Argument))}");

    /// <summary>Returns the command line that updates a stale topology.</summary>
    /// <param name="stagingPath">The absolute path of the staging folder.</param>
    public static CommandLine Refresh(EtcdTopology topology, string stagingPath)
        => Assigned(topology, WithStaging(topology, stagingPath, "Import-EtcdCluster", "-Refresh"));

    /// <summary>Returns the commands that build a new, empty cluster on the hosts of one that has been uninstalled.</summary>
    public static Message NewCluster(EtcdTopology topology, string stagingPath) => Message.Join(
        Assigned(topology, WithStaging(topology, stagingPath, "Uninstall-EtcdCluster", "-ForgetIdentity"), "Topology"),
        WithStaging(topology, stagingPath, "Install-EtcdCluster"));

    /// <summary>Assigns the result of a command to the operator's variable, if the topology has no file that the command saves.</summary>
    /// <param name="property">The property of the first result that has the topology; null if the result is the topology.</param>
    public static CommandLine Assigned(EtcdTopology topology, CommandLine command, string? property = null)
    {
        string value = property is null ? command.Text : $"({command})[0].{property}";
        return topology.Path is null ? command with { Text = $"{Variable} = {value}" } : command;
    }

    /// <summary>Returns the value of -Topology: the topology's file, or else a placeholder.</summary>
    public static string TopologyArgument(EtcdTopology topology) => topology.Path is { } path ? Quote(path) : Variable;

    /// <summary>Returns the command line that replaces a topology with an import from another host.</summary>
    /// <param name="host">The host, already quoted.</param>
    public static CommandLine Import(EtcdTopology topology, string stagingPath, string host)
    {
        string import = $"Import-EtcdCluster {host}{(topology.Name is { } name ? $" -Name {Argument(name)}" : "")} "
            + $"-StagingPath {Quote(stagingPath)}";
        bool hasOwnFile = topology.Path is not null && Path.GetDirectoryName(topology.Path) != stagingPath;
        string export = hasOwnFile ? $"| Export-EtcdTopology {Quote(topology.Path!)} -Force" : "";
        return Assigned(topology, new CommandLine(import).Append(export).WithPaths(topology.Path, stagingPath));
    }

    /// <summary>Like <see cref="For"/>, and adds -StagingPath unless the staging folder is the default one.</summary>
    public static CommandLine WithStaging(EtcdTopology topology, string stagingPath, string cmdlet, string arguments = "")
    {
        string staging = IsDefaultStaging(topology, stagingPath) ? "" : $"-StagingPath {Quote(stagingPath)}";
        return For(topology, cmdlet, arguments).Append(staging).WithPaths(stagingPath);
    }

    /// <summary>Checks whether a command that reads the topology's file uses this staging folder without -StagingPath.</summary>
    public static bool IsDefaultStaging(EtcdTopology topology, string stagingPath)
        => topology.Path is { } path && Path.Join(Path.GetDirectoryName(path), StagingName) == stagingPath;

    /// <summary>Returns a text as an argument of a command. The text is quoted unless it is a plain name or an IPv4 address.</summary>
    public static string Argument(string text)
    {
        bool isWord = text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-');
        if (!isWord)
        {
            return Quote(text);
        }

        // PowerShell would read a word such as 1e5 or 10kb as a number, and convert it back to a different text.
        bool isDottedNumber = char.IsAsciiDigit(text[0]) && text.Count(c => c == '.') > 1;
        return char.IsAsciiLetter(text[0]) || isDottedNumber ? text : Quote(text);
    }

    /// <summary>Returns a text as a PowerShell string literal that fits one line and has no control characters.</summary>
    public static string Quote(string text)
    {
        // PowerShell takes this argument for its stop-parsing token, even in quotes.
        if (text == "--%")
        {
            return $"('{text}')";
        }

        if (!Unprintable().IsMatch(text))
        {
            return TerminalText.SingleQuoted(text);
        }

        string escaped = SpecialInDoubleQuotes().Replace(text, "`$0");
        return $"\"{Unprintable().Replace(escaped, c => $"`u{{{(int)c.Value[0]:x}}}")}\"";
    }

    [GeneratedRegex(@"[`$""\u201C-\u201E]")]
    private static partial Regex SpecialInDoubleQuotes();

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]")]
    private static partial Regex Unprintable();
}
