using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Leads from the restore of a salvaged backup to the start of the controllers, which only the operator may decide.</summary>
internal static class ControllerHoldFindings
{
    private const int MaxNames = 5;
    private const int MaxTypes = 20;

    private static readonly StoppedControlPlane Pods = StoppedControlPlane.Held;

    public static IEnumerable<Finding> Find(StatusFacts facts)
    {
        ControlPlaneCheck[] held = [.. facts.ControlPlane.Where(host => host.Stopped.Contains(Pods))];
        if (held.Length == 0)
        {
            return FindHoldOnUncheckedHosts(facts);
        }

        ControlPlaneCheck[] notHeld = [.. facts.ControlPlane.Where(host => host.ApiServer?.Exists == true).Except(held)];
        var forecast = ControlPlaneCheck.BestForecast(held);
        string scope = notHeld.Length > 0 ? $"but not on {Names(notHeld)}" : "so Kubernetes creates no Pods";
        string evidence = $"{Pods} are stopped on {Names(held)} for the restore of a salvaged backup, {scope}. {Summarize(forecast)}";

        ControlPlaneCheck host = ApiServerVerdict.BestHostForObjects(held) ?? held[0];
        bool servesRestoredData = facts.HasQuorum && !UnfinishedRule.IsRestoring(facts);
        string? outage = servesRestoredData ? null : "etcd must serve the restored data first";
        Proposal retain = RetainVolumes(host) with { Blocker = outage };
        Proposal bringBack = BringBackObjects() with { Blocker = outage };
        Proposal end = EndHold(facts, held, forecast) with { Blocker = outage ?? WhyHoldMustStay(facts, host, forecast) };
        return [new(ControllersHeld, Critical, null, evidence, StopControllers(notHeld), retain, bringBack, end)];
    }

    private static string Names(IEnumerable<ControlPlaneCheck> hosts) => string.Join(", ", hosts.Select(host => host.Host));

    private static Proposal StopControllers(ControlPlaneCheck[] hosts)
        => Proposals.Shell("Stop them there too.", hosts, ShellSteps.Sudo(Effect.ChangesHost, ShellSteps.Shell(Pods.ManualStop)))
            .If(Questions.HoldWasNotEnded)
            .When(hosts.Length > 0);

    private static Proposal RetainVolumes(ControlPlaneCheck host)
    {
        // A custom resource can take over "pv" as a category, but not a name with a dot.
        string volumes = $"{ShellSteps.Kubectl} get persistentvolumes.v1.";
        string patch = $"{ShellSteps.Kubectl} patch -p \"spec: {{persistentVolumeReclaimPolicy: Retain}}\"";
        Proposal retain = Proposals.Shell(
            "Set all PersistentVolumes to Retain, so that none is deleted if its claim is missing. Note their present policies.",
            [host],
            ShellSteps.Sudo(Effect.ChangesObjects, volumes, ShellSteps.Shell($"{volumes} -o name | xargs -r {patch}")));
        return retain.When(host.Objects?.VolumesAtRisk != 0);
    }

    private static Proposal BringBackObjects()
    {
        const string Task = "Bring back the missing claims, owners and other objects with Compare-EtcdSnapshot and Restore-EtcdObject. "
            + "That does not start the controllers.";
        return Proposals.Manual(Effect.ChangesObjects, Task).If(Questions.OlderBackupExists);
    }

    private static string? WhyHoldMustStay(StatusFacts facts, ControlPlaneCheck host, DeletionForecast? forecast)
    {
        int? volumesAtRisk = host.Objects?.VolumesAtRisk;
        if (volumesAtRisk > 0)
        {
            return $"{Plural.Of(volumesAtRisk.Value, "volume")} must be set to Retain first";
        }

        if (host.Objects?.Unreadable.Count > 0)
        {
            return "the API server must be able to read all objects first";
        }

        // If the API server works but the host has no kubectl, only the operator can know about the volumes, so that blocks nothing.
        bool mayBeCheckedLater = host.Answers?.Works != true || facts.ShouldWaitLonger;
        if (volumesAtRisk is null && mayBeCheckedLater)
        {
            return "the volumes could not be checked";
        }

        bool areAllListed = forecast is not null && forecast.Unlisted.Count == 0;
        if (facts.ShouldWaitLonger && !areAllListed)
        {
            return "the objects could not be listed in time";
        }

        if (facts.ControlPlane.Any(other => other.ObjectRestore is not null))
        {
            return "the restore of objects must be finished first";
        }

        return null;
    }

    private static Proposal EndHold(StatusFacts facts, ControlPlaneCheck[] held, DeletionForecast? forecast)
    {
        Proposal end = Proposals.Shell(
            $"End the hold: start {Pods} again.", held, ShellSteps.Sudo(Effect.StartsControlPlane, ShellSteps.Shell(Pods.ManualStart)));
        EtcdMember[] members = MembersWithRecord(facts);
        if (members.Length > 0)
        {
            string endRecord = OperationRecord.EndScript(OperationKind.ControllerHold);
            end = end.Then(ShellSteps.Step(Effect.ChangesHost, $"Then, on {Proposals.Names(members)}:", endRecord));
        }

        end = end with { Sequel = "Then restart the kubelet on every worker node, and the Pods of operators. They cache the old data." };
        string loss = DescribeLoss(forecast);
        return loss.Length == 0 ? end.If(Questions.ObjectsAreReviewed) : end.Discarding(loss, Questions.ObjectsAreReviewed);
    }

    private static string Summarize(DeletionForecast? forecast)
    {
        if (forecast is null)
        {
            return "What they would delete is unknown, because kubectl got no list of the resource types";
        }

        int deleted = forecast.Risks.Count(risk => risk.State == EtcdObjectRiskState.WouldBeDeleted);
        int unknown = forecast.Risks.Count(risk => risk.State == EtcdObjectRiskState.Unknown);
        string count = deleted == 0 && unknown == 0 ? "would delete nothing" : $"would delete {Plural.Of(deleted, "object")}";
        if (unknown > 0)
        {
            count += $", and possibly {unknown} more";
        }

        if (forecast.Unlisted.Count > 0)
        {
            return $"The status could not list {TerminalText.List(forecast.Unlisted, MaxTypes)}. Judging by the other types, they {count}";
        }

        return $"If they started now, they {count}";
    }

    // Empty if nothing would be deleted.
    private static string DescribeLoss(DeletionForecast? forecast)
    {
        if (forecast is null)
        {
            return "the objects whose owners are missing, and those in namespaces that were being deleted";
        }

        ILookup<EtcdObjectRiskState, EtcdObjectRisk> risks = forecast.Risks.ToLookup(risk => risk.State);
        List<string> parts = [];
        if (risks.Contains(EtcdObjectRiskState.WouldBeDeleted))
        {
            parts.Add(TerminalText.List(risks[EtcdObjectRiskState.WouldBeDeleted], MaxNames));
        }

        if (risks.Contains(EtcdObjectRiskState.Unknown))
        {
            parts.Add($"possibly {TerminalText.List(risks[EtcdObjectRiskState.Unknown], MaxNames)}");
        }

        if (forecast.Unlisted.Count > 0)
        {
            parts.Add("possibly objects of the types that were not listed");
        }

        return string.Join(", and ", parts);
    }

    private static EtcdMember[] MembersWithRecord(StatusFacts facts)
        => [.. facts.Members.Where(host => host.Recorded(OperationKind.ControllerHold) is not null).Select(host => host.Member)];

    // The members' record can outlive the hold, so it counts only if the control plane is unknown.
    private static IEnumerable<Finding> FindHoldOnUncheckedHosts(StatusFacts facts)
    {
        if (MembersWithRecord(facts).Length > 0 && facts.ControlPlane.All(host => host.ApiServer is null))
        {
            yield return new(
                ControllersHeld, Warning, null, $"the restore of a salvaged backup has stopped {Pods}, and they may still be stopped",
                ControllerFindings.ListHosts);
        }
    }
}
