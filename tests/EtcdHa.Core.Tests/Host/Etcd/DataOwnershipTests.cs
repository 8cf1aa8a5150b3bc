using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host.DataDirectory;

namespace EtcdHa.Core.Tests.Host.Etcd;

public sealed class DataOwnershipTests
{
    private static readonly EtcdTopology Cluster = Samples.Guide() with { InitialClusterToken = WalBytes.Token };
    private static readonly DataDirectoryState DataOnHost =
        new("/var/lib/etcd", Exists: true, HasMember: true, WalBytes.Ids, new DateTimeOffset(2026, 11, 23, 5, 19, 51, TimeSpan.Zero));

    [Fact]
    public void A_directory_without_member_data_has_no_owner()
    {
        DataDirectoryState missing = new("/var/lib/etcd", Exists: false, HasMember: false, Metadata: null, WrittenAt: null);
        Assert.Equal(new(EtcdDataOwner.None, ""), OwnershipOf(Cluster, 0, missing));
        Assert.Equal(new(EtcdDataOwner.None, ""), OwnershipOf(Cluster, 0, missing with { Exists = true }));
    }

    // The member that bootstrapped a cluster is still recognized after the cluster has grown.
    [Fact]
    public void Data_with_the_bootstrap_IDs_of_the_topology_belongs_to_the_member()
    {
        DataOwnership ownership = OwnershipOf(Cluster, 0, DataOnHost);
        Assert.Equal(EtcdDataOwner.ThisMember, ownership.Owner);
        Wording.Approve(ownership.Text);
    }

    [Fact]
    public void Data_of_another_member_belongs_to_this_cluster()
    {
        DataOwnership ownership = OwnershipOf(Cluster, 1, DataOnHost with { WrittenAt = null });
        Assert.Equal(EtcdDataOwner.ThisCluster, ownership.Owner);
        Wording.Approve(ownership.Text);
    }

    [Fact]
    public void An_unknown_member_ID_in_the_same_cluster_is_a_member_that_was_added_later()
    {
        DataOwnership ownership =
            OwnershipOf(Cluster, 0, DataOnHost with { Metadata = WalBytes.Ids with { MemberId = 0xf4b8d9506752fd3 } });
        Assert.Equal(EtcdDataOwner.ThisCluster, ownership.Owner);
        Wording.Mentions(ownership.Text, "f4b8d9506752fd3", "a19ddf3ef9f38b65");
        Wording.Approve(ownership.Text);
    }

    [Fact]
    public void Data_with_another_token_on_the_same_addresses_belongs_to_another_cluster()
    {
        DataOwnership ownership = OwnershipOf(Cluster with { InitialClusterToken = "next-build" }, 0, DataOnHost);
        Assert.Equal(EtcdDataOwner.AnotherCluster, ownership.Owner);
        Wording.Approve(ownership.Text);
    }

    [Fact]
    public void Data_with_the_default_token_is_recognized_with_a_note_that_its_IDs_are_not_unique()
    {
        EtcdTopology guide = Samples.Guide() with { Members = [Cluster.Members[0]] };
        WalMetadata ids = new(EtcdIds.MemberId(guide, guide.Members[0]), EtcdIds.ClusterId(guide));

        Wording.Approve(OwnershipOf(guide with { InitialClusterToken = WalBytes.Token }, 0, DataOnHost with { Metadata = ids }).Text);
        DataOwnership own = OwnershipOf(guide, 0, DataOnHost with { Metadata = ids });
        Assert.Equal(EtcdDataOwner.ThisMember, own.Owner);
        Wording.Approve(own.Text);
    }

    [Fact]
    public void An_unknown_owner_is_reported_with_the_reason()
    {
        Wording.Approve(Unknown(Cluster with { InitialClusterToken = null, InitialClusterTokenGenerated = true }, DataOnHost));
        Wording.Approve(Unknown(Cluster, DataOnHost with { Metadata = null }));
        Wording.Approve(Unknown(Cluster, DataOnHost with { Metadata = null, WrittenAt = null }));

        static string Unknown(EtcdTopology topology, DataDirectoryState found)
        {
            DataOwnership ownership = OwnershipOf(topology, 0, found);
            Assert.Equal(EtcdDataOwner.Unknown, ownership.Owner);
            return ownership.Text;
        }
    }

    private static DataOwnership OwnershipOf(EtcdTopology topology, int member, DataDirectoryState found)
        => DataOwnership.Of(topology, topology.Members[member], found);
}
