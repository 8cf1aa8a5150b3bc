using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

/// <summary>Snapshots of a real member that is written to and compacted.</summary>
[Integration]
public sealed class RealSnapshotTests
{
    [Fact]
    public async Task A_snapshot_has_the_same_data_hash_as_its_member()
    {
        using var ca = new TestCa();
        using var files = new TemporaryFolder();
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(ca, size: 1);
        EtcdClientCredentials credentials = ca.Client();
        (string[] Step, long Keys)[] steps =
        [
            (["put", "a", "1"], 1), (["put", "b", "1"], 2), (["put", "a", "2"], 2), (["del", "a"], 1),
            (["compact", "5"], 1), (["put", "a", "3"], 2),
            (["compact", "4"], 2), (["compact", "6"], 2), (["del", "", "--prefix"], 0), (["lease", "grant", "100"], 0),
        ];
        for (int i = 0; i < steps.Length; i++)
        {
            await cluster.EtcdctlAsync(steps[i].Step);
            await cluster.EtcdctlAsync("snapshot", "save", files[$"{i}.db"]);
            EtcdDataHash member = await new EtcdHealthClient().HashAsync(cluster.Endpoints[0], credentials, 0);

            await using FileStream file = File.OpenRead(files[$"{i}.db"]);
            EtcdSnapshot read = SnapshotReader.Read(file, file.Name, CancellationToken.None);
            Assert.Equal(EtcdSnapshotIntegrity.Verified, read.Integrity);
            Assert.Equal(
                (i, member.Hash, Math.Max(0, member.CompactRevision), steps[i].Keys),
                (i, read.DataHash!.Value, read.CompactRevision ?? 0, read.Keys!.Value));
        }
    }
}
