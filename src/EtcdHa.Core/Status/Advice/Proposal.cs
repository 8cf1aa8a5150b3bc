using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>A cmdlet or a manual task that may resolve a finding. <see cref="Planner"/> decides when it applies.</summary>
/// <param name="Description">What the step does. <see cref="ShellSteps.Hosts"/> stands for the names of the members.</param>
/// <param name="Cmdlet">Null for a manual task.</param>
internal sealed record Proposal(Message Description, CmdletCall? Cmdlet)
{
    private readonly EtcdActionKind? _kind;

    public Proposal(Message description, string cmdlet, ChangeRequest? request = null)
        : this(description, new CmdletCall(cmdlet, request))
    {
    }

    /// <summary>By default, the kind of the request.</summary>
    public EtcdActionKind Kind { get => _kind ?? RequestArguments.KindOf(Request); init => _kind = value; }

    /// <summary>Why the step cannot be taken now; null if nothing is known to block it.</summary>
    public string? Blocker { get; init; }

    /// <summary>The hosts and the shell commands of a manual task.</summary>
    public Message Instructions { get; init; } = Message.Empty;

    /// <summary>What a manual task and its commands do. A cmdlet needs none, except for what it cannot check itself.</summary>
    public Effect Effects { get => field | Instructions.Effects; init; }

    /// <summary>The only etcd manifest that the step leaves in the kubelet's folder; null if it does not choose one.</summary>
    public string? Manifest { get; init; }

    /// <inheritdoc cref="OrElse"/>
    public Proposal? Alternative { get; init; }

    /// <inheritdoc cref="Behind"/>
    public PreferredStep? Preferred { get; init; }

    /// <summary>The rest of the procedure that this step begins. No status checks it, so its commands must guard themselves.</summary>
    public Message Sequel { get; init; } = Message.Empty;

    /// <summary>The most general one comes first.</summary>
    public IReadOnlyList<Condition> Conditions { get; init; } = [];

    public EtcdActionCondition Answers => Conditions.Aggregate(EtcdActionCondition.None, (all, one) => all | one.Question.Answer);

    public IReadOnlyList<EtcdMember> Members { get; init; } = [];

    /// <summary>Null for a manual task, and for a cmdlet that changes no host.</summary>
    public ChangeRequest? Request => Cmdlet?.Request;

    /// <summary>Whether the cmdlet has arguments besides those of its request, or had them before <see cref="ByHand"/>.</summary>
    public bool HasArguments { get => field || Cmdlet?.Arguments.Count > 0; private init; }

    /// <summary>Whether the command would help. <see cref="Request"/> decides whether it would be refused.</summary>
    public bool Helps { get; init; } = true;

    /// <summary>The data that is given up. Only <see cref="Discarding"/> sets it, so such a proposal always has a condition.</summary>
    public string DataLoss { get; private init; } = "";

    public bool LosesData => DataLoss.Length > 0;

    public bool IsBlocked => Blocker is not null;

    private CmdletCall RequiredCmdlet => Cmdlet ?? throw new InvalidOperationException("A manual task has no cmdlet.");

    /// <summary>Adds an argument to the cmdlet.</summary>
    public Proposal With(string name, object value)
        => this with { Cmdlet = RequiredCmdlet with { Arguments = [.. RequiredCmdlet.Arguments, (name, value)] } };

    public Proposal WithRequest(ChangeRequest request) => this with { Cmdlet = RequiredCmdlet with { Request = request } };

    public bool Has(Effect anyOf) => (Effects & anyOf) != 0;

    /// <summary>Adds another way to the same end, which the planner takes if this one does not help or cannot run.</summary>
    public Proposal OrElse(Proposal other) => this with { Alternative = Alternative?.OrElse(other) ?? other };

    /// <summary>Postpones the step with a condition, unless the preferred step cannot run.</summary>
    /// <param name="hasFailed">Null to leave the step out instead.</param>
    public Proposal Behind(Proposal preferred, Condition? hasFailed) => this with { Preferred = new(preferred, hasFailed) };

    public Proposal As(EtcdActionKind kind) => this with { Kind = kind };

    /// <summary>Keeps an earlier blocker.</summary>
    public Proposal Blocked(string reason) => this with { Blocker = Blocker ?? reason };

    public Proposal AllowingQuorumLoss() => WithRequest(Request! with { MayLoseQuorum = true });

    public Proposal When(bool helps) => this with { Helps = Helps && helps };

    /// <param name="task">What the operator must do before the command, as one or more sentences.</param>
    public Proposal After(Message task) => this with { Description = task, Cmdlet = RequiredCmdlet with { FollowsManualTask = true } };

    /// <summary>Returns a copy that applies only if the operator confirms a condition.</summary>
    public Proposal If(Condition condition) => this with
    {
        Conditions = Conditions.Contains(condition) ? Conditions : [condition, .. Conditions],
        Alternative = Alternative?.If(condition),
    };

    /// <summary>
    /// Returns a copy that gives up data. The condition asks what EtcdHa cannot observe, and what the operator can answer.
    /// </summary>
    /// <param name="data">The words after "You lose".</param>
    public Proposal Discarding(string data, Condition condition)
        => If(condition) with { DataLoss = data, Alternative = Alternative?.Discarding(data, condition) };

    /// <summary>Returns a copy that prepares another step. It loses nothing, so it lacks that step's questions about data.</summary>
    public Proposal Preparing(Proposal step)
    {
        const EtcdActionCondition AboutHosts = EtcdActionCondition.HostIsGone | EtcdActionCondition.NoOtherMemberExists;
        IEnumerable<Condition> inherited = step.Conditions.Where(one => one.Postpones || AboutHosts.HasFlag(one.Question.Answer));
        return this with { Conditions = [.. inherited.Union(Conditions)] };
    }

    /// <summary>Returns a copy whose description ends with a sentence about a side effect.</summary>
    public Proposal Noting(Message sentence) => this with { Description = Description + " " + sentence };

    /// <summary>Returns a copy with further commands, which name their hosts.</summary>
    public Proposal Then(Message instructions) => this with { Instructions = Instructions + instructions };

    /// <summary>Returns the same step as a manual task.</summary>
    public Proposal ByHand(Message instructions)
    {
        bool keepsMembers = Members.Count > 0 || Request is RestoreRequest;
        return this with
        {
            Cmdlet = null,
            Instructions = instructions,
            Members = keepsMembers ? Members : Request!.Targets,

            // These two would otherwise be lost with the cmdlet.
            Kind = Kind,
            HasArguments = HasArguments,
        };
    }

    public EtcdAction ToAction(StatusFacts facts, EtcdActionTiming timing)
    {
        EtcdAction action = new()
        {
            Condition = Answers,
            Kind = Kind,
            Timing = timing,
            Clauses = [.. Conditions.Select(StepText.ToClause).OfType<string>()],
            OverwritesOlderCluster = Conditions.Any(condition => condition.Question == Questions.OlderClusterIsUnwanted),
            Task = WithMemberNames(Description),
            Details = WithMemberNames(Instructions),
            Sequel = WithMemberNames(Sequel),
            Key = (WithMemberNames(Description), WithMemberNames(Instructions), Blocker, new ConditionSet(Conditions)),
            Members = [.. Members.Select(m => m.Name)],
            DataLoss = TerminalText.Line(DataLoss, TerminalText.MaxSentence),
        };
        if (Blocker is not null)
        {
            // A blocked step shows no command that could be pasted.
            string blocker = TerminalText.Line(ErrorText.AsEvidence(Blocker.Trim()), TerminalText.MaxSentence);
            string task = action.Task.Summary("").TrimEnd();
            return action with { Blocker = blocker, Task = task, Details = Message.Empty, Sequel = Message.Empty };
        }

        if (Cmdlet is null)
        {
            return action;
        }

        EtcdTopology topology = Cmdlet.Topology ?? facts.Topology;
        CommandLine command = CommandLine(topology, facts.Staged.Path);
        if (Cmdlet.FollowsManualTask)
        {
            return action with { Details = "Then run:" + (Message)command };
        }

        return action with
        {
            Cmdlet = Cmdlet.Name,
            CommandLine = command,
            Parameters = Cmdlet.ToParameters(topology, facts.Staged.Path, namesMembers: Members.Count > 0),
            Key = (command, action.Key),
        };
    }

    public CommandLine CommandLine(EtcdTopology topology, string stagingPath)
        => RequiredCmdlet.ToCommandLine(topology, stagingPath, namesMembers: Members.Count > 0);

    private Message WithMemberNames(Message text) => ShellSteps.Naming(text, Members);
}

/// <summary>A step that the operator should try before another one.</summary>
/// <param name="HasFailed">The condition for the other step; null if the other step is left out while this one can run.</param>
internal sealed record PreferredStep(Proposal Step, Condition? HasFailed);
