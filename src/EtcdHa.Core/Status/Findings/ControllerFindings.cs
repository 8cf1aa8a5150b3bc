using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Finds the controller managers that an interrupted command has left stopped.</summary>
internal static class ControllerFindings
{
    public static Proposal ListHosts => Proposals.Manual(
        Effect.Reads,
        "List all control plane hosts under controlPlane in the topology file, and check that SSH works there. "
            + "Then run Get-EtcdCluster again.");

    public static IEnumerable<Finding> Find(StatusFacts facts)
    {
        Finding? objectRestore = FindObjectRestore(facts) ?? FindObjectRestoreOnUncheckedHosts(facts);
        Finding?[] findings = [objectRestore, FindExternalRestore(facts)];
        return findings.OfType<Finding>();
    }

    // The commands that resume a restore use only these hosts.
    private static IEnumerable<ControlPlaneCheck> ListedHosts(StatusFacts facts) => facts.ControlPlane.Where(host => host.IsListed);

    private static string Names(IEnumerable<ControlPlaneCheck> hosts) => string.Join(", ", hosts.Select(host => host.Host));

    private static Finding? FindObjectRestore(StatusFacts facts)
    {
        StoppedControlPlane pods = StoppedControlPlane.ForObjectRestore;
        ControlPlaneCheck[] stopped = [.. ListedHosts(facts).Where(host => host.Stopped.Contains(pods))];
        ControlPlaneCheck[] hosts = [.. stopped.Union(ListedHosts(facts).Where(host => host.ObjectRestore is not null))];
        if (hosts.Length == 0)
        {
            return null;
        }

        ObjectRestoreRecord? record = hosts.Select(host => host.ObjectRestore).FirstOrDefault(found => found is not null);
        const string Description = "Resume it. Repeat -LostHost, -SourceCluster or -SkipHashCheck if it had them.";
        Proposal resume = new Proposal(Description, "Restore-EtcdObject", new RestoreObjectsRequest())
            .With("Resume", true).With("BackupPath", record?.SnapshotPath ?? "")
            .When(record is not null)
            .If(Questions.ObjectRestoreWasInterrupted);
        string endRecord = OperationRecord.EndScript(OperationKind.ObjectRestore);
        Proposal abandon = Proposals.Shell(
            "Abandon the restore. Kubernetes may then create empty claims for the workloads that are back, and restored values may still "
                + "need an old encryption key.",
            hosts, ShellSteps.Sudo(Effect.StartsControlPlane, ShellSteps.Shell(pods.ManualStart), endRecord));
        if (facts.Topology.ManagedBy != EtcdManager.Kubeadm)
        {
            abandon = abandon.Then(ShellSteps.Step(Effect.ChangesHost, $"Then, on {Proposals.Names(facts.Topology.Members)}:", endRecord));
        }

        string evidence = "a restore of objects is unfinished";
        if (record is not null)
        {
            evidence += $" ({record})";
        }

        if (stopped.Length > 0)
        {
            evidence += $", and has stopped {pods} on {Names(stopped)}";
        }

        EtcdFindingSeverity severity = stopped.Length > 0 ? Critical : Warning;
        return new Finding(ObjectRestoreUnfinished, severity, null, evidence, resume, abandon.If(Questions.ObjectsAreUnwanted));
    }

    // An abandoned restore can leave its record on the members' hosts, so that record counts only if the control plane is unknown.
    private static Finding? FindObjectRestoreOnUncheckedHosts(StatusFacts facts)
    {
        int failed = ListedHosts(facts).Count(host => host.Failure is not null);
        bool isUnknown = failed == facts.Topology.ControlPlaneHosts().Count;
        if (!isUnknown || facts.Claims.MostRecorded<ObjectRestoreRecord>(facts.Members) is not { } record)
        {
            return null;
        }

        return new Finding(
            ObjectRestoreUnfinished, Warning, null,
            $"a restore of objects is unfinished ({record}), and may have stopped {StoppedControlPlane.ControllerManager}",
            ListHosts);
    }

    private static Finding? FindExternalRestore(StatusFacts facts)
    {
        StoppedControlPlane pods = StoppedControlPlane.ForExternalRestore;
        ControlPlaneCheck[] hosts = [.. ListedHosts(facts).Where(host => host.Stopped.Contains(pods))];
        if (hosts.Length == 0)
        {
            return null;
        }

        // UnfinishedRestore covers the nodes of stacked members.
        if (facts.Topology.ManagedBy == EtcdManager.Kubeadm && facts.Hosts.Any(host => host.IsControlPlaneStopped))
        {
            return null;
        }

        Proposal start =
            Proposals.Shell($"Start {pods}.", hosts, ShellSteps.Sudo(Effect.StartsControlPlane, ShellSteps.Shell(pods.ManualStart)));
        if (UnfinishedRestore.Find(facts) is not null)
        {
            start = start.Blocked("the restore must be resumed or abandoned first");
        }

        return new Finding(RestoreUnfinished, Critical, null, $"a restore has stopped {pods} on {Names(hosts)}", start);
    }
}
