using System.Text.Json.Nodes;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Stored;

public sealed class StoredBackupFieldTests
{
    public static TheoryData<string> Examples => [.. StoredExample.Names(StoredExample.Backups)];

    // The reader ignores unknown fields. The values that it returns do not show that for a field that has its default, such as hasLeader.
    [Theory]
    [MemberData(nameof(Examples))]
    public void Every_field_of_a_stored_backup_json_is_still_known(string example)
    {
        using var stored = StoredExample.Copy(example);
        using var written = new TemporaryFolder();
        EtcdBackup backup = Assert.Single(BackupFiles.FindIn(stored.Folder));

        BackupFiles.WriteMetadata(written.Path, backup, topology: null, ca: null, new Dictionary<string, string>());

        Assert.Empty(FieldsIn(new BackupFiles(backup.Path).Folder).Except(FieldsIn(written.Path)));
    }

    private static IEnumerable<string> FieldsIn(string folder)
        => Fields(JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "backup.json"))));

    private static IEnumerable<string> Fields(JsonNode? node) => node switch
    {
        JsonObject fields => fields.Select(field => field.Value).OfType<JsonNode>().SelectMany(one => Fields(one).Prepend(one.GetPath())),
        JsonArray items => items.SelectMany(Fields),
        _ => [],
    };
}
