using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>A request, the name of its member (null for the whole cluster), and the switches that a guard reads for it.</summary>
internal sealed record GuardProbe(string Name, string? Subject, ChangeRequest Request, params GuardSwitch[] Switches);

internal sealed record GuardSwitch(string Name, Func<ChangeRequest, ChangeRequest> Set);

/// <summary>Every kind of request that an operator can make of a cluster.</summary>
internal static class GuardProbes
{
    private const string NewAddress = "10.0.0.99";

    private static readonly GuardSwitch LoseQuorum = new("MayLoseQuorum", request => request with { MayLoseQuorum = true });
    private static readonly GuardSwitch LoseData = new("MayLoseData", request => request with { MayLoseData = true });
    private static readonly GuardSwitch FinishUpgrade = new("MayFinishUpgrade", request => request with { MayFinishUpgrade = true });
    private static readonly GuardSwitch Abandon = new("MayAbandonRotation", request => request with { MayAbandonRotation = true });

    private static readonly GuardSwitch[] RestoreSwitches =
    [
        new("RollsBack", request => request with { RollsBack = true }),
        new("ConfirmsMemberList", request => (RestoreRequest)request with { ConfirmsMemberList = true }),
        new("MayKeepRevision", request => (RestoreRequest)request with { MayKeepRevision = true }),
        FinishUpgrade,
    ];

    // The cmdlets make these requests only as derived records.
    private static readonly ClusterOperation[] Derived =
    [
        ClusterOperation.Stop, ClusterOperation.UninstallCluster, ClusterOperation.AddMember, ClusterOperation.RemoveMember,
        ClusterOperation.RepairMember, ClusterOperation.ChangeMember, ClusterOperation.Restore,
    ];

    public static IEnumerable<GuardProbe> For(StatusFacts facts)
        => [.. OnCluster(facts), .. facts.Topology.Members.SelectMany(OnMember), .. Restores(facts)];

    private static IEnumerable<GuardProbe> OnCluster(StatusFacts facts)
    {
        IReadOnlyList<EtcdMember> all = facts.Topology.Members;
        foreach (ClusterOperation operation in Enum.GetValues<ClusterOperation>().Except(Derived))
        {
            GuardSwitch[] switches = operation == ClusterOperation.RotateCa ? [LoseQuorum, Abandon] : [LoseQuorum];
            yield return new(operation.ToString(), null, new(operation, all), switches);
        }

        yield return new("StartAll", null, new StartRequest(all));
        yield return new("StopAll", null, new StopRequest(all), LoseQuorum);
        yield return new("Defragment", null, new DefragmentRequest(all, IsOffline: false));
        yield return new("DefragmentOffline", null, new DefragmentRequest(all, IsOffline: true));
        yield return new("Uninstall", null, new UninstallRequest(all, EndsCluster: true), LoseQuorum);
        yield return new("KeepData", null, new KeepDataRequest(all, facts.Backups ?? [], facts.Snapshots));
        yield return new("RestoreObjects", null, new RestoreObjectsRequest());
        yield return new("Add", null, new AddMemberRequest(all, new("added", NewAddress)));

        // Without a stranger in the member list, the probe names an ID that no member has.
        EtcdQuorumMember? stranger = facts.Quorum.Members.FirstOrDefault(entry => entry.Member is null);
        yield return new("RemoveUnknown", null, new RemoveUnknownMemberRequest(all, stranger?.Id ?? "ffff"), FinishUpgrade);
    }

    private static IEnumerable<GuardProbe> OnMember(EtcdMember member)
    {
        string name = member.Name;
        EtcdMember moved = member with { Address = NewAddress };
        yield return new("Start", name, new StartRequest([member]));
        yield return new("Restart", name, new RestartRequest([member]), LoseQuorum);
        yield return new("Stop", name, new StopRequest([member]), LoseQuorum);
        yield return new("Clear", name, new UninstallRequest([member], EndsCluster: false), LoseQuorum);
        yield return new("Remove", name, new RemoveMemberRequest(member), LoseData, FinishUpgrade);
        yield return new("Repair", name, new RepairMemberRequest(member, member), LoseData, FinishUpgrade);
        yield return new("Replace", name, new RepairMemberRequest(member, moved), LoseData, FinishUpgrade);
        yield return new("Move", name, new ChangeMemberRequest(member, moved), LoseQuorum);
        yield return new("Rename", name, new ChangeMemberRequest(member, member with { Name = "renamed" }), LoseQuorum);
    }

    // The operator declares the unreachable hosts lost.
    private static IEnumerable<GuardProbe> Restores(StatusFacts facts)
    {
        RestoreRequest restore = new([.. facts.Topology.Members.Except(facts.Unreachable)])
        {
            ClusterName = facts.Topology.ToString(),
            LostMembers = [.. facts.Unreachable.Select(member => member.Name)],
        };
        string? snapshot = facts.Snapshots.Select(saved => saved.Content.Path).FirstOrDefault();
        yield return new("RestoreSnapshot", null, restore with { SnapshotPath = snapshot }, RestoreSwitches);
        foreach (string name in restore.Targets.Select(member => member.Name))
        {
            yield return new("RestoreFrom", name, restore with { Survivor = name }, RestoreSwitches);
            yield return new("RestoreSingle", name, restore with { Survivor = name, OnlyMember = name }, RestoreSwitches);
        }
    }
}
