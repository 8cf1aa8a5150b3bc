namespace EtcdHa;

/// <summary>A fact that EtcdHa cannot observe, and that decides whether an action is the correct one.</summary>
public enum EtcdActionCondition
{
    /// <summary>The action applies without further questions.</summary>
    None,

    /// <summary>The unreachable host can be started or reconnected.</summary>
    HostCanReturn,

    /// <summary>The unreachable host is gone permanently.</summary>
    HostIsGone,

    /// <summary>The member was stopped on purpose, and the reason for that no longer exists.</summary>
    MaintenanceIsFinished,

    /// <summary>The cluster has never been installed.</summary>
    NotInstalled,

    /// <summary>The operator wants to undo the change instead of finishing or accepting it.</summary>
    ChangeIsUnwanted,

    /// <summary>The hosts still run this cluster, which was changed from another workstation.</summary>
    ChangedElsewhere,

    /// <summary>The member is no longer needed.</summary>
    MemberIsUnwanted,

    /// <summary>The data that the action gives up is no longer needed.</summary>
    DataIsUnwanted,

    /// <summary>The problem has not gone away, although the earlier actions of the finding were tried.</summary>
    ProblemPersists,

    /// <summary>The snapshot, which has no cluster UID, was taken from this cluster.</summary>
    SnapshotIsOfThisCluster,

    /// <summary>The cluster may be unavailable for a few seconds.</summary>
    OutageIsAcceptable,

    /// <summary>The operator has no newer copy of the data than the one that the action restores.</summary>
    NoNewerCopyExists,

    /// <summary>The cluster must go on with the data that it serves now.</summary>
    PresentDataIsWanted,

    /// <summary>The data from before the cluster's break is needed more than the data that it serves now.</summary>
    EarlierDataIsWanted,

    /// <summary>The interrupted restore should still take place.</summary>
    RestoreIsWanted,

    /// <summary>The cluster has a member that the topology does not list, and its host is still there.</summary>
    OtherMemberExists,

    /// <summary>The cluster has no member left that the topology does not list.</summary>
    NoOtherMemberExists,
}
