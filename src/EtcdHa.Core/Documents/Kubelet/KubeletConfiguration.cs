using System.Text.Json;
using System.Text.Json.Nodes;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// The KubeletConfiguration: fields and order as on the page, then what was asked for beside them. Authentication and authorization are off
/// because their defaults ask an API server, which is not there: <c>no client provided, cannot use webhook authentication</c>
/// (kubernetes/kubernetes#68939). That is safe only as the kubelet listens on 127.0.0.1.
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

    /// <summary>Refuses settings that no kubelet could be given here, before any host is asked.</summary>
    /// <exception cref="EtcdHostException"><c>KubeletSettingInvalid</c>, <c>KubeletSettingReserved</c>.</exception>
    public static void Check(string setting) => KubeletFields.Check(new EtcdKubeletOptions { Settings = setting });

    /// <summary>True when the settings turn a field off that is on by default.</summary>
    public static bool TurnsOff(string? setting, string field)
        => KubeletFields.Parse(setting)[field] is JsonValue value && value.GetValueKind() == JsonValueKind.False;
}
