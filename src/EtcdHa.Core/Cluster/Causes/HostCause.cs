namespace EtcdHa.Core.Cluster.Causes;

/// <summary>A fault on a member's host, or between the hosts.</summary>
/// <param name="Member">The member on whose host the commands run.</param>
/// <param name="Effects">What the remedy does, apart from its commands.</param>
/// <param name="Remedy">What to do. Only a remedy without commands names the host.</param>
internal sealed record HostCause(
    EtcdFindingId Id, EtcdMember Member, string Evidence, Effect Effects, Message Remedy, params IReadOnlyList<CommandLine> Commands)
{
    /// <summary>The names of the members that are down because of this fault. Empty without evidence that it stops etcd.</summary>
    public IReadOnlyList<string> Stops { get; init; } = [];

    /// <summary>The address that the host has, or connects from, instead of the member's; null if none is known.</summary>
    public string? NewAddress { get; init; }

    /// <summary>False if waiting can still help, as for a host that is booting or an image that is being pulled.</summary>
    public bool IsFinal { get; init; } = true;

    /// <summary>
    /// For a cause that only a log shows, the last such line with its time; otherwise null. The cause may have been fixed since, so a wait
    /// ends only if it is logged again.
    /// </summary>
    public string? Occurrence { get; init; }
}

/// <summary>The result of the checks for a member that is not healthy.</summary>
/// <param name="RuledOut">What the checks have found to be in order, such as "the ports".</param>
/// <param name="LastErrors">From etcd's log; empty if it has none.</param>
internal sealed record Examination(EtcdMember Member, IReadOnlyList<string> RuledOut, string LastErrors)
{
    /// <summary>What the host is doing, for a progress bar.</summary>
    public string Activity { get; init; } = "";

    /// <summary>The last line in the log of an etcd that has exited, with its time; otherwise null.</summary>
    public string? LastExit { get; init; }

    /// <summary><see cref="LastErrors"/> without their ages.</summary>
    public IReadOnlyList<string> Messages { get; init; } = [];

    public bool IsRunning { get; init; }

    public bool HasData { get; init; }
}

/// <summary>The result of a <see cref="CauseSearch"/>.</summary>
internal sealed record FoundCauses(IReadOnlyList<HostCause> Causes, IReadOnlyList<Examination> Examinations)
{
    public static FoundCauses None { get; } = new([], []);

    /// <summary>Why a host could not be inspected, by its address.</summary>
    public IReadOnlyDictionary<string, string> Failures { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether the members have DNS names, and no host could look up any of them.</summary>
    public bool HasNoLookup { get; init; }

    public Examination? ExaminationOf(EtcdMember member)
        => Examinations.FirstOrDefault(examined => examined.Member.Name == member.Name);

    /// <summary>Returns the first cause that keeps a member down; null if none was found.</summary>
    public HostCause? StoppingCauseOf(EtcdMember member) => Causes.FirstOrDefault(cause => cause.Stops.Contains(member.Name));

    public bool Has(EtcdFindingId id, EtcdMember member) => Causes.Any(cause => cause.Id == id && cause.Member.Name == member.Name);
}
