using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses data that cannot be read. After a storage outage, a file system check usually brings all of it back.</summary>
internal static class DiskErrorFindings
{
    private const int MaxFiles = 3;

    public static IEnumerable<Finding> FindUnreadableData(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.Hosts)
        {
            if (host.Etcd.ReadFailure is { } failure)
            {
                yield return new(
                    EtcdFindingId.MemberDataUnavailable, EtcdFindingSeverity.Critical, host.Member.Name,
                    $"{failure}. The data may be intact", StepsToRecover(facts, host, failure))
                {
                    Stops = facts.IsHealthy(host.Member) ? [] : [host.Member.Name],
                };
            }
        }
    }

    public static IEnumerable<Finding> FindUnreadableRecordsAndBackups(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.Hosts.Where(host => host.ReadFailures.Count > 0))
        {
            string failures = TerminalText.List(host.ReadFailures, MaxFiles);
            yield return new Finding(
                EtcdFindingId.CheckFailed, EtcdFindingSeverity.NotChecked, host.Member.Name,
                $"the host may have backups or records of the cluster's history that this status lacks, because {failures}",
                ReadKernelLog(host.Member).As(EtcdActionKind.Inspect));
        }
    }

    private static Proposal ReadKernelLog(EtcdMember member) => Proposals.Shell(
        Effect.Reads, "Read the kernel log, and fix any fault of the storage.", [member], "journalctl -k -p warning -n 30 --no-pager");

    private static Proposal[] StepsToRecover(StatusFacts facts, ExaminedHost host, ReadFailure failure)
    {
        EtcdMember member = host.Member;
        if (facts.IsHealthy(member))
        {
            return [ReadKernelLog(member).As(EtcdActionKind.Inspect), StopServing(member)];
        }

        // etcd stays stopped after a reboot too, because it would start empty if the disk did not come back.
        bool isStopped = host.Etcd.Stopped is not null && !host.Etcd.MayRun;
        Message stop = isStopped ? Message.Empty : ShellSteps.Step("Stop etcd:", facts.Commands.StopCommands(host.Unit?.Name));
        string device = failure.FileSystem is { } disk ? $"{disk.Device} ({disk.Type}, mounted at {disk.MountPoint})" : "the file system";
        string check = $"If the disk itself is failing, first copy it with ddrescue. Then check {TerminalText.Line(device)}. "
            + Runbooks.See(EtcdFindingId.MemberDataUnavailable, "If the data disk has an I/O error");
        return [ReadKernelLog(member).Then(stop) with { Sequel = check }];
    }

    // etcd answers reads from memory until its next write fails, so the quorum guard must allow the stop.
    private static Proposal StopServing(EtcdMember member)
    {
        Proposal stop = Proposals.OnMembers($"Stop etcd on {member}.", "Stop-EtcdMember", new StopRequest([member])) with
        {
            Sequel = "Get-EtcdCluster then shows how to check the file system.",
        };
        Proposal withOutage = stop.AllowingQuorumLoss().After("Take a backup with Backup-EtcdCluster.");
        return stop.OrElse(withOutage.If(Questions.OutageIsAcceptable));
    }
}
