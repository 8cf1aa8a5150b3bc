using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>
/// Generates the kubeadm ClusterConfiguration that connects a control plane to this cluster. If <c>etcd.external</c> has certificate files,
/// kubeadm requires https URLs and all three files.
/// </summary>
internal static class ExternalConfigWriter
{
    public const string DefaultCaFile = EtcdTopology.DefaultCertificatesDirectory + "/etcd/ca.crt";

    public const string DefaultCertFile = EtcdTopology.DefaultCertificatesDirectory + "/apiserver-etcd-client.crt";

    public const string DefaultKeyFile = EtcdTopology.DefaultCertificatesDirectory + "/apiserver-etcd-client.key";

    /// <param name="apiVersion">v1beta3 or v1beta4. Null selects the newest that the control plane's kubeadm supports.</param>
    /// <exception cref="EtcdTopologyException">A version or a path is invalid. <c>ExternalConfigApiVersionUnsupported</c> if the API
    /// version is older than v1beta3.</exception>
    public static EtcdExternalConfig Write(
        EtcdTopology topology, string kubernetesVersion, string? apiVersion, string caFile, string certFile, string keyFile)
    {
        var version = KubernetesVersion.Parse(kubernetesVersion);
        KubernetesRelease release = KubernetesReleases.Find(version, topology.ImageTag);
        string api = apiVersion ?? release.ApiVersions[^1];
        KubeadmApiVersions.RequireSupported(api, release);
        if (api is not ("v1beta3" or "v1beta4"))
        {
            throw new EtcdTopologyException(EtcdError.ExternalConfigApiVersionUnsupported, api, release);
        }

        var config = new EtcdExternalConfig
        {
            Topology = topology,
            ApiVersion = api,
            Endpoints = topology.ClientUrls(),
            CaFile = SettingsRules.CanonicalPath("CA file", caFile),
            CertFile = SettingsRules.CanonicalPath("certificate file", certFile),
            KeyFile = SettingsRules.CanonicalPath("key file", keyFile),
            Content = "",
        };
        return config with { Content = Text(config, version) };
    }

    private static string Text(EtcdExternalConfig config, KubernetesVersion version)
    {
        var yaml = new YamlLines();
        KubeadmConfigWriter.Head(yaml, config.ApiVersion, "ClusterConfiguration");
        yaml.Line(0, $"kubernetesVersion: {version}");
        yaml.Line(0, "etcd:");
        yaml.Line(4, "external:");
        yaml.List(8, "endpoints", [.. config.Endpoints.Select(YamlText.Scalar)]);
        yaml.Text(8, "caFile", config.CaFile);
        yaml.Text(8, "certFile", config.CertFile);
        yaml.Text(8, "keyFile", config.KeyFile);
        return yaml.ToString();
    }
}
