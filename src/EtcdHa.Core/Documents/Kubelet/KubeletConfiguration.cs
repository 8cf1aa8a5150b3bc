using System.Text.Json;
using System.Text.Json.Nodes;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Writes the KubeletConfiguration file of an etcd host. The file starts with the fields that the kubeadm HA etcd guide sets, followed by
/// the user's settings. The file disables the kubelet's webhook authentication and authorization. Both features need an API server, and the
/// standalone kubelet on an etcd host has none (kubernetes/kubernetes#68939). Disabling the features is safe only because the kubelet
/// listens on 127.0.0.1.
/// </summary>
internal static class KubeletConfiguration
{
    /// <summary>Returns the YAML text of the KubeletConfiguration file.</summary>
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
