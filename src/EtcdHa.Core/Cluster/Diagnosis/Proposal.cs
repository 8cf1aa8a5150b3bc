using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>A value in a command that the operator must supply, such as the address of a new host.</summary>
internal sealed record Placeholder(string Name);

/// <summary>A command or a manual task that may resolve a finding. <see cref="Advice"/> decides whether to recommend it.</summary>
/// <param name="Cmdlet">The name of the cmdlet; empty for a manual task.</param>
internal sealed record Proposal(Message Description, string Cmdlet = "")
{
    public EtcdActionCondition Condition { get; private init; }

    public IReadOnlyList<EtcdMember> Members { get; init; } = [];

    /// <summary>The arguments. A value is a string, a list of strings, a <see cref="Placeholder"/>, or true for a switch.</summary>
    public IReadOnlyList<(string Name, object Value)> Arguments { get; init; } = [];

    /// <summary>The topology to pass to the cmdlet; null for the operator's.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>The read-only command that receives the cmdlet's output, with its arguments; null if there is none.</summary>
    public string? PipedTo { get; init; }

    /// <summary>The operation that the cmdlet would submit to the runner; null if the cmdlet changes no host.</summary>
    public ChangeRequest? Request { get; init; }

    /// <summary>Whether the command would help. <see cref="Request"/> decides whether it would be refused.</summary>
    public bool Helps { get; init; } = true;

    /// <summary>Whether the operator must do something first. The action is then a manual task that ends with the command.</summary>
    public bool NeedsPreparation { get; private init; }

    /// <summary>The data that is given up. Only <see cref="Discarding"/> sets it, so such a proposal always has a condition.</summary>
    public string DataLoss { get; private init; } = "";

    /// <summary>The description, preceded by the conditions.</summary>
    public Message Text => Clauses.Count == 0 ? Description
        : Description.WithProse(
            (line, i) => i > 0 ? line : $"If {string.Join(", and ", Clauses)}, {char.ToLowerInvariant(line[0])}{line[1..]}");

    private IReadOnlyList<string> Clauses { get; init; } = [];

    private bool ImportsFromHost => Arguments is [("SshTarget", Placeholder), ..];

    public Proposal With(string name, object value) => this with { Arguments = [.. Arguments, (name, value)] };

    public Proposal When(bool helps) => this with { Helps = Helps && helps };

    /// <param name="task">What the operator must do before the command, as one or more sentences.</param>
    public Proposal After(Message task) => this with { Description = task, NeedsPreparation = true };

    /// <summary>Returns a copy that applies only if the operator confirms a condition.</summary>
    /// <param name="clause">The condition in words, such as "the host is gone permanently"; null if the description implies it.</param>
    /// <exception cref="ArgumentOutOfRangeException">The condition is <see cref="EtcdActionCondition.None"/>.</exception>
    public Proposal If(EtcdActionCondition condition, string? clause)
    {
        if (condition == EtcdActionCondition.None)
        {
            throw new ArgumentOutOfRangeException(nameof(condition));
        }

        return this with
        {
            Condition = Condition | condition,
            Clauses = clause is null ? Clauses : [.. Clauses.Prepend(clause).Distinct()],
        };
    }

    /// <summary>
    /// Returns a copy that gives up data. The condition asks what EtcdHa cannot observe, and what the operator can answer.
    /// </summary>
    /// <param name="data">The words after "You lose".</param>
    public Proposal Discarding(string data, EtcdActionCondition condition, string clause) => If(condition, clause) with { DataLoss = data };

    /// <summary>Returns a copy that prepares another step, and therefore has that step's conditions.</summary>
    public Proposal Preparing(Proposal step) => this with { Condition = step.Condition, Clauses = step.Clauses, Members = step.Members };

    /// <summary>Returns a copy whose description ends with a sentence about a side effect.</summary>
    public Proposal Noting(Message sentence) => this with { Description = Description + " " + sentence };

    /// <summary>Returns the same step as a manual task.</summary>
    public Proposal ByHand(Message instructions) => Noting(instructions) with { Cmdlet = "", Request = null };

    public EtcdAction ToAction(EtcdTopology topology, string stagingPath)
    {
        EtcdAction action = new()
        {
            Condition = Condition,
            Instructions = Text,
            Members = [.. Members.Select(m => m.Name)],
            DataLoss = TerminalText.Line(DataLoss, TerminalText.MaxSentence),
        };
        if (Cmdlet.Length == 0)
        {
            return action;
        }

        if (NeedsPreparation)
        {
            return action with { Instructions = Text + " Then run:" + CommandLine(topology, stagingPath) };
        }

        Dictionary<string, object?> parameters = ImportsFromHost ? [] : new() { ["Topology"] = topology };
        parameters["StagingPath"] = stagingPath;
        foreach ((string name, object value) in Arguments)
        {
            parameters[name] = value is Placeholder ? null : value;
        }

        return action with { Cmdlet = Cmdlet, CommandLine = CommandLine(topology, stagingPath), Parameters = parameters };
    }

    public CommandLine CommandLine(EtcdTopology topology, string stagingPath)
    {
        string arguments = string.Join(' ', Arguments.Select(argument => argument.Value switch
        {
            true => $"-{argument.Name}",
            Placeholder placeholder => $"-{argument.Name} <{placeholder.Name}>",
            IEnumerable<string> list => $"-{argument.Name} {string.Join(", ", list.Select(CommandText.Argument))}",
            _ => $"-{argument.Name} {CommandText.Argument((string)argument.Value)}",
        }));
        if (ImportsFromHost)
        {
            return CommandText.Import(topology, stagingPath, arguments["-SshTarget ".Length..]);
        }

        if (Cmdlet == Proposals.ImportCmdlet)
        {
            return CommandText.Refresh(topology, stagingPath).Append(arguments["-Refresh".Length..]);
        }

        CommandLine command = CommandText.WithStaging(topology, stagingPath, Cmdlet, arguments)
            .WithPaths(Arguments.Where(argument => argument.Name is "Path" or "BackupPath").Select(argument => argument.Value as string));
        return PipedTo is null ? command : command.Append($"| {PipedTo}");
    }
}
