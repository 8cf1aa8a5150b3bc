using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Reads and writes <c>extraArgs</c>.</summary>
internal static class ArgumentFields
{
    public static readonly string[] Names = ["name", "value"];

    /// <summary>The field can be a list, as in kubeadm's v1beta4, or a mapping, as in older API versions.</summary>
    public static EtcdNameValue[] Read(YamlMapReader parent) => parent.Find("extraArgs") is YamlMap free
        ? [.. free.Entries.Select(e => new EtcdNameValue(e.Key.Value, parent.Literal(e.Value, $"extra argument {e.Key.Value}")))]
        : [.. parent.Maps("extraArgs", "extra argument", Names)
            .Select(a => new EtcdNameValue(a.RequiredText("name"), a.RequiredLiteral("value")))];

    public static void Write(YamlLines yaml, int column, IReadOnlyList<EtcdNameValue> arguments)
    {
        if (arguments.Count > 0)
        {
            yaml.Line(column, "extraArgs:");
        }

        foreach (EtcdNameValue argument in arguments)
        {
            yaml.Text(column, "- name", argument.Name);
            yaml.Text(column + 2, "value", argument.Value);
        }
    }
}
