using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The DNS names of a preflight. The checked hosts look up all names, and their peers those of the checked members.</summary>
/// <param name="members">The members whose hosts are checked.</param>
internal sealed class NamePreflight(EtcdTopology topology, IReadOnlyList<EtcdMember> members, CheckOptions options)
{
    public IReadOnlyList<NamedEndpoint> All => field ??=
        [.. topology.Members.SelectMany(member => NamedEndpoint.Of(topology, member, options.FormerMembers)).Select(WithRole)];

    public async Task<NameAnswer[]> AskPeersAsync(CancellationToken cancellationToken)
    {
        NamedEndpoint[] names = [.. All.Where(IsChecked)];
        if (names.Length == 0)
        {
            return [];
        }

        return await Task.WhenAll(options.Peers.Select(
            peer => NameCheck.QueryAsync(peer.Session, peer.Member.Name, names, HostEtcd.Query(topology, peer.Member), cancellationToken)));
    }

    public CheckResult Evaluate(NamedEndpoint name, NameAnswer[] ofChecked, NameAnswer[] ofPeers)
        => NameCheck.Evaluate(name, IsChecked(name) ? [.. ofPeers, .. ofChecked] : ofChecked);

    private bool IsChecked(NamedEndpoint name) => members.Any(member => member.Name == name.Member.Name);

    // The name of a member whose host is gone must not stop a recovery.
    private NamedEndpoint WithRole(NamedEndpoint name)
    {
        bool isPeer = options.Peers.Any(peer => peer.Member.Name == name.Member.Name);
        return name with { IsRequired = name.IsRequired && (isPeer || IsChecked(name)), IsListening = isPeer };
    }
}
