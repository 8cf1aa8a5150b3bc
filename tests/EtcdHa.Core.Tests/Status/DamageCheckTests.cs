using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Status.Collect;

namespace EtcdHa.Core.Tests.Status;

public sealed class DamageCheckTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1 << 16)]
    public void A_file_without_a_readable_page_is_damaged_and_has_no_revision(int length)
    {
        VerifiedDatabase database = Verify(new byte[length]);

        Assert.NotNull(database.Damage);
        Assert.InRange(database.Revision!.Value, 0, KnownRevision.Empty);
    }

    [Fact]
    public void An_intact_database_is_neither_damaged_nor_holds_an_older_cluster()
    {
        VerifiedDatabase database = Verify(File.ReadAllBytes(Golden.PathOf("snapshots/3.5.30/snapshot.db")));

        Assert.Null(database.Damage);
        Assert.False(database.ContainsOlderCluster);
    }

    private static VerifiedDatabase Verify(byte[] file)
        => DamageCheck.Verify(new MemoryStream(file), hasEtcdFailed: false, mayBeBlank: false, TestContext.Current.CancellationToken);
}
