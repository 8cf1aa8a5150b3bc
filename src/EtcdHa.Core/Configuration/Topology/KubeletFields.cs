using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Reads, writes and validates the <c>kubelet</c> field of a topology or a member.</summary>
internal static partial class KubeletFields
{
    public static readonly FieldTable<EtcdKubeletOptions> Table = new FieldTable<EtcdKubeletOptions>(() => new())
        .Text("dropInPath", k => k.DropInPath, (k, v) => k with { DropInPath = v })
        .Text("configPath", k => k.ConfigPath, (k, v) => k with { ConfigPath = v })
        .Choice("generation", k => k.Generation, (k, v) => k with { Generation = v })
        .Text("cgroupDriver", k => k.CgroupDriver, (k, v) => k with { CgroupDriver = v })
        .Text("containerRuntimeEndpoint", k => k.ContainerRuntimeEndpoint, (k, v) => k with { ContainerRuntimeEndpoint = v })
        .Custom(
            "settings", k => k.Settings,
            (k, map) => map.Json("settings") is { Count: > 0 } settings ? k with { Settings = settings.ToJsonString() } : k,
            (yaml, column, settings) => yaml.Fields(column, new JsonObject { ["settings"] = Parse(settings!) }));

    // Users must not set these fields, because EtcdHa checks the kubelet's health at the default address and port.
    private static readonly string[] HealthFields = ["healthzBindAddress", "healthzPort"];

    /// <exception cref="EtcdTopologyException"><c>KubeletOptionInvalid</c>.</exception>
    /// <exception cref="EtcdHostException"><c>KubeletSettingInvalid</c>, <c>KubeletSettingReserved</c>.</exception>
    public static void Check(EtcdKubeletOptions kubelet)
    {
        Require("dropInPath", kubelet.DropInPath, FilePath(), "/etc/systemd/system/kubelet.service.d/20-etcd.conf");
        Require("configPath", kubelet.ConfigPath, FilePath(), "/etc/kubernetes/kubelet-etcd.yaml");
        Require("cgroupDriver", kubelet.CgroupDriver, Driver(), "systemd, cgroupfs");
        Require("containerRuntimeEndpoint", kubelet.ContainerRuntimeEndpoint, Socket(), "unix:///run/containerd/containerd.sock");
        Configuration("", "", "", kubelet.Settings);

        static void Require(string field, string? value, Regex pattern, string example)
        {
            if (value is not null && !pattern.IsMatch(value))
            {
                throw new EtcdTopologyException(EtcdError.KubeletOptionInvalid, field, value, example) { Subject = value };
            }
        }
    }

    /// <summary>Returns the KubeletConfiguration: the kubeadm guide's fields in its order, followed by the user's settings.</summary>
    /// <exception cref="EtcdHostException"><c>KubeletSettingInvalid</c>, <c>KubeletSettingReserved</c>.</exception>
    public static JsonObject Configuration(string cgroupDriver, string runtimeEndpoint, string manifestDirectory, string? settings)
    {
        var fields = new JsonObject
        {
            ["apiVersion"] = "kubelet.config.k8s.io/v1beta1",
            ["kind"] = "KubeletConfiguration",
            ["authentication"] = new JsonObject
            {
                ["anonymous"] = new JsonObject { ["enabled"] = false },
                ["webhook"] = new JsonObject { ["enabled"] = false },
            },
            ["authorization"] = new JsonObject { ["mode"] = "AlwaysAllow" },
            ["cgroupDriver"] = cgroupDriver,
            ["address"] = "127.0.0.1",
            ["containerRuntimeEndpoint"] = runtimeEndpoint,
            ["staticPodPath"] = manifestDirectory,
        };
        Merge(Parse(settings), fields, "");
        return fields;
    }

    /// <summary>
    /// Returns, as JSON, the settings in a KubeletConfiguration that EtcdHa does not write by default. Returns null if there are no such
    /// settings, or if the configuration cannot be parsed.
    /// </summary>
    public static string? SettingsIn(string configuration)
    {
        try
        {
            YamlTree root = YamlTree.Parse(configuration);
            JsonObject found = YamlMapReader.Free("KubeletConfiguration", root);
            RemoveOwn(found, Configuration("", "", "", null));
            string? settings = found.Count > 0 ? found.ToJsonString() : null;
            Configuration("", "", "", settings);
            return settings;
        }
        catch (Exception e) when (e is YamlTreeException or EtcdHaException)
        {
            return null;
        }
    }

    /// <summary>Parses the user's settings from JSON. Null is an empty object.</summary>
    /// <exception cref="EtcdHostException"><c>KubeletSettingInvalid</c>: the text is not a JSON object.</exception>
    public static JsonObject Parse(string? settings)
    {
        try
        {
            return JsonNode.Parse(settings ?? "{}") as JsonObject ?? throw new EtcdHostException(EtcdError.KubeletSettingInvalid, settings);
        }
        catch (JsonException e)
        {
            throw new EtcdHostException(e, EtcdError.KubeletSettingInvalid, settings);
        }
    }

    private static void RemoveOwn(JsonObject found, JsonObject own)
    {
        foreach ((string name, JsonNode? value) in own)
        {
            if (found[name] is JsonObject inner && value is JsonObject ownInner)
            {
                RemoveOwn(inner, ownInner);
            }

            if (found[name] is not JsonObject { Count: > 0 })
            {
                found.Remove(name);
            }
        }
    }

    // The settings may come from a hashtable, which has no fixed order. Sort them, so that the file is always the same.
    private static void Merge(JsonObject given, JsonObject fields, string parent)
    {
        foreach ((string name, JsonNode? value) in given.OrderBy(f => f.Key, StringComparer.Ordinal))
        {
            string path = parent + name;
            if (value is null || (parent.Length == 0 && !FieldName().IsMatch(name)))
            {
                throw new EtcdHostException(EtcdError.KubeletSettingInvalid, path);
            }

            string? own = fields.Select(f => f.Key).Concat(parent.Length == 0 ? HealthFields : [])
                .FirstOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase));
            if (own is null)
            {
                RefuseNull(value);
                fields[name] = value.DeepClone();
            }
            else if (own == name && value is JsonObject inner && fields[name] is JsonObject into)
            {
                Merge(inner, into, path + ".");
            }
            else
            {
                throw new EtcdHostException(EtcdError.KubeletSettingReserved, path);
            }
        }
    }

    private static void RefuseNull(JsonNode value)
    {
        foreach ((string name, JsonNode? inner) in value as JsonObject ?? [])
        {
            RefuseNull(inner ?? throw new EtcdHostException(EtcdError.KubeletSettingInvalid, name));
        }
    }

    [GeneratedRegex(@"\A[a-z][A-Za-z0-9]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex FieldName();

    [GeneratedRegex(@"\A(/(?!\.\.?(/|\z))[^/\p{Cc}]+)+\z", RegexOptions.CultureInvariant)]
    private static partial Regex FilePath();

    [GeneratedRegex(@"\A(systemd|cgroupfs)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Driver();

    [GeneratedRegex(@"\Aunix:///[^\s\p{Cc}]*[^\s\p{Cc}/]\z", RegexOptions.CultureInvariant)]
    private static partial Regex Socket();
}
