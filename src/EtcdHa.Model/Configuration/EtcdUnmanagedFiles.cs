namespace EtcdHa;

/// <summary>The files that EtcdHa leaves as they are on hosts that someone else has set up.</summary>
[Flags]
public enum EtcdUnmanagedFiles
{
    /// <summary>EtcdHa manages all files.</summary>
    None = 0,

    /// <summary>The kubelet's drop-in and configuration. A host whose kubelet is not configured yet still gets EtcdHa's files.</summary>
    Kubelet = 1,

    /// <summary>The file kubeadmcfg.yaml in the SSH user's home directory. etcd does not use this file.</summary>
    KubeadmConfig = 2,
}
