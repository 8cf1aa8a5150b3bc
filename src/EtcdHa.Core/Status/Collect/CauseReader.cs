using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>The part of <see cref="StatusCollector"/> that chooses the hosts for a <see cref="CauseSearch"/>.</summary>
/// <param name="complete">The same facts with the members' databases, which are read during the search.</param>
internal sealed class CauseReader(StatusFacts facts, Task<ClusterFacts> complete, ClusterHosts hosts, TimeProvider clock)
{
    /// <summary>
    /// Runs nothing on a healthy cluster, unless it is stacked or has DNS names, or a member has restarted or does not answer directly.
    /// </summary>
    public async Task<FoundCauses> ReadAsync(CancellationToken cancellationToken)
    {
        EtcdMember[] replacements = [.. facts.Topology.Members.Select(facts.ReplacementOf).OfType<EtcdMember>()];
        EtcdMember[] own = [.. facts.OwnHosts.Select(host => host.Member).Where(member => facts.ReplacementOf(member) is null)];
        EtcdMember[] doubtful = [.. own.Where(member => AnswersOnlyThroughSsh(member) || HasRestarted(member))];
        EtcdMember[] suspects =
            [.. own.Where(member => !facts.IsHealthy(member) && facts.HostOf(member)!.Etcd.Stopped is null), .. doubtful];
        bool hasNames = facts.Topology.Members.Any(member => member.DnsName is not null);
        if (suspects.Length == 0 && !hasNames && HostKind.Of(facts.Topology) != HostKind.KubernetesNode)
        {
            return FoundCauses.None;
        }

        var search = new CauseSearch(facts.Topology, hosts, clock)
        {
            Joining = [.. suspects.Where(member => facts.View.Find(member) is { HasStarted: false } or { IsLearner: true })],
            Replacements = replacements,
            Unreachable = [.. facts.Unreachable.Where(member => facts.ReplacementOf(member) is null)],
            DataMinorOf = async member => (await complete).HostOf(member)?.Summary.Minor,
        };
        FoundCauses found = await search.RunAsync(suspects, [.. own.Except(suspects)], cancellationToken);
        return found with
        {
            Causes = [.. found.Causes.Where(c => doubtful.All(member => !c.Stops.Contains(member.Name) || CanAffectHealthy(c, member)))],
            Examinations = [.. found.Examinations.Where(examination => !doubtful.Contains(examination.Member))],
        };
    }

    private bool HasRestarted(EtcdMember member) => facts.IsHealthy(member) && facts.HostOf(member)!.RecentLog.OrNull?.Restarts.Count > 0;

    // Most causes keep etcd from running or from reaching its peers, which a healthy member disproves.
    private bool CanAffectHealthy(HostCause cause, EtcdMember member) => cause.Id switch
    {
        EtcdFindingId.PortBlocked or EtcdFindingId.DnsNameWrong => AnswersOnlyThroughSsh(member) || cause.Stops.Count > 1,
        EtcdFindingId.OutOfMemory or EtcdFindingId.CgroupDriverMismatch or EtcdFindingId.EtcdStoppedByKubelet => true,
        _ => false,
    };

    // If the other members answer directly, the host's own firewall may be closed, also to the API servers.
    private bool AnswersOnlyThroughSsh(EtcdMember member) => facts.IsHealthy(member) && facts.View.Find(member)!.Health?.From is not null
        && facts.Health.Any(other => other is { Healthy: true, From: null });
}
