using System.Globalization;
using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// An etcd manifest in a form that can be compared with another one. The form ignores whatever does not affect etcd: the YAML formatting,
/// how and in which order the flags are passed, and where in the container the host's directories are mounted.
/// </summary>
internal sealed class EtcdPod
{
    private static readonly string[] OptionalSections = ["annotations", "env", "resources", "securityContext"];

    private readonly JsonObject _root;
    private readonly ObservedPod _observed;

    private EtcdPod(JsonObject root, ObservedPod observed)
    {
        _root = root;
        _observed = observed;
        IEnumerable<EtcdNameValue> variables = ArgumentRules.SettingsIn(observed.Environment);
        Settings = variables.Concat(observed.Flags).GroupBy(flag => flag.Name).ToDictionary(same => same.Key, same => same.Last().Value);
    }

    /// <summary>etcd's settings from the flags and the ETCD_* variables. Paths refer to the host's file system.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; }

    public string Image => _observed.Image ?? "";

    /// <summary>The user that etcd runs as. The container's security context overrides the pod's.</summary>
    public UnixUser User => new(SecurityId("runAsUser"), SecurityId("runAsGroup"));

    /// <summary>Whether the container starts etcd itself, and not through a shell or another program.</summary>
    public bool StartsEtcdDirectly => new PodFlags(ContainerOf(_root)).StartsEtcdDirectly;

    /// <summary>Empty if a script or a configuration file has the settings, because etcd may then get other ones.</summary>
    public IEnumerable<RejectedSetting> RejectedSettings => new PodFlags(ContainerOf(_root)).IsEditable
        ? [.. RejectedSetting.In(_observed.Flags, _observed.Environment, EtcdImage.VersionIn(Image)), .. FindFailingProbe()]
        : [];

    /// <summary>Parses a manifest. Returns null if the text is not a pod with a command.</summary>
    public static EtcdPod? Parse(string? manifest)
        => manifest is not null && ObservedPod.Read(manifest) is { } observed ? new(JsonOf(manifest), observed) : null;

    public static JsonObject JsonOf(string manifest) => YamlJson.Read(YamlTree.Parse(manifest))!.AsObject();

    public static JsonObject ContainerOf(JsonObject pod) => pod["spec"]!["containers"]![0]!.AsObject();

    /// <summary>Returns the pod without etcd's settings and image. Each call returns a new copy.</summary>
    public JsonObject Outline()
    {
        JsonObject pod = _root.DeepClone().AsObject();
        JsonObject container = ContainerOf(pod);
        MountAtHostPaths(container);
        container.Remove("command");
        container.Remove("args");
        container.Remove("image");
        if (container["env"] is JsonArray variables)
        {
            foreach (JsonNode? variable in variables.Where(IsSetting).ToList())
            {
                variables.Remove(variable);
            }
        }

        var metadata = pod["metadata"] as JsonObject;
        pod.Remove("status");
        metadata?.Remove("creationTimestamp");
        (metadata?["annotations"] as JsonObject)?.Remove(RestartedPod.Annotation);
        foreach (JsonObject parent in new[] { metadata, pod["spec"], container }.OfType<JsonObject>())
        {
            foreach (string name in parent.Where(IsEmpty).Select(field => field.Key).ToList())
            {
                parent.Remove(name);
            }
        }

        return pod;

        static bool IsEmpty(KeyValuePair<string, JsonNode?> field)
            => field.Value is null || (OptionalSections.Contains(field.Key) && field.Value.ToJsonString() is "{}" or "[]");

        static bool IsSetting(JsonNode? variable)
            => variable is JsonObject && ArgumentRules.FlagOf($"{variable["name"]}") is not null && $"{variable["value"]}".Length > 0;
    }

    /// <summary>Checks whether two pods run the same etcd in the same way.</summary>
    /// <param name="isIgnored">Selects the flags that may differ.</param>
    public bool IsEquivalentTo(EtcdPod other, Func<string, bool> isIgnored)
    {
        bool runsSameEtcd = StartsEtcdDirectly && other.StartsEtcdDirectly && EtcdImage.AreSame(Image, other.Image);
        return runsSameEtcd && FlagLines(isIgnored).SequenceEqual(other.FlagLines(isIgnored)) && HasOutlineOf(other);
    }

    public bool HasOutlineOf(EtcdPod other) => StrategicMergePatch.Between(Outline(), other.Outline()).Count == 0;

    /// <summary>Returns the settings as sorted <c>--name=value</c> lines.</summary>
    public IEnumerable<string> FlagLines(Func<string, bool> isIgnored) =>
        from setting in Settings
        where !isIgnored(setting.Key)
        orderby setting.Key
        let value = setting.Key == EtcdFlags.FeatureGates ? string.Join(',', setting.Value.Split(',').Order()) : setting.Value
        select $"--{setting.Key}={value}";

    // Such an etcd is healthy until the kubelet gives up, minutes later. By then, all members would have the setting.
    private IEnumerable<RejectedSetting> FindFailingProbe()
    {
        const string Flag = EtcdFlags.ListenMetricsUrls;
        JsonObject? probe = (ContainerOf(_root)["livenessProbe"] as JsonObject)?["httpGet"] as JsonObject;
        bool listensWithTls = Settings.GetValueOrDefault(Flag, "").StartsWith("https:", StringComparison.Ordinal);
        if (listensWithTls && $"{probe?["scheme"]}" == "HTTPS" && Settings.GetValueOrDefault("trusted-ca-file", "").Length > 0)
        {
            yield return new(Flag, $"{Flag} must start with an http URL, since the kubelet's probes have no client certificate");
        }
    }

    private long SecurityId(string field) => new[] { ContainerOf(_root), _root["spec"]! }
        .Select(owner => (owner["securityContext"] as JsonObject)?[field]?.ToString())
        .Select(text => long.TryParse(text, CultureInfo.InvariantCulture, out long id) ? id : (long?)null)
        .FirstOrDefault(id => id is not null) ?? 0;

    // A topology has only host paths, so the volumes that etcd's flags refer to are mounted at their host paths.
    private void MountAtHostPaths(JsonObject container)
    {
        string[] used = [.. new PodFlags(container).All.Select(flag => flag.Value)];
        foreach (JsonObject mount in (container["volumeMounts"] as JsonArray ?? []).OfType<JsonObject>())
        {
            string path = PodVolumes.Normalize($"{mount["mountPath"]}");
            if (_observed.Volumes.HostPath(path) is not { } host || !used.Any(value => SettingsRules.IsWithin(value, path)))
            {
                continue;
            }

            mount["mountPath"] = host;
            foreach (JsonArray probe in container.Select(f => ((f.Value as JsonObject)?["exec"] as JsonObject)?["command"])
                .OfType<JsonArray>())
            {
                foreach (JsonNode? word in probe.ToList())
                {
                    word?.ReplaceWith($"{word}".Replace($"={path}/", $"={host}/", StringComparison.Ordinal));
                }
            }
        }
    }
}
