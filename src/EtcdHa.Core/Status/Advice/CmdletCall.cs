using System.Globalization;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Status.Advice;

/// <summary>A value in a command that the operator must supply, such as the address of a new host.</summary>
internal sealed record Placeholder(string Name);

/// <summary>The cmdlet that a <see cref="Proposal"/> advises, with its arguments.</summary>
/// <param name="Request">The operation that the cmdlet would submit to the runner; null if the cmdlet changes no host.</param>
internal sealed record CmdletCall(string Name, ChangeRequest? Request = null)
{
    /// <summary>
    /// The arguments that the request lacks. A value is a string, a list of strings, a number, a <see cref="Placeholder"/>, or true for a
    /// switch.
    /// </summary>
    public IReadOnlyList<(string Name, object Value)> Arguments { get; init; } = [];

    /// <summary>The topology to pass to the cmdlet; null for the operator's.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>The read-only command that receives the cmdlet's output, with its arguments; null if there is none.</summary>
    public string? PipedTo { get; init; }

    /// <summary>Whether the operator must do something first. The action is then a manual task that ends with the command.</summary>
    public bool FollowsManualTask { get; init; }

    private bool ImportsFromHost => Arguments.Count > 0 && Arguments[0].Name == "SshTarget" && Arguments[0].Value is Placeholder;

    private bool IsRefresh => Arguments.Count > 0 && Arguments[0].Name == "Refresh" && Arguments[0].Value is true;

    /// <inheritdoc cref="RequestArguments.Targets" path="/param"/>
    public CommandLine ToCommandLine(EtcdTopology topology, string stagingPath, bool namesMembers)
    {
        (string Name, object Value)[] all = AllArguments(namesMembers);
        string text = string.Join(' ', all.Select(argument => Format(argument.Name, argument.Value)));

        // CommandText writes the name of the first argument of these two commands itself.
        if (ImportsFromHost)
        {
            return CommandText.Import(topology, stagingPath, text["-SshTarget ".Length..]);
        }

        if (IsRefresh)
        {
            return CommandText.Refresh(topology, stagingPath).Append(text["-Refresh".Length..]);
        }

        IEnumerable<string?> paths = all.Where(given => given.Name is "Path" or "BackupPath").Select(given => given.Value as string);
        CommandLine command = CommandText.WithStaging(topology, stagingPath, Name, text).WithPaths(paths);
        return PipedTo is null ? command : command.Append($"| {PipedTo}");
    }

    /// <summary>Returns the arguments for splatting. A value that the operator must supply is null.</summary>
    public Dictionary<string, object?> ToParameters(EtcdTopology topology, string stagingPath, bool namesMembers)
    {
        Dictionary<string, object?> parameters = [];
        if (!ImportsFromHost)
        {
            parameters["Topology"] = topology;
        }

        parameters["StagingPath"] = stagingPath;
        foreach ((string name, object value) in AllArguments(namesMembers))
        {
            parameters[name] = value is Placeholder ? null : value;
        }

        return parameters;
    }

    private static string Format(string name, object value) => value switch
    {
        true => $"-{name}",
        int number => string.Create(CultureInfo.InvariantCulture, $"-{name} {number}"),
        Placeholder placeholder => $"-{name} <{placeholder.Name}>",
        IEnumerable<string> list => $"-{name} {string.Join(", ", list.Select(CommandText.Argument))}",
        _ => $"-{name} {CommandText.Argument((string)value)}",
    };

    private (string Name, object Value)[] AllArguments(bool namesMembers)
        => [.. RequestArguments.Targets(Request, namesMembers), .. Arguments, .. RequestArguments.Options(Request)];
}
