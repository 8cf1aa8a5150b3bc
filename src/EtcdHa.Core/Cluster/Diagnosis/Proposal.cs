using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>A value in a command that the operator must supply, such as the address of a new host.</summary>
internal sealed record Placeholder(string Name);

/// <summary>A command or a manual task that may resolve a finding. <see cref="Advice"/> decides whether to recommend it.</summary>
/// <param name="Cmdlet">The name of the cmdlet; empty for a manual task.</param>
internal sealed record Proposal(string Description, string Cmdlet = "")
{
    public EtcdActionCondition Condition { get; init; }

    public IReadOnlyList<EtcdMember> Members { get; init; } = [];

    /// <summary>The arguments. A value is a string, a list of strings, a <see cref="Placeholder"/>, or true for a switch.</summary>
    public IReadOnlyList<(string Name, object Value)> Arguments { get; init; } = [];

    /// <summary>The read-only command that receives the cmdlet's output, with its arguments; null if there is none.</summary>
    public string? PipedTo { get; init; }

    /// <summary>The operation that the cmdlet would submit to the runner; null if the cmdlet changes no host.</summary>
    public ChangeRequest? Request { get; init; }

    /// <summary>Whether the command would help. <see cref="Request"/> decides whether it would be refused.</summary>
    public bool Helps { get; init; } = true;

    /// <summary>Whether the operator must do something first. The action is then a manual task that ends with the command.</summary>
    public bool NeedsPreparation { get; private init; }

    public string DataLoss { get; init; } = "";

    public Proposal With(string name, object value) => this with { Arguments = [.. Arguments, (name, value)] };

    public Proposal When(bool helps) => this with { Helps = Helps && helps };

    /// <param name="task">What the operator must do before the command, as one or more sentences.</param>
    public Proposal After(string task) => this with { Description = task, NeedsPreparation = true };

    /// <summary>Returns a copy that applies only if the operator confirms a condition.</summary>
    /// <param name="clause">The condition in words, such as "If the host is gone permanently". It is put before the description.</param>
    public Proposal If(EtcdActionCondition condition, string clause)
        => this with { Condition = condition, Description = $"{clause}, {char.ToLowerInvariant(Description[0])}{Description[1..]}" };

    public EtcdAction ToAction(EtcdTopology topology, string stagingPath)
    {
        EtcdAction action = new()
        {
            Condition = Condition,
            Description = TerminalText.Sanitize(Description),
            Members = [.. Members.Select(m => m.Name)],
            DataLoss = DataLoss,
        };
        if (Cmdlet.Length == 0)
        {
            return action;
        }

        if (NeedsPreparation)
        {
            return action with { Description = $"{action.Description} Then run: {CommandLine(topology, stagingPath)}" };
        }

        Dictionary<string, object?> parameters = new() { ["Topology"] = topology, ["StagingPath"] = stagingPath };
        foreach ((string name, object value) in Arguments)
        {
            parameters[name] = value is Placeholder ? null : value;
        }

        return action with { Cmdlet = Cmdlet, Command = CommandLine(topology, stagingPath), Parameters = parameters };
    }

    private string CommandLine(EtcdTopology topology, string stagingPath)
    {
        string arguments = string.Join(' ', Arguments.Select(argument => argument.Value switch
        {
            true => $"-{argument.Name}",
            Placeholder placeholder => $"-{argument.Name} <{placeholder.Name}>",
            IEnumerable<string> list => $"-{argument.Name} {string.Join(", ", list.Select(CommandText.Argument))}",
            _ => $"-{argument.Name} {CommandText.Argument((string)argument.Value)}",
        }));
        if (Cmdlet == Proposals.ImportCmdlet)
        {
            return $"{CommandText.Refresh(topology, stagingPath)}{arguments["-Refresh".Length..]}";
        }

        string withStagingPath = (arguments + CommandText.StagingArgument(topology, stagingPath)).Trim();
        string command = CommandText.For(topology, Cmdlet, withStagingPath);
        return PipedTo is null ? command : $"{command} | {PipedTo}";
    }
}
