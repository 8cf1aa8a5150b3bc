using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Diagnoses data disks that are not mounted. etcd may have started empty in their place, and may look healthy.</summary>
internal static class MountFindings
{
    public static IEnumerable<Finding> Of(ClusterFacts facts)
    {
        // The empty data can have another cluster ID, so the role of the host shows nothing.
        HostFacts[] hosts = [.. facts.Hosts.Where(h => h.Etcd.MissingMount is not null && facts.OwnerOf(h) != Ownership.Foreign)];
        if (hosts.Length == 0)
        {
            yield break;
        }

        EtcdMember[] members = [.. hosts.Select(host => host.Member)];
        HostFacts[] inUse = [.. hosts.Where(host => ServesCurrentData(facts, host.Member))];
        HostFacts[] empty = [.. hosts.Except(inUse)];
        HostFacts[] active = [.. empty.Where(host => host.Etcd.MayRun || host.Unit?.State == "activating")];
        string sources = string.Join(", ", hosts.Select(host => host.Etcd.MissingMount!.Source).Distinct());
        string points = string.Join(", ", hosts.Select(host => host.Etcd.MissingMount!.MountPoint).Distinct());
        string running = members.Any(facts.Runs) ? $". etcd runs without it on {Proposals.Names(members.Where(facts.Runs))}" : "";
        string meaning = empty.Length > 0
            ? $"The data may be intact on that disk{running}"
            : "etcd has the current data elsewhere, which a mount would hide";
        Proposal giveUp = Proposals.Manual(
            $"Mount a new disk, or remove the entry from {sources} if it is obsolete. Get-EtcdCluster then shows the next steps.", members)
            .If(Questions.CauseRemains);
        yield return new(
            EtcdFindingId.MemberDataUnavailable, EtcdFindingSeverity.Critical, null,
            $"the data disk is not mounted at {points}, although {sources} has it. {meaning}",
            empty.Length > 0 ? AllAtOnce(facts, empty, active).Append(giveUp) : OneAtATime(facts, inUse))
        {
            Members = [.. members.Select(member => member.Name)],
            Stops = [.. empty.Select(host => host.Member.Name)],

            // An empty member could become the leader of the members that have their data.
            Hold = active.Length == 0 ? null : new("the members without their data disks must be stopped first"),
        };
    }

    // Such a member has rejoined and received the data again, or its entry is obsolete.
    private static bool ServesCurrentData(ClusterFacts facts, EtcdMember member)
        => facts.HasQuorum && facts.IsHealthy(member) && !facts.MayHaveLostData && facts.UidKeys.Values.Any(facts.History.HasKey);

    // Without a UID key, only the operator knows whether a cluster that would lose its quorum serves the right data.
    private static IEnumerable<Proposal> AllAtOnce(ClusterFacts facts, HostFacts[] hosts, HostFacts[] active)
    {
        Proposal next = NextPart(facts, hosts, active);
        HostFacts[] serving = [.. hosts.Where(host => facts.IsHealthy(host.Member))];
        return facts.HasQuorum && !facts.MayHaveLostData && serving.Length > facts.Quorum.FaultTolerance
            ? OneAtATime(facts, serving).Select(facts.Commands.IfPresentDataIsWanted)
                .Prepend(next.If(Questions.PresentDataIsWrong.About(facts.PresentData)))
            : [next];
    }

    // The disks have older data. If a majority went back to them at once, the writes since then would be lost.
    private static Proposal[] OneAtATime(ClusterFacts facts, HostFacts[] hosts)
    {
        EtcdMember[] members = [.. hosts.Select(host => host.Member)];
        Proposal stop = facts.Commands.Stop(members[0]);
        stop = facts.Topology.Members.Count >= 3
            ? stop with { Sequel = "Then run Get-EtcdCluster again. Move one member at a time back to its disk." }
            : stop.AllowingQuorumLoss().After("Take a backup, which you must restore when the disk is mounted.")
                .If(Questions.OutageIsAcceptable);
        return
        [
            stop,
            Proposals.Manual($"Remove the entry from {hosts[0].Etcd.MissingMount!.Source} on {Proposals.Names(members)}.", members)
                .If(Questions.DiskIsObsolete),
        ];
    }

    // Stop all, mount all, start all.
    private static Proposal NextPart(ClusterFacts facts, HostFacts[] hosts, HostFacts[] active)
    {
        EtcdMember[] members = [.. hosts.Select(host => host.Member)];
        Message mount = Message.Join(hosts.GroupBy(host => host.Etcd.MissingMount!.MountPoint, host => host.Member).Select(
            same => ShellSteps.Step($"On {Proposals.Names(same)}, mount the disk:", $"mount -- {PosixShell.Word(same.Key)}")));

        // Data with the UID key is the cluster's. Without a quorum it may be the newest copy, and the mount would hide it.
        if (!facts.HasQuorum && hosts.Where(host => host.HasUidKey == true).Select(host => host.Member).ToArray() is [_, ..] holders)
        {
            string copy = ShellSteps.Shell(
                $"cp -a -- {PosixShell.Word(facts.Topology.DataDirectory)}/. {OtherDatabase.BeforeMountPrefix}$(date +%s)");
            mount = ShellSteps.Step($"On {Proposals.Names(holders)}, keep the data that the mount would hide:", copy) + mount;
        }

        // The disk may have other data than expected, and only the status can see that.
        Message start = "Then check the data, and get the command that starts etcd:"
            + CommandText.Status(facts.Topology, facts.Staged.Path);
        if (active.Length == 0)
        {
            return Proposals.Manual(mount, members) with { Sequel = start };
        }

        if (members.Any(facts.IsHealthy))
        {
            start += "When etcd is healthy again, restart the API servers, because their caches hold the wrong data.";
        }

        EtcdMember[] targets = [.. active.Select(host => host.Member)];
        string description = $"Stop etcd on {Proposals.Names(targets)}.";
        Proposal stop = Proposals.OnMembers(description, "Stop-EtcdMember", new StopRequest(targets));
        Proposal[] withCmdlet = active.All(host => host.Etcd.IsKubeletRunning) ? [stop, stop.AllowingQuorumLoss()] : [];
        stop = Array.Find(withCmdlet, facts.IsAllowed) ?? facts.Commands.StopByHand(description, active);
        return stop with { Sequel = mount + start };
    }
}
