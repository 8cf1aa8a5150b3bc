namespace EtcdHa.Core.Spec.Topology;

/// <summary>Builds the command that updates a topology file and its staging folder from the hosts.</summary>
internal static class RefreshCommand
{
    /// <summary>
    /// Returns an <c>Import-EtcdCluster -Refresh</c> command line that the user can paste into PowerShell to update a stale topology.
    /// </summary>
    /// <param name="topology">The stale topology. If it was not read from a file, the command refers to it as <c>$topology</c>.</param>
    /// <param name="stagingPath">The absolute path of the staging folder.</param>
    public static string For(EtcdTopology topology, string stagingPath)
        => $"$topology = {(topology.Path is { } path ? $"Import-EtcdTopology {Quote(path)}" : "$topology")} | "
            + $"Import-EtcdCluster -Refresh -StagingPath {Quote(stagingPath)}";

    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
