namespace EtcdHa;

/// <summary>The program that a log entry is about.</summary>
public enum EtcdLogSource
{
    /// <summary>etcd, in a static pod or as a systemd service.</summary>
    Etcd,

    /// <summary>The kubelet.</summary>
    Kubelet,
}
