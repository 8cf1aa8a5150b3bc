using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>
/// Writes a member's kubeadm configuration, with the field order, quoting and indentation of the kubeadm guide. InitConfiguration holds the
/// member's name and address. Without it, every member's certificates would get those of the machine that runs kubeadm
/// (kubernetes/website#31287).
/// </summary>
internal static class KubeadmConfigWriter
{
    /// <summary>Returns the text of kubeadmcfg.yaml. It is deterministic, has LF line endings and omits kubeadm's defaults.</summary>
    /// <param name="clusterConfigurationOnly">Omits InitConfiguration, as the kubeadm guide did for v1beta1 and v1beta2.</param>
    /// <exception cref="EtcdTopologyException"><c>ClusterConfigurationOnlyUnsupported</c>. <c>KubeadmApiVersion…</c>: kubeadm does not
    /// support the API version, or the API version cannot express a setting.</exception>
    public static string Write(EtcdTopology topology, EtcdMember member, bool clusterConfigurationOnly = false)
    {
        CheckShape(topology, clusterConfigurationOnly);
        KubeadmApiVersions.Check(topology.For(member), KubernetesReleases.Of(topology));
        return Write(KubeadmEtcdConfig.Of(topology, member), clusterConfigurationOnly);
    }

    internal static string Write(KubeadmEtcdConfig config, bool clusterConfigurationOnly)
    {
        var yaml = new YamlLines();
        if (!clusterConfigurationOnly)
        {
            Init(yaml, config);
            yaml.Line(0, "---");
        }

        Cluster(yaml, config);
        return yaml.ToString();
    }

    /// <exception cref="EtcdTopologyException"><c>ClusterConfigurationOnlyUnsupported</c>.</exception>
    public static void CheckShape(EtcdTopology topology, bool clusterConfigurationOnly)
    {
        if (clusterConfigurationOnly && !CanOmitInitConfiguration(topology))
        {
            throw new EtcdTopologyException(EtcdError.ClusterConfigurationOnlyUnsupported, KubeadmApiVersions.Of(topology));
        }
    }

    public static bool CanOmitInitConfiguration(EtcdTopology topology) => KubeadmApiVersions.Of(topology) is "v1beta1" or "v1beta2";

    internal static void Head(YamlLines yaml, string apiVersion, string kind)
    {
        yaml.Line(0, $"apiVersion: \"{KubeadmApiVersions.Group}/{apiVersion}\"");
        yaml.Line(0, "kind: " + kind);
    }

    private static void Init(YamlLines yaml, KubeadmEtcdConfig config)
    {
        string address = config.AdvertiseAddress!;
        Head(yaml, config.ApiVersion, "InitConfiguration");
        yaml.Line(0, "nodeRegistration:");
        yaml.Text(4, "name", config.NodeName);
        yaml.Line(0, "localAPIEndpoint:");
        yaml.Line(4, "advertiseAddress: " + (IpLiteral.IsIPv6(address) ? YamlText.Quoted(address) : address));
        if (config is { HasLists: true, HealthCheckTimeout: not null })
        {
            yaml.Line(0, "timeouts:");
            yaml.Duration(4, "controlPlaneComponentHealthCheck", config.HealthCheckTimeout);
        }
    }

    // Topology validation has already rejected the settings that the API version does not support.
    private static void Cluster(YamlLines yaml, KubeadmEtcdConfig config)
    {
        Head(yaml, config.ApiVersion, "ClusterConfiguration");
        yaml.Text(0, "kubernetesVersion", config.KubernetesVersion);
        yaml.Text(0, "imageRepository", config.ClusterImageRepository);
        yaml.Text(0, "certificatesDir", config.CertificatesDirectory);
        yaml.Text(0, "encryptionAlgorithm", config.EncryptionAlgorithm);
        yaml.Duration(0, "certificateValidityPeriod", config.CertificateValidityPeriod);
        yaml.Duration(0, "caCertificateValidityPeriod", config.CaCertificateValidityPeriod);
        if (config is { HasLists: false, HealthCheckTimeout: not null })
        {
            yaml.Line(0, "apiServer:");
            yaml.Duration(4, "timeoutForControlPlane", config.HealthCheckTimeout);
        }

        yaml.Line(0, "etcd:");
        yaml.Line(4, "local:");
        yaml.Text(8, "imageRepository", config.ImageRepository);
        yaml.Text(8, "imageTag", config.ImageTag);
        yaml.Text(8, "dataDir", config.DataDirectory);
        yaml.List(8, "serverCertSANs", [.. config.ServerCertSans.Select(YamlText.Quoted)]);
        yaml.List(8, "peerCertSANs", [.. config.PeerCertSans.Select(YamlText.Quoted)]);
        if (config.HasLists)
        {
            ArgumentFields.Write(yaml, 8, config.ExtraArgs);
            EnvironmentFields.Write(yaml, 8, config.ExtraEnvs);
            return;
        }

        // Before v1beta4, extraArgs is a map, so each argument can appear only once.
        yaml.Line(8, "extraArgs:");
        foreach (EtcdNameValue argument in config.ExtraArgs)
        {
            yaml.Text(12, YamlText.Scalar(argument.Name), argument.Value);
        }
    }
}
