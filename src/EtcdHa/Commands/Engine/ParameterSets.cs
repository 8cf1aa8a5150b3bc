namespace EtcdHa.Commands;

/// <summary>
/// The names of the PowerShell parameter sets for cmdlets that take a topology and one more positional argument. In one set, the topology
/// is the first argument. In the other set, the topology comes from the pipeline.
/// </summary>
internal static class ParameterSets
{
    /// <summary>
    /// The parameter set in which the topology is the first argument, as in <c>Backup-EtcdCluster ./etcd.yaml ./backups</c>. A cmdlet must
    /// declare this set as its default parameter set, so that PowerShell tries this set first.
    /// </summary>
    public const string TopologyFirst = nameof(TopologyFirst);

    /// <summary>The parameter set in which the topology comes from the pipeline: <c>$topology | Backup-EtcdCluster ./backups</c>.</summary>
    public const string TopologyPiped = nameof(TopologyPiped);
}
