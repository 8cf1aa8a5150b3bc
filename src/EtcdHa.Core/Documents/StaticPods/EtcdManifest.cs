using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Writes the etcd static pod manifest. The manifest is byte for byte the same as the output of <c>kubeadm init phase etcd local</c>
/// (kubeadm source: phases/etcd/local.go). This holds when kubeadm has the topology's Kubernetes version and reads the configuration file
/// that <see cref="KubeadmConfigWriter"/> writes.
/// </summary>
internal static class EtcdManifest
{
    /// <summary>Returns the text of <c>etcd.yaml</c>, with LF line endings.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string Write(EtcdTopology topology, EtcdMember member)
        => EtcdPodWriter.Write(EtcdPodSpec.Of(KubeadmEtcdConfig.Of(topology, member)));
}
