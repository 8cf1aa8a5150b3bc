using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Features.Install;

/// <summary>What changes on one member's host, part by part, and what of the host matters for a plan.</summary>
/// <param name="MayRun">True when an etcd runs on the host, or may in a moment, as its manifest is there.</param>
internal sealed record MemberChanges(
    EtcdPlanHost Host,
    HostState State,
    IReadOnlyDictionary<string, string> Texts,
    IReadOnlyList<(EtcdPlanPhase Phase, StepChange Change)> Changes,
    bool MayRun)
{
    /// <summary>True when a change ends an etcd of this host and starts another one: the kubelet does for other bytes of the manifest, not
    /// for another owner or mode.</summary>
    public bool RestartsEtcd(StepChange change) => MayRun && change.Step.Effect == StepEffect.RestartsEtcd && change.HasOtherBytes;

    /// <summary>True when a change must not be made on two hosts at the same time.</summary>
    public bool IsDisruptive(StepChange change)
        => RestartsEtcd(change)
            || (Host.IsEtcdRunning && change is { Step.Effect: StepEffect.RestartsKubelet, Change: not EtcdChange.Unchanged });
}
