using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Status.Advice;

/// <summary>The arguments from which a cmdlet creates a request. The printed command is therefore the one that was checked.</summary>
internal static class RequestArguments
{
    /// <summary>The survivor of a restore for which the operator must choose one.</summary>
    public const string ChosenMember = "the chosen member";

    public static EtcdActionKind KindOf(ChangeRequest? request) => request switch
    {
        StartRequest or RestartRequest => EtcdActionKind.Start,
        StopRequest => EtcdActionKind.Stop,
        KeepDataRequest => EtcdActionKind.KeepData,
        RepairMemberRequest => EtcdActionKind.Repair,
        RemoveMemberRequest or RemoveUnknownMemberRequest or UninstallRequest => EtcdActionKind.Remove,
        RestoreRequest => EtcdActionKind.Restore,
        _ => EtcdActionKind.Fix,
    };

    /// <param name="namesMembers">False for a command that works on the whole cluster.</param>
    public static IEnumerable<(string Name, object Value)> Targets(ChangeRequest? request, bool namesMembers) => request switch
    {
        RestoreRequest restore => [SourceOf(restore)],
        RemoveUnknownMemberRequest remove => [("MemberId", remove.Id)],
        AddMemberRequest add => [("NewMember", $"{add.Added.Name}={add.Added.Address}")],
        not null when namesMembers => [("Member", request.Targets.Select(member => member.Name).ToArray())],
        _ => [],
    };

    public static IEnumerable<(string Name, object Value)> Options(ChangeRequest? request)
    {
        (string Name, object? Value)[] options =
        [
            .. OwnOptions(request),
            ("FinishUpgrade", request?.MayFinishUpgrade),
            ("AllowDataLoss", request?.MayLoseData),
            ("AllowQuorumLoss", request?.MayLoseQuorum),
        ];
        return options.Where(option => IsSet(option.Value)).Select(option => (option.Name, option.Value!));
    }

    private static bool IsSet(object? value) => value switch
    {
        null => false,
        bool isOn => isOn,
        string[] list => list.Length > 0,
        _ => true,
    };

    private static (string Name, object Value) SourceOf(RestoreRequest restore)
    {
        if (restore.Survivor == ChosenMember)
        {
            return ("FromMember", new Placeholder("member"));
        }

        if (restore.Survivor is not null)
        {
            return ("FromMember", restore.Survivor);
        }

        return ("BackupPath", restore.SnapshotPath is null ? new Placeholder("snapshot") : restore.SnapshotPath);
    }

    private static (string Name, object? Value)[] OwnOptions(ChangeRequest? request) => request switch
    {
        RestoreRequest restore =>
        [
            ("SingleMember", restore.OnlyMember is not null),
            ("ClusterName", restore.ClusterName),
            ("Rollback", restore.RollsBack),
            ("LostMember", restore.LostMembers.ToArray()),
            ("ConfirmMemberList", restore.ConfirmsMemberList),
            ("SkipHashCheck", restore.SkipsHashCheck),
            ("SourceCluster", restore.SourceCluster),
            ("AllowOldRevision", restore.MayKeepRevision),
            ("AllowMissingEncryptionKey", restore.MayLackEncryptionKeys),
        ],
        RepairMemberRequest repair when repair.ChangesHost =>
        [
            // Proposals.Repair passes the member itself if the operator must supply the address.
            ("Address", ReferenceEquals(repair.Repaired, repair.Member) ? new Placeholder("new host") : repair.Repaired.Address),

            // ssh_config and known_hosts may have no entry for an address, so the login would miss its bastion and its user.
            ("SshTarget", repair.Member.IsReachedByName() ? new Placeholder("its name for ssh") : null),
        ],
        ChangeMemberRequest change when change.Changed.Name == change.Member.Name => [("Address", change.Changed.Address)],
        ChangeMemberRequest change => [("NewName", change.Changed.Name)],
        DefragmentRequest defragment => [("Offline", defragment.IsOffline)],
        _ => [],
    };
}
