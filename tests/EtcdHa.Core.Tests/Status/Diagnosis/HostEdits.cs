using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

internal static class HostEdits
{
    public static HostQuery<ExaminedHost> StatusQuery(EtcdTopology topology, EtcdMember member)
        => new HostExaminer(topology, new() { Depth = StatusDepth.Status }, drift: null, TimeProvider.System)
            .Query(member, HostFacts.Query(topology, member));

    public static ExaminedHost WithPosition(this ExaminedHost host, DataPosition? position)
        => host with { Database = host.Summary with { Position = position } };

    public static ExaminedHost WithMembers(this ExaminedHost host, StoredMembers? members)
        => host with { Database = host.Summary with { Members = members } };
}
