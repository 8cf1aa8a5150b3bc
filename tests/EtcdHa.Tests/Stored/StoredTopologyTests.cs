using EtcdHa.Tests.Commands;

namespace EtcdHa.Tests.Stored;

public sealed class StoredTopologyTests : CommandTest
{
    public static TheoryData<string> Examples => [.. StoredExample.Names(StoredExample.Topologies)];

    [Theory]
    [MemberData(nameof(Examples))]
    public Task A_stored_topology_is_imported_with_all_its_values(string example) => StoredExample.RequireCompleteAsync(
        example, folder => Task.FromResult<object>(One<EtcdTopology>($"Import-EtcdTopology '{folder}/etcd.yaml'")));

    [Theory]
    [MemberData(nameof(Examples))]
    public void A_stored_topology_is_exported_with_all_its_fields(string example)
    {
        using var stored = StoredExample.Copy(example);

        Run($"Import-EtcdTopology '{stored.Folder}/etcd.yaml' | Export-EtcdTopology ./etcd.yaml");

        Assert.Equal(Fields(Path.Combine(stored.Folder, "etcd.yaml")), Fields(Folder["etcd.yaml"]));
    }

    // An export makes a generated token permanent, so it drops that field.
    private static IEnumerable<string> Fields(string path)
        => File.ReadLines(path).Where(line => !line.StartsWith('#') && line != "initialClusterTokenGenerated: true");
}
