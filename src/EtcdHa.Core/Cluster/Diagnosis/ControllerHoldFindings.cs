using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Host;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Leads from the restore of a salvaged backup to the start of the controllers, which only the operator may decide.</summary>
internal static class ControllerHoldFindings
{
    private static readonly StoppedControlPlane Pods = StoppedControlPlane.Held;

    public static IEnumerable<Finding> Of(ClusterFacts facts)
    {
        ControlPlaneCheck[] held = [.. Held(facts)];
        if (held.Length == 0)
        {
            return OfUncheckedHosts(facts);
        }

        ControlPlaneCheck[] free = [.. facts.ControlPlane.Where(host => host.ApiServer?.Exists == true).Except(held)];
        string evidence = $"{Pods} are stopped on {Names(held)} for the restore of a salvaged backup"
            + (free.Length > 0 ? $", but not on {Names(free)}" : ", so Kubernetes creates no Pods");
        ControlPlaneCheck host = ApiServerFindings.Listing(held) ?? held[0];
        string patch = $"{ShellSteps.Kubectl} patch -p \"spec: {{persistentVolumeReclaimPolicy: Retain}}\"";
        Proposal retain = Proposals.Shell(
            "Set all PersistentVolumes to Retain, so that none is deleted if its claim is missing. Note their present policies.",
            [host],
            ShellSteps.Sudo(
                Effect.ChangesObjects, $"{ShellSteps.Kubectl} get pv",
                ShellSteps.Shell($"{ShellSteps.Kubectl} get pv -o name | xargs -r {patch}")));
        Proposal fill = Proposals.Manual(
            Effect.ChangesObjects,
            "Bring back the missing claims, owners and other objects with Compare-EtcdSnapshot and Restore-EtcdObject. That does not "
                + "start the controllers.").If(Questions.OlderBackupExists);
        Proposal stop =
            Proposals.Shell("Stop them there too.", free, ShellSteps.Sudo(Effect.ChangesHost, ShellSteps.Shell(Pods.ManualStop)))
            .If(Questions.HoldWasNotEnded).When(free.Length > 0);
        Proposal[] protecting = [retain.When(host.Objects?.VolumesAtRisk != 0), fill];
        string? outage = facts.HasQuorum && !UnfinishedRule.IsRestoring(facts) ? null : "etcd must serve the restored data first";
        Proposal end = End(facts, held) with { Blocker = outage ?? WhyNotYet(facts, host) };
        return [new(ControllersHeld, Critical, null, evidence, [stop, .. protecting.Select(step => step with { Blocker = outage }), end])];
    }

    private static string Names(IEnumerable<ControlPlaneCheck> hosts) => string.Join(", ", hosts.Select(host => host.Host));

    private static IEnumerable<ControlPlaneCheck> Held(ClusterFacts facts)
        => facts.ControlPlane.Where(host => host.Stopped.Contains(Pods));

    // If the API server works but the host has no kubectl, only the operator can know about the volumes.
    private static string? WhyNotYet(ClusterFacts facts, ControlPlaneCheck host) => host.Objects switch
    {
        { VolumesAtRisk: > 0 and int count } => $"{Plural.Of(count, "volume")} must be set to Retain first",
        { Unreadable: [_, ..] } => "the API server must be able to read all objects first",
        not { VolumesAtRisk: 0 } when host.Answers?.Works != true || facts.ShouldWaitLonger => "the volumes could not be checked",
        _ when facts.ControlPlane.Any(other => other.ObjectRestore is not null) => "the restore of objects must be finished first",
        _ => null,
    };

    private static Proposal End(ClusterFacts facts, ControlPlaneCheck[] held)
    {
        Proposal end = Proposals.Shell(
            $"End the hold: start {Pods} again.", held, ShellSteps.Sudo(Effect.StartsControlPlane, ShellSteps.Shell(Pods.ManualStart)));
        if (Recording(facts) is [_, ..] members)
        {
            string endRecord = OperationRecord.EndScript(OperationKind.ControllerHold);
            end = end.Then(ShellSteps.Step(Effect.ChangesHost, $"Then, on {Proposals.Names(members)}:", endRecord));
        }

        end = end with { Sequel = "Then restart the kubelet on every worker node, and the Pods of operators. They cache the old data." };
        return end.Discarding(
            "the objects whose owners are missing, and those in namespaces that were being deleted", Questions.ObjectsAreReviewed);
    }

    private static EtcdMember[] Recording(ClusterFacts facts)
        => [.. facts.Members.Where(host => host.Recorded(OperationKind.ControllerHold) is not null).Select(host => host.Member)];

    // The members' record can outlive the hold, so it counts only if the control plane is unknown.
    private static IEnumerable<Finding> OfUncheckedHosts(ClusterFacts facts)
    {
        if (Recording(facts).Length > 0 && facts.ControlPlane.All(host => host.ApiServer is null))
        {
            yield return new(
                ControllersHeld, Warning, null, $"the restore of a salvaged backup has stopped {Pods}, and they may still be stopped",
                ControllerFindings.ListHosts);
        }
    }
}
