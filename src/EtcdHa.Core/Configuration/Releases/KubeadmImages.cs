using System.Collections.Immutable;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>The images of a Kubernetes version, as <c>kubeadm config images list</c> prints them (kubeadm images/images.go).</summary>
internal static class KubeadmImages
{
    /// <summary>kubeadm's default image repository before registry.k8s.io; kubernetes/kubernetes#109938.</summary>
    public const string OldRepository = "k8s.gcr.io";

    /// <summary>From this minor version on, the CoreDNS image is <c>coredns/coredns</c>, except in a custom image repository.</summary>
    private const int CoreDnsInFolderFrom = 21;

    /// <summary>From this minor version on, kubeadm lists the etcd image last, instead of CoreDNS.</summary>
    private const int EtcdLastFrom = 29;

    /// <summary>Returns the images in kubeadm's order, with the topology's etcd image.</summary>
    /// <param name="imageRepository">The cluster's image repository, or null for kubeadm's default.</param>
    /// <param name="kubeadm">The version of the kubeadm program, or null to use the topology's Kubernetes version.</param>
    /// <exception cref="EtcdTopologyException">The Kubernetes or kubeadm version is invalid or unknown.</exception>
    public static ImmutableArray<EtcdImageReference> All(
        EtcdTopology topology, string? imageRepository = null, KubernetesVersion? kubeadm = null)
    {
        var version = KubernetesVersion.Parse(topology.KubernetesVersion);
        KubernetesVersion program = kubeadm ?? version;
        KubernetesRelease release = KubernetesReleases.Find(program, topology.ImageTag);
        string defaultRepository = release.ImageRepository(program.Patch);
        string repository = imageRepository ?? defaultRepository;
        bool isInFolder = release.Minor >= CoreDnsInFolderFrom && repository == defaultRepository;
        EtcdImageReference Image(string name, string tag) => new()
        {
            Repository = $"{repository}/{name}",
            Tag = tag,
            KubernetesVersion = version.ToString(),
        };

        EtcdImageReference coreDns = Image(isInFolder ? "coredns/coredns" : "coredns", release.CoreDnsTags.At(program.Patch));
        EtcdImageReference pause = Image("pause", release.PauseTag);
        EtcdImageReference etcd =
            Etcd(topology with { ImageTag = topology.ImageTag ?? KubernetesReleases.EtcdTag(version, program) }, repository);
        string[] components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];
        return
        [
            .. components.Select(c => Image(c, version.ToString())),
            .. release.Minor >= EtcdLastFrom ? new[] { coreDns, pause, etcd } : [pause, etcd, coreDns],
        ];
    }

    public static bool IsEtcd(EtcdImageReference image) => image.Repository.EndsWith("/etcd", StringComparison.Ordinal);

    /// <param name="imageRepository">The image repository to use if the topology sets none, or null for kubeadm's default.</param>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static EtcdImageReference Etcd(EtcdTopology topology, string? imageRepository = null)
    {
        string tag = EtcdImage.TagOf(topology);
        return new()
        {
            Repository = (topology.ImageRepository ?? imageRepository ?? EtcdImage.RepositoryOf(topology))
                + "/" + (topology.ImageName ?? EtcdImage.DefaultName),
            Tag = tag,
            EtcdVersion = EtcdImage.VersionOf(tag)?.ToString(),
            KubernetesVersion = KubernetesVersion.Parse(topology.KubernetesVersion).ToString(),
        };
    }
}
