using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>What an operator reads from one of the status's next steps, whether it has a command or printed instructions.</summary>
internal sealed partial record AdvisedStep(EtcdAction Action)
{
    /// <summary>Equal for a step that comes back unchanged.</summary>
    /// <remarks>An import from another node always has the same placeholder. Only its question shows which nodes are meant.</remarks>
    public string Text
        => Action is { Command.Length: > 0, Condition: not EtcdActionCondition.OtherMemberExists } ? Action.Command : Action.Description;

    public bool IsRestore => Action.Cmdlet == "Restore-EtcdCluster" || Says("snapshot restore /");

    public bool IsRepair => Action.Cmdlet == "Repair-EtcdMember" || Says(" member add ");

    public bool IsImport => Action.Cmdlet == "Import-EtcdCluster";

    public bool IsLastResort => Action.Condition.HasFlag(EtcdActionCondition.ProblemPersists);

    public bool NeedsSnapshot => Says("<snapshot>") || Says("Copy the snapshot to ");

    public bool AsksForNewHosts => Says("set up new hosts for ");

    public bool AsksToManageKubelet => Says("remove Kubelet from 'unmanaged'");

    public bool HasShellCommands => ShellAdvice.CommandsIn(Action.Description).Length > 0;

    /// <summary>False for a step such as "Check the network", which the operator only reads.</summary>
    public bool CanBePerformed => Action.Command.Length > 0 || HasShellCommands || AsksForNewHosts || AsksToManageKubelet;

    /// <summary>The member whose data a restore keeps; null if the source is a snapshot.</summary>
    public string? SourceMember => Action.Parameters.GetValueOrDefault("FromMember") as string ?? FirstGroup(DataDirectoryOf());

    /// <summary>The members that the step gives up.</summary>
    public IEnumerable<string> LostMembers => Action.Cmdlet is "Remove-EtcdMember" or "Repair-EtcdMember"
        ? Action.Members
        : Action.Parameters.GetValueOrDefault("LostMember") as IEnumerable<string> ?? [];

    public bool Says(string words) => Action.ToString().Contains(words, StringComparison.OrdinalIgnoreCase);

    public override string ToString() => $"[{Action.Condition}] {Action}";

    [GeneratedRegex(@"from the data directory of (?<value>\w+)", RegexOptions.None, 1000)]
    private static partial Regex DataDirectoryOf();

    private string? FirstGroup(Regex pattern)
        => pattern.Match(Action.Description) is { Success: true } match ? match.Groups["value"].Value : null;
}
