using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Host.DataDirectory;

public sealed class DataOwnershipTests
{
    private static readonly EtcdTopology Cluster = Samples.Guide() with { InitialClusterToken = WalBytes.Token };
    private static readonly DataDirectoryState Found =
        new("/var/lib/etcd", true, true, WalBytes.Ids, new DateTimeOffset(2026, 11, 23, 5, 19, 51, TimeSpan.Zero));

    [Fact]
    public void A_directory_without_member_data_has_no_owner()
    {
        Assert.Equal(new(EtcdDataOwner.None, ""), Judge(Cluster, 0, new("/var/lib/etcd", false, false, null, null)));
        Assert.Equal(new(EtcdDataOwner.None, ""), Judge(Cluster, 0, new("/var/lib/etcd", true, false, null, null)));
    }

    // The member that bootstrapped a cluster is still recognized after the cluster has grown.
    [Fact]
    public void Data_with_the_bootstrap_IDs_of_the_topology_belongs_to_the_member()
    {
        DataOwnership judgement = Judge(Cluster, 0, Found);
        Assert.Equal(EtcdDataOwner.ThisMember, judgement.Owner);
        Wording.Approve(judgement.Text);
    }

    [Fact]
    public void Data_of_another_member_belongs_to_this_cluster()
    {
        DataOwnership judgement = Judge(Cluster, 1, Found with { WrittenAt = null });
        Assert.Equal(EtcdDataOwner.ThisCluster, judgement.Owner);
        Wording.Approve(judgement.Text);
    }

    [Fact]
    public void An_unknown_member_ID_in_the_same_cluster_is_a_member_that_was_added_later()
    {
        DataOwnership judgement = Judge(Cluster, 0, Found with { Metadata = WalBytes.Ids with { MemberId = 0xf4b8d9506752fd3 } });
        Assert.Equal(EtcdDataOwner.ThisCluster, judgement.Owner);
        Wording.Mentions(judgement.Text, "f4b8d9506752fd3", "a19ddf3ef9f38b65");
        Wording.Approve(judgement.Text);
    }

    [Fact]
    public void Fault09_Data_with_another_token_on_the_same_addresses_belongs_to_another_cluster()
    {
        DataOwnership judgement = Judge(Cluster with { InitialClusterToken = "next-build" }, 0, Found);
        Assert.Equal(EtcdDataOwner.AnotherCluster, judgement.Owner);
        Wording.Approve(judgement.Text);
    }

    [Fact]
    public void Fault09_Data_with_the_default_token_is_recognized_with_a_note_that_its_IDs_are_not_unique()
    {
        EtcdTopology guide = Samples.Guide() with { Members = [Cluster.Members[0]] };
        WalMetadata ids = new(EtcdIds.MemberId(guide, guide.Members[0]), EtcdIds.ClusterId(guide));

        Wording.Approve(Judge(guide with { InitialClusterToken = WalBytes.Token }, 0, Found with { Metadata = ids }).Text);
        DataOwnership own = Judge(guide, 0, Found with { Metadata = ids });
        Assert.Equal(EtcdDataOwner.ThisMember, own.Owner);
        Wording.Approve(own.Text);
    }

    [Fact]
    public void An_unknown_owner_is_reported_with_the_reason()
    {
        Wording.Approve(Unknown(Cluster with { InitialClusterToken = null, IsTokenGenerated = true }, Found));
        Wording.Approve(Unknown(Cluster, Found with { Metadata = null }));
        Wording.Approve(Unknown(Cluster, Found with { Metadata = null, WrittenAt = null }));

        static string Unknown(EtcdTopology topology, DataDirectoryState found)
        {
            DataOwnership judgement = Judge(topology, 0, found);
            Assert.Equal(EtcdDataOwner.Unknown, judgement.Owner);
            return judgement.Text;
        }
    }

    private static DataOwnership Judge(EtcdTopology topology, int member, DataDirectoryState found)
        => DataOwnership.Of(topology, topology.Members[member], found);
}
