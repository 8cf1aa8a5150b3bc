namespace EtcdHa;

/// <summary>A container runtime a kubelet can use.</summary>
public enum EtcdContainerRuntime
{
    /// <summary>containerd, through its CRI plugin.</summary>
    Containerd,

    /// <summary>CRI-O.</summary>
    CriO,

    /// <summary>Docker Engine, which the kubelet reaches through the CRI adapter cri-dockerd.</summary>
    CriDockerd,

    /// <summary>Docker Engine through the kubelet's built-in dockershim, which was removed in kubelet 1.24.</summary>
    Docker,
}
