using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The fields of a topology file that the observer needs, read without the module's code.</summary>
internal sealed partial record TopologyFile(IReadOnlyList<Member> Members, string? CaKeyHost, bool HasControlPlane)
{
    public string ClusterId { get; init; } = "";

    public string Uid { get; init; } = "";

    public bool IsGuessed { get; init; }

    public static TopologyFile Read(string path)
    {
        string text = File.ReadAllText(path).Replace("\"", "", StringComparison.Ordinal);
        return new(
            [.. MemberEntry().Matches(text).Select(entry => new Member(entry.Groups["name"].Value, HostAt(entry.Groups["address"].Value)))],
            CaKeyEntry().Match(text) is { Success: true } key ? key.Groups["name"].Value : null,
            text.Contains("\ncontrolPlane:", StringComparison.Ordinal))
        {
            ClusterId = Field("clusterId"),
            Uid = Field("clusterUid"),
            IsGuessed = Field("memberListGuessed") == "true",
        };

        string Field(string name) => text.Split($"\n{name}: ") is [_, string rest] ? rest.Split('\n')[0] : "";
    }

    public static LabHost HostAt(string address) => LabEnvironment.AllHosts().Single(host => host.Address == address);

    /// <summary>The members at the positions of a step.</summary>
    public Member[] At(int[] positions)
        => positions.Length == 0 ? [.. Members] : [.. positions.Select(position => Members[position % Members.Count]).Distinct()];

    [GeneratedRegex(@"- name: (?<name>\S+)\s+address: (?<address>\S+)", RegexOptions.None, 1000)]
    private static partial Regex MemberEntry();

    [GeneratedRegex(@"^caKeyHost: (?<name>\S+)", RegexOptions.Multiline, 1000)]
    private static partial Regex CaKeyEntry();
}

internal sealed record Member(string Name, LabHost Host);
