namespace EtcdHa.Core.Spec.Topology;

/// <summary>Builds the command that updates a topology file and its staging folder from the hosts.</summary>
internal static class RefreshCommand
{
    /// <summary>Returns the command as text that can be pasted into PowerShell.</summary>
    /// <param name="topology">The stale topology. If it was not read from a file, the command refers to it as <c>$topology</c>.</param>
    /// <param name="stagingPath">The absolute path of the staging folder.</param>
    public static string For(EtcdTopology topology, string stagingPath)
        => $"$topology = {(topology.Path is { } path ? $"Import-EtcdTopology {Quote(path)}" : "$topology")} | "
            + $"Import-EtcdCluster -Refresh -StagingPath {Quote(stagingPath)}";

    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
