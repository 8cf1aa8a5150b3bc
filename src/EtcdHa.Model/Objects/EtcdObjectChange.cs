namespace EtcdHa;

/// <summary>What has happened to a Kubernetes object since a snapshot was taken.</summary>
public enum EtcdObjectChange
{
    /// <summary>The object is only in the snapshot.</summary>
    Deleted,

    /// <summary>The object was deleted, and another one has its name. It has another UID, or was created later if encrypted.</summary>
    Replaced,

    /// <summary>The cluster has the same object, which was updated or restored.</summary>
    Changed,

    /// <summary>The object is only in the cluster.</summary>
    Created,
}
