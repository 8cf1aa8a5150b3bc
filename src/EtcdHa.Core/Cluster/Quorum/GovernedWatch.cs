using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A change was to disturb a running etcd while members are worked on together; it is done later, one by one.</summary>
internal sealed class DisturbanceDeferredException : Exception;

/// <summary>Lets a change pass to the host at once, or through the governor, and reports it when etcd was seen to be back.</summary>
/// <param name="governor">Null while other members are worked on, too: then it throws <see cref="DisturbanceDeferredException"/>.</param>
/// <param name="inner">Told when the governor has let a change pass, and when it is proven; null: nobody.</param>
internal sealed class GovernedWatch(Governor? governor, HostSession session, MemberSite site, IStepWatch? inner = null) : IStepWatch
{
    private readonly HostQuery<HostEtcd> _etcd = HostEtcd.Query(site.Topology, site.Member);
    private Passage? _passage;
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

        if (_seen?.IsNone != true && changes.Where(Disturbs).MaxBy(c => c.Step.Effect) is { } change)
        {
            HostEtcd host = await session.AskAsync(_etcd, cancellationToken);
            HasStartedOnData |= change.Step.Effect == StepEffect.RestartsEtcd
                && host is { MayRun: false, IsKubeletRunning: true, DataIds: not null };
            if (change.Step.Effect == StepEffect.RestartsEtcd ? host.MayRun : host.Own.Count > 0)
            {
                _passage = governor is null
                    ? throw new DisturbanceDeferredException()
                    : await governor.EnterAsync(new Passage(site.Member, host, change), cancellationToken);
                await governor.CheckV2StoreAsync(_passage, cancellationToken);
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
        if (_passage is { } passage)
        {
            _passage = null;
            await governor!.LeaveAsync(passage, cancellationToken);
        }

        await (inner?.EndedAsync(changes, cancellationToken) ?? Task.CompletedTask);
    }

    private void Require(NextStartRule.Check check)
    {
        if (_seen is not null && check(site.HostName, site.Topology, site.Member, _seen) is { } refusal)
        {
            throw refusal;
        }
    }

    // The kubelet restarts a pod for other bytes of its manifest, not for another owner or mode; and only another CA is another authority.
    private static bool Disturbs(StepChange change) => change.Step.Effect switch
    {
        StepEffect.None => false,
        StepEffect.RestartsKubelet => change.Change != EtcdChange.Unchanged,
        StepEffect.RestartsEtcd => change.HasOtherBytes,
        _ => change.HasOtherBytes && !change.Difference.HasFlag(StepDifference.Absent),
    };
}
