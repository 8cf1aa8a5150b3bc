namespace EtcdHa;

/// <summary>The tool that generates the static pod manifest.</summary>
public enum EtcdManifestGenerator
{
    /// <summary>
    /// EtcdHa generates the manifest. The result is byte-identical to the output of kubeadm for the topology's Kubernetes version.
    /// </summary>
    Native,

    /// <summary><c>kubeadm init phase etcd local</c>, run on the host with the copied configuration.</summary>
    Kubeadm,
}
