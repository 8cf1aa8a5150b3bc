namespace EtcdHa.Core.Spec.Topology;

/// <summary>The one command that updates a topology file and its staging folder from the hosts.</summary>
internal static class RefreshCommand
{
    /// <summary>The command as text that can be pasted into PowerShell.</summary>
    /// <param name="topology">The stale topology. One that was not read from a file is referred to as <c>$topology</c>.</param>
    /// <param name="stagingPath">The staging folder, absolute.</param>
    public static string For(EtcdTopology topology, string stagingPath)
        => $"$topology = {(topology.Path is { } path ? $"Import-EtcdTopology {Quote(path)}" : "$topology")} | "
            + $"Import-EtcdCluster -Refresh -StagingPath {Quote(stagingPath)}";

    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
