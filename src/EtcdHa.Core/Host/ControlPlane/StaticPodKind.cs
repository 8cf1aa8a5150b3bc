using EtcdHa.Core.Documents.DesiredState;

namespace EtcdHa.Core.Host.ControlPlane;

/// <summary>A pod that the kubelet runs from a file.</summary>
/// <param name="Name">The name of the pod, of its container and of its process.</param>
/// <param name="Title">The name in a sentence.</param>
internal sealed record StaticPodKind(string Name, string Title, string ManifestPath)
{
    public static StaticPodKind Etcd { get; } = new("etcd", "etcd", MemberItems.ManifestPath);

    public static StaticPodKind ApiServer { get; } = new("kube-apiserver", "the API server", ApiServerFacts.Path);

    public override string ToString() => Title;
}
