namespace EtcdHa.Commands;

/// <summary>Ends the work on a cluster before its first change, because other clusters have reached the failure limit.</summary>
internal sealed class ClusterSkippedException : Exception;
