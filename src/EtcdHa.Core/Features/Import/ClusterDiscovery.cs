using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;

namespace EtcdHa.Core.Features.Import;

/// <summary>What an import and a refresh share: they find the host of each entry in a member list, and collect warnings.</summary>
/// <param name="context">Its topology is the one that the operator supplied.</param>
internal abstract class ClusterDiscovery(ClusterContext context, IEtcdHealthClient etcd, bool isRefresh)
{
    protected ClusterContext Context => context;

    protected List<string> Warnings { get; } = [];

    protected ClusterSurvey Survey { get; } = new(
        context, etcd,
        isRefresh ? (session, via, token) => ObservedHost.InspectAsync(session, context.Topology, via, token) : ObservedHost.DiscoverAsync);

    protected EtcdTopology Given => context.Topology;

    protected ImportedCluster Result(EtcdTopology topology, string ca, FoundMember[] members, ObservedHost[] hosts) => new(
        topology, new(ca, members.Where(m => m.Host is not null).ToDictionary(m => m.Entry.Name, m => m.Host!.Certificates)), Warnings,
        hosts);

    protected async Task<FoundMember[]> FindHostsAsync(
        IReadOnlyList<EtcdClusterMember> entries, Func<EtcdClusterMember, ObservedHost?> hostOf, CancellationToken cancellationToken)
    {
        await Survey.InspectAsync(entries.Where(entry => hostOf(entry) is null).Select(GuessHost), cancellationToken);
        return [.. entries.Select(entry => new FoundMember(entry, hostOf(entry)?.Via ?? GuessHost(entry), hostOf(entry)))];
    }

    // Returns a member with guessed SSH settings: those of the topology's member at the same address, of the member with the same name,
    // or of the first member. The topology of an import is written to reach the hosts, so there a name is as good as an address.
    protected EtcdMember GuessHost(EtcdClusterMember entry)
    {
        IEnumerable<EtcdMember> candidates = isRefresh ? Given.Members : Given.Members.Skip(1);
        if (candidates.FirstOrDefault(m => IsAt(m, entry) || (!isRefresh && m.Name == entry.Name)) is { } listed)
        {
            return listed;
        }

        string host = UrlOf(entry).Host;
        EtcdSshTarget? like = (Given.Members.FirstOrDefault(m => m.Name == entry.Name) ?? Given.Members[0]).SshTarget;
        return new(entry.Name, host) { SshTarget = At(like, host) };
    }

    protected EtcdClusterMember[] Named(IReadOnlyList<EtcdClusterMember> entries)
    {
        Warnings.AddRange(entries.Where(e => e.Name.Length == 0)
            .Select(e => $"Member {e.Id} at {e.PeerUrls[0]} was added but never started, so the topology does not list it."));
        return [.. entries.Where(e => e.Name.Length > 0)];
    }

    // etcd's key matters only for a cluster without a record, such as one that was restored by hand.
    protected async Task<string?[]> KeysAsync(string id, ObservedHost[] hosts, ObservedHost[] queried, CancellationToken cancellationToken)
        => hosts.Any(h => h.Records.Any(record => record.ClusterId == id)) ? []
            : [.. (await Survey.QueryRunningAsync(queried, Survey.ReadUidAsync, cancellationToken)).Values.Select(key => key.Uid)];

    // Copies of the key on other hosts are reported later, as drift.
    protected static string CaKeyHostOf(FoundMember[] members, string? preferred)
        => members.Where(m => m.Host?.AppliedSettings.HasCaKey == true).OrderBy(m => m.Entry.Name != preferred).FirstOrDefault()?.Entry.Name
            ?? EtcdTopology.NoCaKeyHost;

    protected static string? Sha256Of(string? ca) => ca is null ? null : new PlacedCertificate(ca, default).Document?.Sha256;

    protected static MemberUrl UrlOf(EtcdClusterMember entry) => MemberUrl.Parse(entry.PeerUrls[0])
        ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, entry.PeerUrls[0]);

    protected static bool IsAt(EtcdMember member, EtcdClusterMember entry)
        => UrlOf(entry).Host is var host && (member.Address == host || member.DnsName == host);

    protected static IReadOnlyList<EtcdClusterMember> EntriesOf(string initialCluster)
        => [.. initialCluster.Split(',').Select(e => e.Split('=', 2)).Where(e => e.Length == 2).Select(e => Entry(e[0], e[1]))];

    protected static EtcdClusterMember Entry(string name, string url) => new("", name, [url], [], IsLearner: false);

    private EtcdSshTarget? At(EtcdSshTarget? target, string host) => target is null ? null : target with
    {
        HostName = host,
        HostKeyFingerprint = null,
        HostKeyPolicy = !isRefresh || target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? null : target.HostKeyPolicy,
    };
}
