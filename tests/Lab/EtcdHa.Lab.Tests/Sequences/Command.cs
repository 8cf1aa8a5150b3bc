using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>A kind of step that runs a cmdlet.</summary>
/// <param name="Name">The name of the step in a script.</param>
/// <param name="Weight">How often the generator chooses the command when no fault suggests one. Slow commands have a low weight.</param>
/// <param name="Phases">About how many phases the command has. A kill point is chosen from them.</param>
/// <param name="Text">The PowerShell text; null if the command does not apply to the current state.</param>
/// <param name="IsDone">What the observer must see after the command has reported success (rule e).</param>
internal sealed record Command(string Name, int Weight, int Phases, Func<Call, string?> Text, Func<Call, Observation, bool> IsDone);

/// <summary>The arguments of one run of a <see cref="Command"/>, taken from the files of the workstation that runs it. The number
/// of the step is used for names and values that must differ from all earlier ones.</summary>
internal sealed record Call(
    Step Step, int Number, TopologyFile Topology, Observation Before, IReadOnlyList<LabHost> FreeHosts, string Backups, string Snapshot)
{
    public Member[] Targets => Topology.At(Step.Members);

    /// <summary>The target of a command that takes only one member.</summary>
    public Member Member => Targets[0];

    public string MemberOption => Step.Members.Length == 0 ? "" : $" -Member {string.Join(", ", Targets.Select(member => member.Name))}";

    public Member[] Unreachable => [.. Topology.Members.Where(member => !Before[member.Host].IsReachable)];

    /// <summary>The topology file of the latest drill; null if there was none.</summary>
    public string? Drill { get; init; }

    /// <summary>The highest revision in the cluster's backups on the workstation after the command.</summary>
    public Func<long> BestBackup { get; init; } = () => 0;

    /// <summary>The topology file after the command.</summary>
    public Func<TopologyFile> Current { get; init; } = () => Topology;

    public string RestoreOptions
    {
        get
        {
            // The snapshot may name hosts that have left the cluster since.
            IEnumerable<LabHost> left = SavedMembers.Select(saved => saved.Host).Except(Topology.Members.Select(member => member.Host))
                .Where(host => Before.Listed(host) is null);
            string[] lost = [.. Unreachable.Select(member => member.Name), .. left.Select(host => host.Address)];
            return "-ClusterName prod" + (lost.Length == 0 ? "" : $" -LostMember {string.Join(", ", lost)}")
                + (Topology.IsGuessed && Before.MissingFrom(Topology) is null ? " -ConfirmMemberList" : "");
        }
    }

    /// <summary>The members in the topology that was saved with the snapshot.</summary>
    public IReadOnlyList<Member> SavedMembers
    {
        get
        {
            string saved = Path.ChangeExtension(Snapshot, "cluster/topology.yaml");
            return File.Exists(saved) ? TopologyFile.Read(saved).Members : [];
        }
    }

    public bool AllTargets(Observation after, Func<HostFacts, bool> holds) => Targets.All(member => holds(after[member.Host]));

    public bool AllMembers(Observation after, Func<HostFacts, bool> holds) => Topology.Members.All(member => holds(after[member.Host]));
}
