using EtcdHa.Core.Staging;

namespace EtcdHa.Completion;

/// <summary>What a cmdlet needs from the results of an earlier command that are given as its topology.</summary>
/// <param name="Members">The names of the members; null if a result describes the whole cluster.</param>
internal sealed record EarlierResults(EtcdTopology Topology, string[]? Members, string? StagingPath, EtcdFailedMember[] FailedMembers)
{
    /// <summary>The results that come from Test-EtcdHost.</summary>
    public EtcdHostCheck[] HostChecks { get; private init; } = [];

    /// <summary>Reads one result, or an array of results. Returns null for any other value.</summary>
    /// <exception cref="EtcdTopologyException"><c>ResultsOfSeveralClusters</c>.</exception>
    public static EarlierResults? Of(object? value)
    {
        object?[] items = value.Unwrapped() as object?[] ?? [value];

        // A backup names the cluster that it came from, which need not be the cluster to work on.
        if (items.Length == 0 || !items.All(item => item.Unwrapped() is ICompactJson and not EtcdBackup))
        {
            return null;
        }

        PSObject[] results = [.. items.Select(PSObject.AsPSObject)];
        if (!results.All(result => Property(result, nameof(Topology)) is EtcdTopology))
        {
            return null;
        }

        var topologies = results.Select(result => (EtcdTopology)Property(result, nameof(Topology))!).ToArray();
        string?[] folders = [.. results.Select(result => Property(result, nameof(StagingPath)) as string).Distinct()];
        if (folders.Length > 1 || !topologies.All(other => TopologyComparison.AreEqual(topologies[0], other)))
        {
            throw new EtcdTopologyException(EtcdError.ResultsOfSeveralClusters);
        }

        string[][] members = [.. results.Select(MembersOf)];
        return new(
            topologies[0],
            members.Any(names => names.Length == 0) ? null : [.. members.SelectMany(names => names).Distinct()],
            folders[0],
            [.. results.Select(result => result.BaseObject).OfType<EtcdMemberResult>().SelectMany(result => result.FailedMembers)])
        {
            HostChecks = [.. results.Select(result => result.BaseObject).OfType<EtcdHostCheck>()],
        };
    }

    private static object? Property(PSObject result, string name) => result.Properties[name]?.Value;

    private static string[] MembersOf(PSObject result) => LanguagePrimitives.ConvertTo<string[]?>(Property(result, "Member")) ?? [];
}
