namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// Predicts the result of kubeadm's preflight check ExternalEtcdVersion. That check fails if the version of the external etcd is too old.
/// </summary>
internal static class ExternalEtcdMinimum
{
    /// <summary>Returns null if kubeadm accepts the topology's etcd version, or if the image tag contains no version.</summary>
    /// <param name="kubernetesVersion">The Kubernetes version of the control plane.</param>
    /// <exception cref="EtcdTopologyException">A Kubernetes version is invalid or unknown.</exception>
    public static string? Warning(EtcdTopology topology, string kubernetesVersion)
    {
        var kubeadm = KubernetesVersion.Parse(kubernetesVersion);
        Version minimum = KubernetesReleases.Find(kubeadm, topology.ImageTag).MinimumExternalEtcd.At(kubeadm.Patch);
        if (EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is not { } etcd || etcd >= minimum)
        {
            return null;
        }

        // Do not recommend kubeadm's exact minimum, because that release may have no image and has more known defects.
        Version advised = KubernetesReleases.NewestEtcd(minimum.Minor)!;
        return $"kubeadm {kubeadm} requires an external etcd of version {minimum} or newer, but the topology has etcd {etcd}. kubeadm init "
            + $"will fail its preflight check ExternalEtcdVersion. Use a newer etcd, such as {advised}. For a running cluster, see "
            + "about_EtcdHa_UpgradeRollback. For a new cluster, run New-EtcdTopology with a newer -ImageTag.";
    }
}
