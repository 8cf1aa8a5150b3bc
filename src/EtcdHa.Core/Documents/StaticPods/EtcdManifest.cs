using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Generates the etcd static pod manifest, byte for byte as <c>kubeadm init phase etcd local</c> does (kubeadm source:
/// phases/etcd/local.go). To get the same output from kubeadm, use the topology's Kubernetes version and the configuration file from
/// <see cref="KubeadmConfigWriter"/>.
/// </summary>
internal static class EtcdManifest
{
    /// <summary>Returns the text of a member's static pod manifest (<c>etcd.yaml</c>), with LF line endings.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string Write(EtcdTopology topology, EtcdMember member)
        => EtcdPodWriter.Write(EtcdPodSpec.Of(KubeadmEtcdConfig.Of(topology, member)));
}
