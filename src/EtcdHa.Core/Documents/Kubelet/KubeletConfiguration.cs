using System.Text.Json;
using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Writes the KubeletConfiguration: the fields of the kubeadm guide, then the user's settings. Webhook authentication and authorization are
/// disabled because they need an API server (kubernetes/kubernetes#68939). That is safe only because the kubelet listens on 127.0.0.1.
/// </summary>
internal static class KubeletConfiguration
{
    /// <exception cref="EtcdHostException"><c>KubeletSettingInvalid</c>, <c>KubeletSettingReserved</c>.</exception>
    public static string Write(KubeletOptions options, KubeletSettings settings)
    {
        string endpoint = settings.ContainerRuntimeEndpoint ?? KubeletSettings.GuideEndpoint;
        var lines = new YamlLines();
        lines.Fields(0, KubeletFields.Configuration(settings.CgroupDriver, endpoint, options.ManifestDirectory, options.Setting));
        return lines.ToString();
    }

    /// <summary>Rejects invalid or reserved kubelet settings before any host is contacted.</summary>
    /// <exception cref="EtcdHostException"><c>KubeletSettingInvalid</c>, <c>KubeletSettingReserved</c>.</exception>
    public static void Check(string setting) => KubeletFields.Check(new EtcdKubeletOptions { Settings = setting });

    /// <summary>Checks whether the user's kubelet settings set a KubeletConfiguration field to false.</summary>
    public static bool TurnsOff(string? setting, string field)
        => KubeletFields.Parse(setting)[field] is JsonValue value && value.GetValueKind() == JsonValueKind.False;
}
