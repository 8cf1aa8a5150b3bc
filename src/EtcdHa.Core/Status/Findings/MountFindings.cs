using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses data disks that are not mounted. etcd may have started empty in their place, and may look healthy.</summary>
internal static class MountFindings
{
    public static IEnumerable<Finding> FindUnmountedDisks(StatusFacts facts)
    {
        // The empty data can have another cluster ID, so the role of the host shows nothing.
        ExaminedHost[] hosts =
            [.. facts.Hosts.Where(host => host.Etcd.MissingMount is not null && facts.Roles.OwnerOf(host) != Ownership.Foreign)];
        if (hosts.Length == 0)
        {
            return [];
        }

        ExaminedHost[] withoutData = [.. hosts.Where(host => !ServesCurrentData(facts, host.Member))];
        if (withoutData.Length == 0)
        {
            const string Consequence = "etcd has the current data elsewhere, which a mount would hide";
            return [Report(hosts, Consequence, StepsToMountOneAtATime(facts, hosts))];
        }

        return [ReportMembersWithoutData(facts, hosts, withoutData)];
    }

    private static Finding ReportMembersWithoutData(StatusFacts facts, ExaminedHost[] hosts, ExaminedHost[] withoutData)
    {
        EtcdMember[] members = MembersOf(hosts);
        ExaminedHost[] toStop = [.. withoutData.Where(host => host.Etcd.MayRun || host.Unit?.State == "activating")];

        // The data below the mount point may be the only current data.
        bool mayHideCurrentData = toStop.Length == 0 && facts.WithOnlyCopy(MembersOf(withoutData)).Any();
        string consequence = "The data may be intact on that disk";
        if (mayHideCurrentData)
        {
            consequence = "The disk may have the cluster's data, but etcd has also written data without it, which a mount would hide";
        }
        else if (members.Any(facts.Runs))
        {
            consequence += $". etcd runs without it on {Proposals.Names(members.Where(facts.Runs))}";
        }

        Proposal giveUpDisk = Proposals
            .Manual(Effect.ChangesHost, $"Remove the disk's entry from {SourcesOf(hosts)}, and run Get-EtcdCluster again.", members)
            .If(mayHideCurrentData ? Questions.DiskDataIsUnwanted : Questions.CauseRemains);
        return Report(hosts, consequence, [giveUpDisk, .. StepsToMountAllAtOnce(facts, withoutData, toStop)]) with
        {
            Stops = [.. withoutData.Select(host => host.Member.Name)],

            // An empty member could become the leader of the members that have their data.
            BlocksLaterSteps = toStop.Length > 0 ? new("the members without their data disks must be stopped first") : null,
        };
    }

    private static Finding Report(ExaminedHost[] hosts, string consequence, IEnumerable<Proposal> steps)
    {
        string mountPoints = string.Join(", ", hosts.Select(host => host.Etcd.MissingMount!.MountPoint).Distinct());
        string evidence = $"the data disk is not mounted at {mountPoints}, although {SourcesOf(hosts)} has it. {consequence}";
        return new Finding(EtcdFindingId.MemberDataUnavailable, EtcdFindingSeverity.Critical, null, evidence, steps)
        {
            Members = [.. hosts.Select(host => host.Member.Name)],
        };
    }

    // Such a member has rejoined and received the data again, or the entry of its disk is obsolete.
    private static bool ServesCurrentData(StatusFacts facts, EtcdMember member)
    {
        if (!facts.HasQuorum || !facts.IsHealthy(member))
        {
            return false;
        }

        return !facts.MayHaveLostData && facts.Data.Keys.Values.Any(facts.History.HasOwnUid);
    }

    // The order is: stop all, mount all, start all. Each part needs a new status, because only that can see which data the hosts then have.
    private static Proposal[] StepsToMountAllAtOnce(StatusFacts facts, ExaminedHost[] hosts, ExaminedHost[] toStop)
    {
        Proposal next = toStop.Length > 0 ? Stop(facts, toStop) : Mount(hosts);
        ExaminedHost[] serving = [.. hosts.Where(host => facts.IsHealthy(host.Member))];
        bool wouldEndQuorum = facts.HasQuorum && serving.Length > facts.Quorum.FaultTolerance;
        if (!wouldEndQuorum || facts.MayHaveLostData)
        {
            return [next];
        }

        // The cluster has no UID key, so only the operator knows whether it serves the correct data.
        return
        [
            next.If(Questions.PresentDataIsWrong.About(facts.PresentData)),
            .. StepsToMountOneAtATime(facts, serving).Select(facts.Commands.IfPresentDataIsWanted),
        ];
    }

    // The disks have older data. If a majority went back to them at once, the writes since then would be lost.
    private static Proposal[] StepsToMountOneAtATime(StatusFacts facts, ExaminedHost[] hosts)
    {
        EtcdMember[] members = MembersOf(hosts);
        Proposal stop = facts.Commands.Stop(members[0]);
        if (facts.Topology.Members.Count >= 3)
        {
            stop = stop with { Sequel = "Then run Get-EtcdCluster again. Move one member at a time back to its disk." };
        }
        else
        {
            stop = stop.AllowingQuorumLoss().After("Take a backup, which you must restore when the disk is mounted.")
                .If(Questions.OutageIsAcceptable);
        }

        string source = hosts[0].Etcd.MissingMount!.Source;
        Proposal giveUpDisk =
            Proposals.Manual(Effect.ChangesHost, $"Remove the entry from {source} on {Proposals.Names(members)}.", members);
        return [stop, giveUpDisk.If(Questions.DiskIsObsolete)];
    }

    private static Proposal Mount(ExaminedHost[] hosts)
    {
        IEnumerable<Message> instructions = hosts.GroupBy(host => host.Etcd.MissingMount!.MountCommand, host => host.Member)
            .Select(members => ShellSteps.Step(Effect.HidesData, $"On {Proposals.Names(members)}, run:", members.Key));
        return Proposals.Shell("Mount the disk.", MembersOf(hosts), Message.Join(instructions)) with
        {
            Sequel = "Then run Get-EtcdCluster again. It checks the data, and shows how to start etcd.",
        };
    }

    private static Proposal Stop(StatusFacts facts, ExaminedHost[] hosts)
    {
        EtcdMember[] members = MembersOf(hosts);
        string description = $"Stop etcd on {Proposals.Names(members)}.";
        string sequel = "Then run Get-EtcdCluster again. It shows how to mount the disk.";
        if (members.Any(facts.IsHealthy))
        {
            sequel += " When etcd is healthy again, restart the API servers, because their caches hold the wrong data.";
        }

        bool canUseCmdlet = facts.Topology.ManagedBy != EtcdManager.Systemd && hosts.All(host => host.Etcd.IsKubeletRunning);
        Proposal stop = Proposals.OnMembers(description, "Stop-EtcdMember", new StopRequest(members)).When(canUseCmdlet) with
        {
            Sequel = sequel,
        };
        Proposal stopByHand = facts.Commands.StopByHand(description, hosts) with { Sequel = sequel };
        return stop.OrElse(stop.AllowingQuorumLoss()).OrElse(stopByHand);
    }

    // Returns the files, such as /etc/fstab, that have the entries of the disks.
    private static string SourcesOf(ExaminedHost[] hosts)
        => string.Join(", ", hosts.Select(host => host.Etcd.MissingMount!.Source).Distinct());

    private static EtcdMember[] MembersOf(ExaminedHost[] hosts) => [.. hosts.Select(host => host.Member)];
}
