using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Tests.Documents.Snapshots;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class RestoreKeyCountsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keys_are_counted_by_what_the_restore_does_to_them_and_by_their_resource_type()
    {
        KeyReader snapshot = Keys(("/registry/pods/a/same", 2), ("/registry/pods/a/old", 3), ("/registry/secrets/a/gone", 4));
        KeyReader cluster = Keys(
            ("/registry/pods/a/same", 2), ("/registry/pods/a/old", 9), (ClusterUid.Key, 5), ("/registry/pods/a/x", 6),
            ("/registry/pods/b/x", 6), ("/registry/minions/x", 7), ("/registry/leases/a/x", 8), ("/registry/roles/a/x", 8), ("key", 8));
        var counts = new RestoreKeyCounts();

        await KeyComparison.CompareAsync(snapshot, cluster, counts.Add, Token);

        Assert.Equal(
            [
                "Keys deleted: 6 (pods 2, (no prefix) 1, leases 1, others 2).", "Keys brought back: 1 (secrets 1).",
                "Keys changed: 1 (pods 1).",
            ],
            counts.Lines());
    }

    [Fact]
    public void Only_the_current_version_of_each_key_in_a_snapshot_is_read()
    {
        using var file = new MemoryStream(SnapshotReaderTests.Bytes("3.5.30"));
        EtcdSnapshot content = SnapshotReader.Read(file, "", Token);
        Dictionary<string, long> keys = [];

        new KeyHistory(file, content.Revision!.Value, content.Entries!.Value, Token)
            .ReadCurrent((key, revision) => keys.Add(Convert.ToHexString(key), revision));

        Assert.Equal(content.Keys, keys.Count);
    }

    private static KeyReader Keys(params (string Key, long Revision)[] keys) => (visit, _) =>
    {
        foreach ((string key, long revision) in keys)
        {
            visit(Encoding.UTF8.GetBytes(key), revision);
        }

        return Task.CompletedTask;
    };
}
