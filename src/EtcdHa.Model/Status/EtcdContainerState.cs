namespace EtcdHa;

/// <summary>What the kubelet makes of a member's etcd on its host.</summary>
public enum EtcdContainerState
{
    /// <summary>The host could not be looked at.</summary>
    Unknown,

    /// <summary>There is no manifest, so that the kubelet starts none.</summary>
    Absent,

    /// <summary>The manifest is there and no etcd runs: it is about to start, or fails at each start.</summary>
    Starting,

    /// <summary>It runs.</summary>
    Running,
}
