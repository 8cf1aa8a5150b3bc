using System.Text.RegularExpressions;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Host;

/// <summary>The command of an unfinished migration, as the hosts record it with <see cref="OperationRecord"/>.</summary>
/// <param name="NewMembers">The members in -NewMember, each as name=address.</param>
/// <param name="HasMoreSettings">Whether the command had settings that the record lacks, so that the text alone cannot repeat it.</param>
internal sealed partial record MigrationRecord(IReadOnlyList<string> NewMembers, bool KeepsOldMembers, bool HasMoreSettings)
{
    public static string TextOf(EtcdMember member) => $"{member.Name}={member.Address}";

    /// <summary>Returns null if the text is not the record of a migration.</summary>
    public static MigrationRecord? Parse(string? text) => Command().Match(text ?? "") is { Success: true } match
        ? new([.. match.Groups["member"].Captures.Select(c => c.Value)], match.Groups["keep"].Success, match.Groups["more"].Success)
        : null;

    public bool Adds(EtcdMember member) => NewMembers.Contains(TextOf(member));

    public override string ToString() => $"Move-EtcdCluster -NewMember {string.Join(", ", NewMembers.Select(CommandText.Quote))}"
        + (KeepsOldMembers ? " -KeepOldMembers" : "") + (HasMoreSettings ? " # with more settings" : "");

    [GeneratedRegex(@"^Move-EtcdCluster -NewMember (?:'(?<member>[\w.-]+=[0-9a-fA-F.:]+)'(?:, )?)+"
        + "(?<keep> -KeepOldMembers)?(?<more> # with more settings)?$")]
    private static partial Regex Command();
}
