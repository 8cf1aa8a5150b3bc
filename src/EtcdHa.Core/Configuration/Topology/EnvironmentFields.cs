using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Reads and writes <c>extraEnvs</c> in topology files and kubeadm files. Each variable has a name and either a value or
/// <c>valueFrom.fieldRef</c>. Other value sources are rejected, because the kubelet has no API server to query when it starts a static pod.
/// </summary>
internal static class EnvironmentFields
{
    public static readonly string[] Variable = ["name", "value", "valueFrom"];

    private static readonly string[] Source = ["fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef"];

    private static readonly string[] FieldReference = ["apiVersion", "fieldPath"];

    /// <summary>
    /// If <paramref name="valueIsOptional"/> is true, a missing <c>value</c> is an empty string, as in the Kubernetes API. Otherwise it is
    /// an error.
    /// </summary>
    public static EtcdEnvironmentVariable Read(YamlMapReader map, bool valueIsOptional)
    {
        string name = map.RequiredText("name");
        if (map.Map("valueFrom", "valueFrom of environment variable", Source) is not YamlMapReader source)
        {
            return new(name, valueIsOptional ? map.Text("value") ?? "" : map.RequiredText("value"));
        }

        string? refused = Source.Skip(1).FirstOrDefault(s => source.Find(s) is not null);
        if (refused is not null)
        {
            throw map.Error(source.Find(refused)!, EtcdError.ExtraEnvSourceUnsupported, name, refused);
        }

        YamlMapReader reference = source.Map("fieldRef", "fieldRef of environment variable", FieldReference)
            ?? throw map.Error(source.Node, EtcdError.TopologyFileFieldMissing, "valueFrom of environment variable", "fieldRef");
        if (reference.Text("apiVersion") is string api and not ("v1" or ""))
        {
            throw map.Error(
                reference.Find("apiVersion")!, EtcdError.TopologyFileValueInvalid, "apiVersion of fieldRef", api, "v1, or omit the field");
        }

        return reference.Text("fieldPath") is { Length: > 0 } path
            ? new(name, map.Text("value") ?? "") { FieldPath = path }
            : throw map.Error(reference.Node, EtcdError.TopologyFileFieldMissing, "fieldRef of environment variable", "fieldPath");
    }

    /// <summary>Reads <c>extraEnvs</c> of a topology or a member.</summary>
    public static EtcdEnvironmentVariable[] ReadAll(YamlMapReader parent)
        => [.. parent.Maps("extraEnvs", "environment variable", Variable).Select(map => Read(map, valueIsOptional: false))];

    public static void Write(YamlLines yaml, int column, IReadOnlyList<EtcdEnvironmentVariable> variables)
    {
        if (variables.Count > 0)
        {
            yaml.Line(column, "extraEnvs:");
        }

        foreach (EtcdEnvironmentVariable variable in variables)
        {
            yaml.Text(column, "- name", variable.Name);
            if (variable.FieldPath is null)
            {
                yaml.Text(column + 2, "value", variable.Value);
                continue;
            }

            yaml.Line(column + 2, "valueFrom:");
            yaml.Line(column + 4, "fieldRef:");
            yaml.Text(column + 6, "fieldPath", variable.FieldPath);
        }
    }
}
