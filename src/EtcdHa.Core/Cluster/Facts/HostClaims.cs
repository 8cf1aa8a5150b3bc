using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>Counts the hosts that say the same. What a minority says is only a claim.</summary>
internal sealed class HostClaims(ClusterFacts facts)
{
    /// <summary>The unfinished migration; null if there is none. A finished migration has made EtcdHa the topology's manager.</summary>
    public MigrationRecord? Migration
        => facts.Topology.ManagedBy == EtcdManager.EtcdHa ? null : MostRecorded<MigrationRecord>(facts.OwnHosts);

    /// <inheritdoc cref="MostHosts.Say" path="/summary"/>
    public HostClaim<THost, T>? Of<THost, T>(IEnumerable<THost> hosts, Func<THost, T> valueOf)
        where THost : HostFacts
        => MostHosts.Say(hosts, valueOf, facts.Topology.Members.Count);

    /// <summary>Returns the most common readable record of an unfinished operation; null if no host has one.</summary>
    public T? MostRecorded<T>(IEnumerable<HostFacts> hosts)
        where T : OperationRecord
    {
        IEnumerable<T> records = hosts.SelectMany(host => host.Operations).OfType<T>();
        return MostHosts.Say(records, record => record.ToJson(), facts.Topology.Members.Count)?.Hosts[0];
    }

    /// <summary>Says which hosts have a record, unless most of them have it; then returns null.</summary>
    public string? DoubtAbout(OperationRecord record)
    {
        IEnumerable<HostFacts> withRecord = facts.Hosts.Where(host => host.Recorded(record.Kind)?.ToJson() == record.ToJson());
        HostClaim<HostFacts, bool>? claim = Of(withRecord, _ => true);
        if (claim is null || claim.IsMajority)
        {
            return null;
        }

        return $"recorded only on {string.Join(", ", claim.Hosts.Select(host => host.Member))}";
    }
}
