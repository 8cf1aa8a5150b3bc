using System.Text;
using System.Text.Json;

namespace EtcdHa.HelpBuilder;

/// <summary>Writes about_EtcdHa_Topology from etcd-topology.schema.json: every field of the file.</summary>
internal static class TopologyTopic
{
    private const string Head = """
        TOPIC
            about_EtcdHa_Topology

        SHORT DESCRIPTION
            Every field of a topology file.

        LONG DESCRIPTION
            A topology file says what a cluster is to be. It is YAML, holds no secret
            and belongs into version control. Export-EtcdTopology writes one, and beside
            it etcd-topology.schema.json, by which editors complete and check it.
            Import-EtcdTopology reads it; every other cmdlet that wants a topology takes
            the file's path, too. A field that does not exist is an error.

                apiVersion: etcdha/v1
                kind: EtcdTopology
                kubernetesVersion: v1.36.3
                ssh:
                  user: ubuntu
                members:
                  - name: infra0
                    address: 10.0.0.6
                  - name: infra1
                    address: 10.0.0.7
                  - name: infra2
                    address: 10.0.0.8

        """;

    /// <summary>Writes the topic, in the schema's order.</summary>
    public static string Write(string schemaFile)
    {
        using var schema = JsonDocument.Parse(File.ReadAllText(schemaFile));
        JsonElement types = schema.RootElement.GetProperty("$defs");
        var topic = new StringBuilder(Head.ReplaceLineEndings("\n"));
        Fields("THE CLUSTER", schema.RootElement);
        Fields("A MEMBER", types.GetProperty("member"));
        Fields("KUBELET, OF THE CLUSTER OR OF A MEMBER", types.GetProperty("kubelet"));
        Fields("THE BACKUP SCHEDULE", types.GetProperty("backupSchedule"));
        Fields("SSH, OF THE CLUSTER OR OF A MEMBER", types.GetProperty("ssh"));
        Fields("SSH, OF A MEMBER ONLY", types.GetProperty("sshTarget"));
        return topic.ToString();

        void Fields(string heading, JsonElement type)
        {
            topic.Append('\n').Append(heading).Append('\n');
            foreach (JsonProperty field in type.GetProperty("properties").EnumerateObject())
            {
                // What only leads to another field is told there.
                if (field.Value.TryGetProperty("description", out JsonElement description))
                {
                    topic.Append("\n    ").Append(field.Name).Append('\n');
                    topic.Wrap(description.GetString() + Values(field.Value), indent: 8);
                }
            }
        }
    }

    private static string Values(JsonElement field)
    {
        string values = field.TryGetProperty("enum", out JsonElement all) ? $" One of {string.Join(", ", all.EnumerateArray())}."
            : field.TryGetProperty("const", out JsonElement only) ? $" Always {only}."
            : field.TryGetProperty("type", out JsonElement type) && type.GetRawText() == "\"array\"" ? " A list."
            : "";
        return field.TryGetProperty("default", out JsonElement usual) && usual.ValueKind != JsonValueKind.Array
            ? $"{values} Default: {usual.GetRawText().Trim('"')}."
            : values;
    }
}
