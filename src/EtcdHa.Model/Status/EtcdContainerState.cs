namespace EtcdHa;

/// <summary>The state of a member's etcd container on its host.</summary>
public enum EtcdContainerState
{
    /// <summary>The host could not be inspected.</summary>
    Unknown,

    /// <summary>The host has no etcd manifest, so the kubelet does not start etcd.</summary>
    Absent,

    /// <summary>The manifest exists, but etcd is not running. etcd is about to start or is crash-looping.</summary>
    Starting,

    /// <summary>etcd is running.</summary>
    Running,
}
