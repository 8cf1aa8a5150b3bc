using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Asks the quorum guard for permission before each change that stops or restarts etcd. After the change, waits for etcd to recover.
/// Changes that do not affect a running etcd are applied immediately.
/// </summary>
/// <param name="quorumGuard">Null while several members are changed in parallel. A change that would restart etcd is then refused.</param>
/// <param name="inner">An optional hook that is called after the quorum guard allows a change, and again after etcd has recovered.</param>
internal sealed class QuorumGuardHook(QuorumGuard? quorumGuard, HostSession session, MemberTarget target, IChangeHook? inner = null)
    : IChangeHook
{
    private readonly HostQuery<HostEtcd> _etcd = HostEtcd.Query(target.Topology, target.Member);
    private DisruptionPermit? _permit;
    private HostEtcd? _seen;

    public IEnumerable<HostQuery> Queries => [_etcd];

    // If this first inspection finds an etcd process, manifest or data, the host is inspected again just before each disruption.
    public void OnObserved(HostAnswer answer) => _seen = answer.Of(_etcd);

    public async Task StartingAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken)
    {
        // If the host has a manifest, starting the kubelet also starts etcd.
        if (_seen is { Manifest: not null } and ({ IsRunning: false } or { IsKubeletRunning: false })
            && changes.Any(c => c.Item.Effect == ItemEffect.RestartsKubelet))
        {
            Require(NextStartRule.Refusal);
        }

        bool isUnused = _seen is not null && (_seen.IsEmpty || _seen.HasNeverStarted(target.Topology));
        if (!isUnused && changes.Where(c => c.MayDisrupt).MaxBy(c => c.Item.Effect) is { } change)
        {
            HostEtcd host = await session.QueryAsync(_etcd, cancellationToken);
            if (change.Item.Effect == ItemEffect.RestartsEtcd ? host.MayRun : host.IsRunning)
            {
                if (quorumGuard is null)
                {
                    const string Reason = "etcd was started after the plan was created, so a planned step could now restart etcd";
                    throw new EtcdClusterException(EtcdError.PlanChanged, target.Member, Reason);
                }

                _permit = await quorumGuard.BeginDisruptionAsync(new DisruptionPermit(target.Member, host, change), cancellationToken);
                RequireSameManifest(_permit);
                await quorumGuard.V2Store.CheckAsync(_permit, cancellationToken);
            }
        }

        if (_permit is null && changes.Any(c => c.Item is MoveAsideItem or { Effect: ItemEffect.RestartsEtcd }))
        {
            Require(NextStartRule.WithNewManifest);
        }

        if (inner is not null)
        {
            await inner.StartingAsync(changes, cancellationToken);
        }
    }

    public async Task EndedAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken)
    {
        if (_permit is { } permit)
        {
            _permit = null;
            await quorumGuard!.Recovery.WaitAsync(permit, cancellationToken);
        }

        if (inner is not null)
        {
            await inner.EndedAsync(changes, cancellationToken);
        }
    }

    // The guard may have waited for minutes since the host's manifest was read and edited.
    private void RequireSameManifest(DisruptionPermit permit)
    {
        HostEtcd latest = permit.View?.Hosts.GetValueOrDefault(target.Member.Name) ?? permit.Before;
        if (target.Kept is not null && _seen is not null && latest.Manifest != _seen.Manifest)
        {
            throw new EtcdPlanException(EtcdError.PlanOutdated, $"{target.HostName}: {MemberItems.ManifestPath} has just changed")
            {
                Subject = target.Member,
            };
        }
    }

    private void Require(NextStartRule.Check check)
    {
        if (_seen is not null && check(target.HostName, target.Topology, target.Member, _seen) is { } refusal)
        {
            throw refusal;
        }
    }
}
