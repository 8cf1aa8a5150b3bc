using System.Text;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdActionCondition;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Leads from the restore of a salvaged backup to the start of the controllers, which only the operator may decide.</summary>
internal static class ControllerHoldFindings
{
    private static readonly StoppedControlPlane Pods = StoppedControlPlane.Held;

    /// <summary>Returns the commands that delete keys through etcd's gateway. The API server cannot delete what it cannot read.</summary>
    public static Message Deletion(EtcdTopology topology, EtcdMember member, IEnumerable<ObjectKey> keys) => ShellSteps.Step(
        $"On {member}, delete the unreadable values from etcd:",
        from key in keys
        let request = $$"""{"key":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(key.Text))}}"}"""
        select $"curl -fsS {ShellSteps.TlsOptions(topology, member)} -d {PosixShell.Quote(request)} "
            + PosixShell.Word(member.ListenClientUrl(topology) + "/v3/kv/deleterange"));

    public static IEnumerable<Finding> OfUnreadable(ClusterFacts facts)
    {
        if (Listing(facts.OwnControlPlane) is not { Objects: { UnlistableTypes: [_, ..] } objects } host)
        {
            yield break;
        }

        // An extension API server or a conversion webhook may get its Pods only after the end of the hold.
        if (objects.Unreadable.Count == 0)
        {
            yield return new(
                ObjectsUnreadable, host.Stopped.Contains(Pods) ? Info : Warning, host.Host,
                $"{objects.Problem}, but no damaged value was found",
                Proposals.Manual("Run kubectl get for that type to see the error. Check the encryption keys and conversion webhooks."));
            yield break;
        }

        Proposal delete = Proposals.Manual(Deletion(facts.Topology, facts.View.Endpoint!, objects.Unreadable)).Discarding(
            $"{string.Join(", ", objects.Unreadable)}, unless you have an older backup or the manifests", DataIsUnwanted,
            "the API server has all its earlier encryption keys");
        Proposal check = Proposals.Manual("So many unreadable values usually have another cause than damage. Compare the API server's "
            + "encryption keys and its version with those that wrote them.");
        Proposal[] steps = objects.HasMany ? [check, delete.If(ProblemPersists, "other objects of that type are readable")] : [delete];
        yield return new(ObjectsUnreadable, Critical, host.Host, objects.Problem!, steps) { IsCause = true };
    }

    public static IEnumerable<Finding> Of(ClusterFacts facts)
    {
        ControlPlaneCheck[] held = [.. Held(facts)];
        if (held.Length == 0)
        {
            return OfUncheckedHosts(facts);
        }

        ControlPlaneCheck[] free = [.. facts.OwnControlPlane.Where(host => host.ApiServer?.Exists == true).Except(held)];
        string evidence = $"{Pods} are stopped on {Names(held)} for the restore of a salvaged backup"
            + (free.Length > 0 ? $", but not on {Names(free)}" : ", so Kubernetes creates no Pods");
        ControlPlaneCheck host = Listing(held) ?? held[0];
        Proposal retain = Proposals.Manual(ShellSteps.Step(
            $"On {host.Host}, set all volumes to Retain, so that a lost claim cannot cost its storage. Note their present policies:",
            $"{ShellSteps.Kubectl} get pv",
            ShellSteps.Shell($"{ShellSteps.Kubectl} get pv -o name | xargs -r {ShellSteps.Kubectl} patch "
                + "-p \"spec: {persistentVolumeReclaimPolicy: Retain}\"")));
        Proposal fill = Proposals.Manual("Bring back the missing claims, owners and other objects with Compare-EtcdSnapshot and "
            + "Restore-EtcdObject. That does not start the controllers.").If(OlderBackupExists, "you have an older backup");
        Proposal stop = Proposals.Manual(ShellSteps.Step($"On {Names(free)}, stop them too:", ShellSteps.Shell(Pods.ManualStop)))
            .If(ChangeIsUnwanted, "you have not ended the hold there").When(free.Length > 0);
        Proposal[] protecting = [retain.When(host.Objects?.VolumesAtRisk != 0), fill];
        string? outage = facts.HasQuorum && !UnfinishedRule.IsRestoring(facts) ? null : "etcd must serve the restored data first";
        Proposal end = End(facts, held) with { Blocker = outage ?? WhyNotYet(facts, host) };
        return [new(ControllersHeld, Critical, null, evidence, [stop, .. protecting.Select(step => step with { Blocker = outage }), end])];
    }

    private static string Names(IEnumerable<ControlPlaneCheck> hosts) => string.Join(", ", hosts.Select(host => host.Host));

    private static IEnumerable<ControlPlaneCheck> Held(ClusterFacts facts)
        => facts.OwnControlPlane.Where(host => host.Stopped.Contains(Pods));

    private static ControlPlaneCheck? Listing(IEnumerable<ControlPlaneCheck> hosts)
        => hosts.Where(host => host.Objects?.UnlistableTypes is not null).MinBy(host => host.Objects!.Unreadable.Count);

    // If the API server works but the host has no kubectl, only the operator can know about the volumes.
    private static string? WhyNotYet(ClusterFacts facts, ControlPlaneCheck host) => host.Objects switch
    {
        { VolumesAtRisk: > 0 and int count } => $"{Plural.Of(count, "volume")} must be set to Retain first",
        { Unreadable: [_, ..] } => "the unreadable values must be deleted first",
        not { VolumesAtRisk: 0 } when host.Answers?.Works != true || facts.ShouldWaitLonger => "the volumes could not be checked",
        _ when facts.ControlPlane.Any(other => other.ObjectRestore is not null) => "the restore of objects must be finished first",
        _ => null,
    };

    private static Proposal End(ClusterFacts facts, ControlPlaneCheck[] held)
    {
        Proposal end = Proposals.Manual(ShellSteps.Step($"End the hold. On {Names(held)}, run:", ShellSteps.Shell(Pods.ManualStart)));
        if (Recording(facts) is [_, ..] members)
        {
            end = end.Noting(
                ShellSteps.Step($"Then, on {Proposals.Names(members)}:", OperationRecord.EndScript(OperationKind.ControllerHold)));
        }

        end = end with { Sequel = "Then restart the kubelet on every worker node, and the Pods of operators. They cache the old data." };
        return end.Discarding(
            "the objects whose owners are missing, and those in namespaces that were being deleted", ObjectsAreReviewed,
            "all volumes are retained, and you have reviewed the objects that the restore names as at risk, also with -Rollback -WhatIf");
    }

    private static EtcdMember[] Recording(ClusterFacts facts)
        => [.. facts.Members.Where(host => host.Recorded(OperationKind.ControllerHold) is not null).Select(host => host.Member)];

    // The members' record can outlive the hold, so it counts only if the control plane is unknown.
    private static IEnumerable<Finding> OfUncheckedHosts(ClusterFacts facts)
    {
        if (Recording(facts).Length > 0 && facts.OwnControlPlane.All(host => host.ApiServer is null))
        {
            yield return new(
                ControllersHeld, Warning, null, $"the restore of a salvaged backup has stopped {Pods}, and they may still be stopped",
                ControllerFindings.ListHosts);
        }
    }
}
