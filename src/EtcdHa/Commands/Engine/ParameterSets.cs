namespace EtcdHa.Commands;

/// <summary>
/// The names of the parameter sets for cmdlets that take a topology and a second positional argument. The topology is either the first
/// argument or comes from the pipeline.
/// </summary>
internal static class ParameterSets
{
    /// <summary>The topology is the first argument: <c>Backup-EtcdCluster ./etcd.yaml ./backups</c>. This must be the default set,
    /// which PowerShell tries first.</summary>
    public const string TopologyFirst = nameof(TopologyFirst);

    /// <summary>The topology comes from the pipeline: <c>$topology | Backup-EtcdCluster ./backups</c>.</summary>
    public const string TopologyPiped = nameof(TopologyPiped);
}
