namespace EtcdHa.Commands;

/// <summary>The two parameter sets of a cmdlet that takes a topology and one more positional argument.</summary>
internal static class ParameterSets
{
    /// <summary>The topology is the first argument: <c>Backup-EtcdCluster ./etcd.yaml ./backups</c>. This must be the default set,
    /// which PowerShell tries first.</summary>
    public const string TopologyFirst = nameof(TopologyFirst);

    /// <summary>The topology comes from the pipeline: <c>$topology | Backup-EtcdCluster ./backups</c>.</summary>
    public const string TopologyPiped = nameof(TopologyPiped);
}
