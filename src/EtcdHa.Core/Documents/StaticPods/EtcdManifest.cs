using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Writes the etcd static pod manifest. The output is byte for byte what <c>kubeadm init phase etcd local</c> writes for the topology's
/// Kubernetes version and the configuration from <see cref="KubeadmConfigWriter"/> (kubeadm phases/etcd/local.go).
/// </summary>
internal static class EtcdManifest
{
    /// <summary>Returns the text of <c>etcd.yaml</c>, with LF line endings.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string Write(EtcdTopology topology, EtcdMember member)
        => EtcdPodWriter.Write(EtcdPodSpec.Of(KubeadmEtcdConfig.Of(topology, member)));
}
