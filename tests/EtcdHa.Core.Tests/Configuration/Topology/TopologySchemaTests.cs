using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using Json.Schema;

namespace EtcdHa.Core.Tests.Configuration.Topology;

/// <summary>etcd-topology.schema.json agrees with the code that reads and writes a topology file.</summary>
public sealed class TopologySchemaTests
{
    private readonly JsonSchema _schema = JsonSchema.FromText(TopologyFile.Schema);

    [Fact]
    public void The_schema_is_a_valid_JSON_Schema()
        => Assert.True(MetaSchemas.Draft202012.Evaluate(JsonNode.Parse(TopologyFile.Schema)).IsValid);

    [Fact]
    public void The_schema_accepts_a_written_topology() => Assert.True(IsValid(TopologyFile.Write(Samples.Guide())));

    [Theory]
    [InlineData("dataDri: /data")]
    [InlineData("dataDir: data")]
    [InlineData("clientPort: '2379'")]
    [InlineData("ssh: {sudoMode: sudo}")]
    public void The_schema_rejects_an_unknown_field_or_an_invalid_value(string line)
        => Assert.False(IsValid($"{TopologyFile.Write(Samples.Guide())}{line}\n"));

    [Fact]
    public void The_schema_lists_and_describes_every_field_of_the_reader()
    {
        AssertFields(TopologyFields.Topology.Names, _schema);
        AssertFields(TopologyFields.Member.Names, Definition("member"));
        AssertFields(ArgumentFields.Names, Definition("nameValue"));
        AssertFields(KubeletFields.Table.Names, Definition("kubelet"));
        AssertFields(EnvironmentFields.Variable, Definition("variable"));
        AssertFields(PatchFields.Names, Definition("patch"));
        AssertFields(BackupScheduleFields.Schedule.Names, Definition("backupSchedule"));
        AssertFields(BackupScheduleFields.Copy.Names, Definition("backupCopy"));
        AssertFields(SshFields.Settings.Names, Definition("ssh"));
        AssertFields(SshFields.Target.Names, Definition("sshTarget"));
    }

    [Fact]
    public void The_schema_lists_every_value_that_the_reader_accepts_for_an_enumeration()
    {
        Assert.Equal(KeyAlgorithmNames.All, Values(_schema, "encryptionAlgorithm"));
        Assert.Equal(KubeadmApiVersions.All, Values(_schema, "kubeadmApiVersion"));
        Assert.Equal(Enum.GetNames<EtcdManager>(), Values(_schema, "managedBy"));
        Assert.Equal(Enum.GetNames<EtcdKubeletGeneration>(), Values(Definition("kubelet"), "generation"));
        Assert.Equal(Enum.GetNames<EtcdSudoMode>(), Values(Definition("ssh"), "sudoMode"));
        Assert.Equal(Enum.GetNames<EtcdHostKeyPolicy>(), Values(Definition("ssh"), "hostKeyPolicy"));
    }

    // Without imageRepository, the property is null, and the Kubernetes version determines the repository.
    [Fact]
    public void A_default_in_the_schema_is_the_value_of_an_absent_field()
    {
        AssertDefaults(TopologyFields.Topology, _schema, "apiVersion: v, kind: k, kubernetesVersion: v,", except: "imageRepository");
        AssertDefaults(TopologyFields.Member, Definition("member"), "name: a, address: b,");
        AssertDefaults(BackupScheduleFields.Schedule, Definition("backupSchedule"), "");
        AssertDefaults(BackupScheduleFields.Copy, Definition("backupCopy"), "command: c,");
    }

    // apiVersion and kind describe the file. FieldPath is the only value below valueFrom.
    [Theory]
    [InlineData(typeof(EtcdTopology), null, "apiVersion kind", "Path ImageName ImageDigest")]
    [InlineData(typeof(EtcdMember), "member", "", "")]
    [InlineData(typeof(EtcdKubeletOptions), "kubelet", "", "")]
    [InlineData(typeof(EtcdNameValue), "nameValue", "", "")]
    [InlineData(typeof(EtcdEnvironmentVariable), "variable", "valueFrom", "FieldPath")]
    [InlineData(typeof(EtcdPatch), "patch", "", "")]
    [InlineData(typeof(EtcdBackupScheduleSettings), "backupSchedule", "", "")]
    [InlineData(typeof(EtcdBackupCopySettings), "backupCopy", "", "")]
    [InlineData(typeof(EtcdSshSettings), "ssh", "", "")]
    [InlineData(typeof(EtcdSshTarget), "sshTarget", "", "Password SudoPassword KeyPassphrase")]
    public void Properties_have_the_names_of_the_fields(Type type, string? definition, string onlyInFile, string onlyInObject)
    {
        JsonSchema mapping = definition is null ? _schema : Definition(definition);
        IEnumerable<string> fields = mapping.GetProperties()!.Keys.Except(onlyInFile.Split(' '));
        IEnumerable<string> properties = type.GetProperties().Select(property => property.Name).Except(onlyInObject.Split(' '));

        StringComparer anyCase = StringComparer.OrdinalIgnoreCase;
        Assert.Equal(fields.Order(anyCase), properties.Order(anyCase), anyCase);
    }

    private static void AssertFields(string[] expected, JsonSchema mapping)
    {
        IReadOnlyDictionary<string, JsonSchema> fields = mapping.GetProperties()!;
        Assert.Equal(expected.Order(StringComparer.Ordinal), fields.Keys.Order(StringComparer.Ordinal));
        Assert.False(mapping.GetAdditionalProperties()?.BoolValue);

        // The fields of a member's SSH target refer to the topology's SSH fields, which have the descriptions.
        Assert.All(
            fields.Where(field => string.IsNullOrEmpty(field.Value.GetDescription())),
            field => Assert.Equal($"#/$defs/ssh/properties/{field.Key}", field.Value.GetRef()?.OriginalString));
    }

    private static void AssertDefaults<T>(FieldTable<T> table, JsonSchema mapping, string required, string? except = null)
        where T : class
    {
        Assert.All(
            mapping.GetProperties()!.Where(field => field.Key != except && field.Value.GetDefault() is not null),
            field => Assert.Equal(Read(""), Read($"{field.Key}: {field.Value.GetDefault()!.ToJsonString()}")));

        T Read(string field) => table.Read(new("f", "mapping", YamlTree.Parse($"{{{required} {field}}}"), table.Names));
    }

    private static IEnumerable<string> Values(JsonSchema mapping, string field)
        => mapping.GetProperties()![field].GetEnum()!.Select(value => value!.GetValue<string>());

    private JsonSchema Definition(string name) => _schema.GetDefs()![name];

    private bool IsValid(string yaml) => _schema.Evaluate(YamlJson.Read(YamlTree.Parse(yaml))).IsValid;
}
