using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>Replaces the <c>etcd</c> section of a ClusterConfiguration. The other sections are preserved byte for byte.</summary>
internal static partial class KubeadmEtcdSection
{
    private const string Name = "etcd";

    /// <summary>Checks whether an extra argument sets the API server's endpoints. kubeadm then ignores those of the section.</summary>
    public static bool IsOverridden(string text) => ServersArgument().IsMatch(text);

    /// <summary>Returns the configuration with an <c>etcd.external</c> section instead of <c>etcd.local</c>.</summary>
    /// <returns>Null if the text cannot be edited.</returns>
    public static string? WithExternal(string text, IReadOnlyList<string> endpoints, string caFile, string certFile, string keyFile)
    {
        var yaml = new YamlLines();
        yaml.Line(0, $"{Name}:");
        yaml.Line(2, "external:");
        yaml.Text(4, "caFile", caFile);
        yaml.Text(4, "certFile", certFile);
        yaml.List(4, "endpoints", [.. endpoints.Select(YamlText.Scalar)]);
        yaml.Text(4, "keyFile", keyFile);
        return CopyFrom(yaml.ToString(), text);
    }

    /// <summary>Returns <paramref name="text"/> with the <c>etcd</c> section of <paramref name="source"/>.</summary>
    /// <returns>Null if the text cannot be edited.</returns>
    public static string? CopyFrom(string source, string text)
    {
        try
        {
            if ((YamlTree.Parse(source), YamlTree.Parse(text)) is not (YamlMap from, YamlMap before))
            {
                return null;
            }

            var after = new YamlMap(
                [.. before.Entries.Where(e => e.Key.Value != Name), .. from.Entries.Where(e => e.Key.Value == Name)], 1, 1);
            return YamlEditor.Apply(text, before, after);
        }
        catch (YamlTreeException)
        {
            return null;
        }
    }

    // A key in v1beta3, and the value of a name field in v1beta4.
    [GeneratedRegex(@"(?m)^[^#\n]*(?<![\w-])etcd[-_]servers(?![\w-])", RegexOptions.CultureInvariant)]
    private static partial Regex ServersArgument();
}
