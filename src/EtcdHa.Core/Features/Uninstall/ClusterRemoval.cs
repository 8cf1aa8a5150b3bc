using System.Collections.Concurrent;
using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Uninstall;

/// <summary>Takes members off their hosts, and says before what that means for the cluster.</summary>
internal sealed class ClusterRemoval(ClusterContext context, QuorumGuard quorumGuard)
{
    private readonly ConcurrentDictionary<string, MemberState> _found = new(StringComparer.Ordinal);

    /// <summary>Members that are removed first. They have no data, and could bootstrap an empty cluster once the others stop.</summary>
    public IReadOnlyList<EtcdMember> WithoutData { get; init; } = [];

    /// <summary>What the end of the members means for the cluster; null when none of them runs.</summary>
    public EtcdQuorumDecision? Effect { get; private set; }

    /// <summary>The same in words; empty when none of them runs.</summary>
    public string EffectText => Effect is null ? "" : string.Create(
        CultureInfo.InvariantCulture,
        $"etcd on {string.Join(", ", Effect.Member)} ends; {Effect.Staying} of {Effect.Voters} serve then, quorum {Effect.Quorum}")
        + (!Effect.KeepsQuorum ? ": QUORUM IS LOST" : Effect.Reason == EtcdQuorumReason.QuorumIsLost ? "; it is lost already" : "");

    /// <summary>True when ending the topology's members ends a cluster that has other members, too.</summary>
    public bool HasOthers { get; private set; }

    /// <summary>Looks at the hosts and at the cluster; nothing is changed.</summary>
    /// <returns>Those of the members whose host could be looked at, in their order.</returns>
    public async Task<IReadOnlyList<EtcdMember>> ObserveAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        EtcdMember[] seen = await FindAsync(members, cancellationToken);
        if (Running(seen) is { Length: > 0 } ending)
        {
            ClusterView view = await quorumGuard.ObserveAsync(ending, cancellationToken);
            Effect = QuorumRule.Decide(new Disruption(EtcdQuorumStep.Stop, ending), view, TimeSpan.Zero);
            HasOthers = view.Quorum.Members.Any(m => m.Member is null);
        }

        return seen;
    }

    /// <summary>What will be done for a member that was looked at, in words.</summary>
    public string Describe(EtcdMember member) => !_found[member.Name].IsPresent
        ? "Nothing of the member is there"
        : "Take the manifest out, wait for etcd's end, move the kubelet's drop-in, certificates, configuration and data aside"
            + (_found[member.Name].HasBackupTimer ? ", take no more backups there" : "")
            + (EffectText.Length > 0 ? $" ({EffectText})" : "");

    /// <summary>Removes members, under the hosts' locks, after one more look at whether the cluster can do without them.</summary>
    /// <param name="members">Those of the members that were looked at to whom it may be done.</param>
    /// <param name="endsCluster">True when the cluster is to end with them; it does not where one of them is to stay.</param>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: nothing was touched.</exception>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>: nothing was touched.</exception>
    public async Task RemoveAsync(
        IReadOnlyList<EtcdMember> members, bool endsCluster, TimeSpan wait, Action<EtcdMemberRemoval> removed,
        CancellationToken cancellationToken)
    {
        bool isWhole = members.Count == _found.Count;

        // The question may have been open for long: another etcd may run now than when it was asked.
        members = await FindAsync(members, cancellationToken);
        if (!(endsCluster && isWhole) && Running(members) is { Length: > 0 } ending)
        {
            await quorumGuard.WaitUntilSafeToStopAsync(ending, cancellationToken);
        }
        else
        {
            await ClusterLock.AcquireAsync(context.Hosts, [.. members.Where(m => _found[m.Name].IsPresent)], cancellationToken);
        }

        var log = context.Log;
        await context.ForEachHostAsync(members.Intersect(WithoutData), RemoveOneAsync, cancellationToken);
        await context.ForEachHostAsync(members.Except(WithoutData), RemoveOneAsync, cancellationToken);

        async Task RemoveOneAsync(EtcdMember member, CancellationToken token)
        {
            context.Events.Progress(member, "Removing");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            EtcdMemberRemoval removal = await MemberRemover.RemoveAsync(session, context.Topology, _found[member.Name], wait, log, token);
            removed(removal with { QuorumEffect = removal.WasRunning ? EffectText : "" });
        }
    }

    private async Task<EtcdMember[]> FindAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        _found.Clear();
        await context.ForEachHostAsync(members, async (member, token) =>
        {
            context.Events.Progress(member, "Looking");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            HostQuery<MemberState> state = MemberState.Query(context.Topology, member, KubeletOptions.Of(context.Topology, member));
            HostQuery<HostEtcd> etcd = HostEtcd.Query(context.Topology, member);
            HostAnswer answer = await session.QueryAsync([state, etcd], token);
            _found[member.Name] = NextStartRule.ForRemoval(session.HostName, context.Topology, member, answer.Of(etcd)) is { } refusal
                ? throw refusal
                : answer.Of(state);
        }, cancellationToken);
        return [.. members.Where(m => _found.ContainsKey(m.Name))];
    }

    private EtcdMember[] Running(IEnumerable<EtcdMember> members) => [.. members.Where(m => _found[m.Name].IsRunning)];
}
