using System.Text;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Objects;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Tests.Stored;

/// <summary>The keys that EtcdHa has written to etcd. They are in the snapshot that a rollback has saved.</summary>
public sealed class StoredKeyTests
{
    private static readonly string Snapshot = Directory.GetFiles(Path.Combine(StoredExample.Root, "0.1.0/staging/ca-rotation"), "*.db")[0];

    [Fact]
    public void The_stored_answer_to_a_data_loss_is_found()
        => Assert.Equal("2027-01-07 12:00:00Z", Encoding.UTF8.GetString(ValueOf(Encoding.UTF8.GetBytes(KubernetesUse.KeptKey))));

    [Fact]
    public void The_stored_origin_of_a_restored_object_is_read()
    {
        ByteString key = RestoredKey.Of(ObjectKey.Parse("/registry/configmaps/shop/settings")!);
        var stored = new KeyValue { Value = ByteString.CopyFrom(ValueOf(key.ToByteArray())), ModRevision = 7 };

        Assert.Equal(42, RestoredKey.Read(stored, new KeyValue { CreateRevision = 7 }));
    }

    private static byte[] ValueOf(byte[] key)
    {
        using var file = OpenSnapshot.Of(Snapshot, CancellationToken.None);
        file.Read(CancellationToken.None);
        byte[]? value = file.Keys.ValueOf(key);
        Assert.NotNull(value);
        return value;
    }
}
