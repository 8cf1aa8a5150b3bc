using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A change was to disturb a running etcd while members are worked on together; it is done later, one by one.</summary>
internal sealed class DisruptionDeferredException : Exception;

/// <summary>Lets a change pass to the host at once, or through the quorum guard, and reports it when etcd was seen to be back.</summary>
/// <param name="quorumGuard">Null while other members are worked on, too: then it throws <see cref="DisruptionDeferredException"/>.</param>
/// <param name="inner">Told when the quorum guard has let a change pass, and when it is proven; null: nobody.</param>
internal sealed class QuorumGuardHook(QuorumGuard? quorumGuard, HostSession session, MemberTarget target, IChangeHook? inner = null)
    : IChangeHook
{
    private readonly HostQuery<HostEtcd> _etcd = HostEtcd.Query(target.Topology, target.Member);
    private DisruptionPermit? _passage;
    private HostEtcd? _seen;

    /// <summary>True if a manifest was placed for a member that did not run and has data.</summary>
    public bool HasStartedOnData { get; private set; }

    public IEnumerable<HostQuery> Queries => [_etcd];

    // A host that may have an etcd is asked just before the change.
    public void Saw(HostAnswer answer) => _seen = answer.Of(_etcd);

    public async Task StartingAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken)
    {
        // A kubelet that starts also starts the manifest that it finds.
        if (_seen is { Manifest: not null } and ({ Own.Count: 0 } or { IsKubeletRunning: false })
            && changes.Any(c => c.Step.Effect == StepEffect.RestartsKubelet))
        {
            Require(NextStartRule.Refusal);
        }

        if (_seen?.IsNone != true && changes.Where(Disrupts).MaxBy(c => c.Step.Effect) is { } change)
        {
            HostEtcd host = await session.QueryAsync(_etcd, cancellationToken);
            HasStartedOnData |= change.Step.Effect == StepEffect.RestartsEtcd
                && host is { MayRun: false, IsKubeletRunning: true, DataIds: not null };
            if (change.Step.Effect == StepEffect.RestartsEtcd ? host.MayRun : host.Own.Count > 0)
            {
                _passage = quorumGuard is null
                    ? throw new DisruptionDeferredException()
                    : await quorumGuard.BeginDisruptionAsync(new DisruptionPermit(target.Member, host, change), cancellationToken);
                await quorumGuard.CheckV2StoreAsync(_passage, cancellationToken);
            }
        }

        if (_passage is null && changes.Any(c => c.Step is MoveAsideStep or { Effect: StepEffect.RestartsEtcd }))
        {
            Require(NextStartRule.WithNewManifest);
        }

        await (inner?.StartingAsync(changes, cancellationToken) ?? Task.CompletedTask);
    }

    public async Task EndedAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken)
    {
        if (_passage is { } permit)
        {
            _passage = null;
            await quorumGuard!.WaitForRecoveryAsync(permit, cancellationToken);
        }

        await (inner?.EndedAsync(changes, cancellationToken) ?? Task.CompletedTask);
    }

    private void Require(NextStartRule.Check check)
    {
        if (_seen is not null && check(target.HostName, target.Topology, target.Member, _seen) is { } refusal)
        {
            throw refusal;
        }
    }

    // The kubelet restarts a pod for other bytes of its manifest, not for another owner or mode; and only another CA is another authority.
    private static bool Disrupts(StepChange change) => change.Step.Effect switch
    {
        StepEffect.None => false,
        StepEffect.RestartsKubelet => change.Change != EtcdChange.Unchanged,
        StepEffect.RestartsEtcd => change.HasOtherBytes,
        _ => change.HasOtherBytes && !change.Difference.HasFlag(StepDifference.Absent),
    };
}
