namespace EtcdHa;

/// <summary>How the keys of a snapshot are grouped. Every key is in one group of each kind.</summary>
public enum EtcdSnapshotGrouping
{
    /// <summary>By Kubernetes resource type. Other keys are grouped by their first path segment.</summary>
    Resource,

    /// <summary>By Kubernetes namespace.</summary>
    Namespace,
}
