using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>Writes the static pod manifest of etcd, byte for byte what <c>kubeadm init phase etcd local</c> of the topology's Kubernetes
/// version writes for <see cref="KubeadmConfigWriter"/>'s configuration (K: phases/etcd/local.go).</summary>
internal static class EtcdManifest
{
    /// <summary>The text of <c>etcd.yaml</c>, with LF.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string Write(EtcdTopology topology, EtcdMember member)
        => EtcdPodWriter.Write(EtcdPodSpec.Of(KubeadmEtcdConfig.Of(topology, member)));
}
