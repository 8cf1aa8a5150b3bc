using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Signals that a change would disrupt a running etcd while members are being changed in parallel. The change is retried later, one member
/// at a time.
/// </summary>
internal sealed class DisruptionDeferredException : Exception;

/// <summary>
/// Sends changes that disrupt etcd through the quorum guard, and reports them as done only after etcd has recovered. Other changes are
/// applied immediately.
/// </summary>
/// <param name="quorumGuard">Null while members are being changed in parallel. A disruptive change then throws
/// <see cref="DisruptionDeferredException"/>.</param>
/// <param name="inner">An optional hook that is called after the quorum guard allows a change, and again after the recovery.</param>
internal sealed class QuorumGuardHook(QuorumGuard? quorumGuard, HostSession session, MemberTarget target, IChangeHook? inner = null)
    : IChangeHook
{
    private readonly HostQuery<HostEtcd> _etcd = HostEtcd.Query(target.Topology, target.Member);
    private DisruptionPermit? _permit;
    private HostEtcd? _seen;

    /// <summary>Whether a manifest was installed for a member that was not running and already has data.</summary>
    public bool HasStartedOnData { get; private set; }

    public IEnumerable<HostQuery> Queries => [_etcd];

    // Remember the state of etcd from the first inspection of the host. If the host had an etcd process, manifest or data, the state is
    // queried again just before any change that stops or restarts etcd.
    public void OnObserved(HostAnswer answer) => _seen = answer.Of(_etcd);

    public async Task StartingAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken)
    {
        // Starting the kubelet also starts etcd if the host already has an etcd manifest. So check that it is safe to start etcd.
        if (_seen is { Manifest: not null } and ({ Own.Count: 0 } or { IsKubeletRunning: false })
            && changes.Any(c => c.Step.Effect == StepEffect.RestartsKubelet))
        {
            Require(NextStartRule.Refusal);
        }

        if (_seen?.IsEmpty != true && changes.Where(Disrupts).MaxBy(c => c.Step.Effect) is { } change)
        {
            HostEtcd host = await session.QueryAsync(_etcd, cancellationToken);
            HasStartedOnData |= change.Step.Effect == StepEffect.RestartsEtcd
                && host is { MayRun: false, IsKubeletRunning: true, DataIds: not null };
            if (change.Step.Effect == StepEffect.RestartsEtcd ? host.MayRun : host.Own.Count > 0)
            {
                _permit = quorumGuard is null
                    ? throw new DisruptionDeferredException()
                    : await quorumGuard.BeginDisruptionAsync(new DisruptionPermit(target.Member, host, change), cancellationToken);
                await quorumGuard.CheckV2StoreAsync(_permit, cancellationToken);
            }
        }

        if (_permit is null && changes.Any(c => c.Step is MoveAsideStep or { Effect: StepEffect.RestartsEtcd }))
        {
            Require(NextStartRule.WithNewManifest);
        }

        await (inner?.StartingAsync(changes, cancellationToken) ?? Task.CompletedTask);
    }

    public async Task EndedAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken)
    {
        if (_permit is { } permit)
        {
            _permit = null;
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

    // Checks whether a change can interrupt a running etcd. A manifest change counts only if the content changes, because the kubelet
    // ignores the file's owner and mode. Writing a CA file counts only if it replaces a different CA.
    private static bool Disrupts(StepChange change) => change.Step.Effect switch
    {
        StepEffect.None => false,
        StepEffect.RestartsKubelet => change.Change != EtcdChange.Unchanged,
        StepEffect.RestartsEtcd => change.ChangesContent,
        _ => change.ChangesContent && !change.Difference.HasFlag(StepDifference.Absent),
    };
}
