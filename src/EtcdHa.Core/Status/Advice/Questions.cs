using Answer = EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Everything that the diagnosis can ask the operator.</summary>
internal static class Questions
{
    public static readonly Question HostCanReturn = new(Answer.HostCanReturn, wording: null);

    public static readonly Question MemberNeedsOtherHost = new(Answer.HostIsGone, "{0} needs another host");
    public static readonly Question OldAddressIsGone = new(Answer.HostIsGone, "the old address is gone");
    public static readonly Question NoMemberIsLeftAt = new(Answer.HostIsGone, "no member of this cluster is left at {0}");
    public static readonly Question HostIsGone = new(Answer.HostIsGone, "the host of {0} is gone permanently");
    public static readonly Question HostsAreGone = new(Answer.HostIsGone, "the hosts of {0} are gone permanently");

    public static readonly Question OldMembersCanLeave = new(Answer.MaintenanceIsFinished, "you are ready to remove the old members");
    public static readonly Question MaintenanceIsFinished = new(Answer.MaintenanceIsFinished, "the maintenance is finished");

    public static readonly Question NeverInstalled = new(Answer.NotInstalled, "the cluster has never been installed");

    public static readonly Question IsUnwanted = new(Answer.ChangeIsUnwanted, "{0} is not wanted");
    public static readonly Question ShouldBeMember = new(Answer.ChangeIsUnwanted, "{0} should be a member");
    public static readonly Question ProgramIsUnwanted = new(Answer.ChangeIsUnwanted, "that program is not needed");
    public static readonly Question AddressIsFree = new(Answer.ChangeIsUnwanted, "{0} is still free");
    public static readonly Question WantsToKeep = new(Answer.ChangeIsUnwanted, "you want to keep {0}");
    public static readonly Question ObjectsAreUnwanted = new(Answer.ChangeIsUnwanted, "you cannot resume, or do not need the objects");
    public static readonly Question RestoreIsUnwanted = new(Answer.ChangeIsUnwanted, "the restore is no longer wanted");
    public static readonly Question HoldWasNotEnded = new(Answer.ChangeIsUnwanted, "you have not ended the hold there");
    public static readonly Question DataBeforeRollbackIsWanted = new(Answer.ChangeIsUnwanted, "you need the data from before the rollback");
    public static readonly Question ManifestsWereMoved = new(Answer.ChangeIsUnwanted, "the manifests were moved away by hand");

    public static readonly Question OtherManifestIsCorrect = new(Answer.ChangedElsewhere, "{0} has the correct settings");
    public static readonly Question HostsWereChanged = new(Answer.ChangedElsewhere, "the hosts were changed on purpose");
    public static readonly Question ShouldBeControlPlane = new(Answer.ChangedElsewhere, "{0} should be a control plane node too");
    public static readonly Question HostKeepsNewAddress = new(Answer.ChangedElsewhere, "the host keeps its new address");
    public static readonly Question ChangeWasStarted = new(Answer.ChangedElsewhere, "you or a colleague started this change ({0})");
    public static readonly Question DiskIsObsolete = new(Answer.ChangedElsewhere, "the disk is no longer meant for etcd");
    public static readonly Question OtherEtcdIsCurrent = new(Answer.ChangedElsewhere, "the other etcd has the current data");
    public static readonly Question EndpointIsLoadBalancer = new(Answer.ChangedElsewhere, "that is a load balancer for this etcd");
    public static readonly Question ClusterWasMigrated =
        new(Answer.ChangedElsewhere, "Move-EtcdCluster has moved the cluster to new hosts");
    public static readonly Question RestoredByHand = new(Answer.ChangedElsewhere, "this cluster was restored by hand");

    public static readonly Question MemberIsUnwanted = new(Answer.MemberIsUnwanted, "the member is no longer needed");

    public static readonly Question CorrectMemberIsKnown = new(Answer.DataIsUnwanted, "you know which member is correct");
    public static readonly Question HostCaIsUnused = new(Answer.DataIsUnwanted, "no cluster uses the host's CA");
    public static readonly Question HasEarlierKeys = new(Answer.DataIsUnwanted, "the API server has all its earlier encryption keys");
    public static readonly Question KubernetesNeedsThisData =
        new(Answer.DataIsUnwanted, "the data of this cluster ({0}) is the one that Kubernetes needs");
    public static readonly Question MemberDataIsUnwanted = new(Answer.DataIsUnwanted, "the data of {0} is not needed");
    public static readonly Question HasCorrectData = new(Answer.DataIsUnwanted, "{0} has the correct data");
    public static readonly Question FileHasAllKeys = new(Answer.DataIsUnwanted, "{0} still has every key that is in use");

    public static readonly Question DatabaseStaysLarge = new(Answer.ProblemPersists, "the database stays too large");
    public static readonly Question MemberStaysSilent = new(Answer.ProblemPersists, "{0} still does not respond");
    public static readonly Question MemberStaysUnhealthy = new(Answer.ProblemPersists, "{0} stays unhealthy because its data is damaged");
    public static readonly Question NewerCopyIsUnusable = new(Answer.ProblemPersists, "the newer copy cannot be used");
    public static readonly Question RefreshKeepsOldAddress = new(Answer.ProblemPersists, "the refresh keeps the old address");
    public static readonly Question ElectionsRepeat = new(Answer.ProblemPersists, "this is not a single election");
    public static readonly Question WritesKeepFailing =
        new(Answer.ProblemPersists, "writes keep failing, although the disks and the network work");
    public static readonly Question QuorumCannotReturn = new(Answer.ProblemPersists, "the members cannot regain the quorum");
    public static readonly Question UninspectedDataIsLost =
        new(Answer.ProblemPersists, "you have checked that the data of {0} is lost, or is too little for a quorum");
    public static readonly Question NewestMemberCannotRun =
        new(Answer.ProblemPersists, "the member with the newest data cannot run, and you can do without its last writes");
    public static readonly Question ApiServerStaysDown = new(Answer.ProblemPersists, "the API server still does not work");
    public static readonly Question CannotResume = new(Answer.ProblemPersists, "you cannot resume");
    public static readonly Question LocksRemain = new(Answer.ProblemPersists, "the command is no longer running and its locks remain");
    public static readonly Question StartIsUnwanted = new(Answer.ProblemPersists, "you do not want to start etcd first");
    public static readonly Question HostsRunOtherCluster =
        new(Answer.ProblemPersists, "the hosts run another cluster, and this one is gone");
    public static readonly Question NoOtherDataIsRecent = new(Answer.ProblemPersists, "no other data is recent enough");

    public static readonly Question ClusterReplacesOther =
        new(Answer.SnapshotIsOfThisCluster, "this cluster is meant to replace the cluster {0}, whose members were at {1}");
    public static readonly Question SnapshotIsOfThisCluster =
        new(Answer.SnapshotIsOfThisCluster, "the snapshot is from this cluster, not from a test copy (its members were at {0})");
    public static readonly Question UndescribedBackupIsWanted =
        new(Answer.SnapshotIsOfThisCluster, "you know that {0} is the right backup, although its description cannot be read");
    public static readonly Question UndescribedBackupIsUnwanted = new(Answer.NoNewerCopyExists, "{0} is not the right backup");

    public static readonly Question OutageIsAcceptable = new(Answer.OutageIsAcceptable, "an outage is acceptable");

    public static readonly Question NoNewerCopyExists =
        new(Answer.NoNewerCopyExists, "you have no newer copy than those that the status lists");

    public static readonly Question DataWasReplaced = new(Answer.PresentDataIsWanted, "etcd's data was replaced while the API server ran");
    public static readonly Question SideIsCorrect = new(Answer.PresentDataIsWanted, "the cluster on {0} has the correct data");
    public static readonly Question DiskDataIsUnwanted = new(Answer.PresentDataIsWanted, "etcd should go on without that disk");
    public static readonly Question DirectoryIsUnwanted = new(Answer.PresentDataIsWanted, "you do not need the data in {0}");
    public static readonly Question OlderClusterIsUnwanted = new(Answer.PresentDataIsWanted, "you do not need the older cluster");
    public static readonly Question ManifestIsCorrect = new(Answer.PresentDataIsWanted, "{0} has the correct settings");
    public static readonly Question PresentDataIsCorrect =
        new(Answer.PresentDataIsWanted, "you have checked that the data that the cluster serves now ({0}) is correct");
    public static readonly Question DataAfterBreakIsWanted =
        new(Answer.PresentDataIsWanted, "you need the data from after the cluster went back in time or started empty");

    public static readonly Question DiskHasCorrectData = new(Answer.EarlierDataIsWanted, "the disk has the data that you need");
    public static readonly Question UnlistedDataIsWanted =
        new(Answer.EarlierDataIsWanted, "you need the data on {0}, which the running cluster does not list");
    public static readonly Question OtherDirectoryIsCorrect =
        new(Answer.EarlierDataIsWanted, "{0} has the data that you need, and the present data is wrong");
    public static readonly Question StoredDataIsWrong = new(Answer.EarlierDataIsWanted, "the members' present data is wrong");
    public static readonly Question DataWasLost = new(Answer.EarlierDataIsWanted, "objects are missing that nobody has deleted");
    public static readonly Question DirectoryIsOriginal =
        new(Answer.EarlierDataIsWanted, "objects were missing, although nobody had deleted or replaced the data directory");
    public static readonly Question OlderClusterIsWanted =
        new(Answer.EarlierDataIsWanted, "you need the older cluster, for example because objects were missing");
    public static readonly Question LostHostsAreCorrect = new(Answer.EarlierDataIsWanted, "the cluster on {0} has the correct data");
    public static readonly Question PresentDataIsWrong =
        new(Answer.EarlierDataIsWanted, "the data that the cluster serves now ({0}) is wrong");
    public static readonly Question DataBeforeBreakIsWanted =
        new(Answer.EarlierDataIsWanted, "you need the data from before the cluster went back in time or started empty");

    public static readonly Question ObjectRestoreWasInterrupted =
        new(Answer.RestoreIsWanted, "you or a colleague started the restore of objects, and it is no longer running");
    public static readonly Question RestoreIsWanted = new(Answer.RestoreIsWanted, "the restore is still wanted");

    public static readonly Question MayBeOwnHost = new(Answer.OtherMemberExists, "{0} is a host of yours that may belong to this cluster");
    public static readonly Question OtherNodesExist = new(Answer.OtherMemberExists, "the cluster has other nodes besides {0}");

    public static readonly Question NoOtherNodeIsLeft = new(Answer.NoOtherMemberExists, "no node besides {0} is left");

    public static readonly Question CauseRemains = new(Answer.CauseRemains, "the cause cannot be fixed");

    public static readonly Question RestoreWasRecovery =
        new(Answer.RestoredClusterIsWanted, "the restore that created the cluster {0} was a real recovery, and that cluster is gone");

    public static readonly Question RestoreWasRehearsal =
        new(Answer.RestoredClusterIsUnwanted, "the restore that created the cluster {0} was a rehearsal, or its data is not needed");

    public static readonly Question ShouldUseCluster = new(Answer.ControlPlaneIsOfThisCluster, "{0} should use this etcd");
    public static readonly Question IsControlPlaneHost = new(Answer.ControlPlaneIsOfThisCluster, "{0} is your control plane host");

    public static readonly Question ClusterIsCopy = new(Answer.ClusterIsUnused, "this cluster is only a copy");

    public static readonly Question CopyIsTooOld = new(Answer.IntactCopyIsTooOld, "{0} is too old");
    public static readonly Question CopyIsTooOldOrEmptied = new(Answer.IntactCopyIsTooOld, "{0} is too old, or lacks the missing objects");

    public static readonly Question ObjectsAreReviewed =
        new(Answer.ObjectsAreReviewed, "you have filled the gaps, as in step 5 of the runbook");

    public static readonly Question OlderBackupExists = new(Answer.OlderBackupExists, "you have an older backup");
    public static readonly Question CaKeyIsLost = new(Answer.CaKeyIsLost, "no copy of the CA key is left");

    public static Condition AreGone(IReadOnlyList<EtcdMember> members)
        => (members.Count == 1 ? HostIsGone : HostsAreGone).About(Proposals.Names(members));
}
