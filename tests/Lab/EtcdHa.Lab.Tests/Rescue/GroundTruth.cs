using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>What is true in a row, and therefore how the operator answers each condition.</summary>
internal sealed class GroundTruth(RescueCase row, RescueCluster cluster, Incident incident)
{
    /// <summary>The keys that the cluster must have in the end. Empty if no usable copy of the data is left.</summary>
    public IReadOnlyList<string> DesiredKeys
    {
        get
        {
            if (row.Fault == Fault.KilledWantedRestore)
            {
                return Incident.EarlierKeys;
            }

            return [.. cluster.Hosts.SelectMany(KeysAfterFault).Union(row.Snapshot ? Incident.EarlierKeys : [])];
        }
    }

    /// <summary>Whether the fault alone can leave several healthy clusters. A wiped node of kubeadm init bootstraps again.</summary>
    public bool CanFaultSplit => row.Fault == Fault.RestoreByHand
        || (row is { Fault: Fault.WipedData, IsStacked: true } && row.Broken.Contains(0));

    private bool IsEarlierDataWanted => row is { Fault: Fault.WipedData or Fault.MovedAside or Fault.HalfRestoredByHand, Snapshot: true }
        or { Fault: Fault.UnmountedDisk };

    /// <summary>Returns a live host that the topology lacks; null if there is none.</summary>
    public LabHost? MissingFrom(EtcdTopology topology)
        => cluster.Live.FirstOrDefault(host => topology.Members.All(member => member.Address != host.Address));

    /// <summary>The conditions are compared by name, so that the test also compiles against a commit that lacks some of them.</summary>
    public bool Holds(AdvisedStep step, EtcdTopology topology, bool hasWaited)
        => step.Action.Condition.ToString().Split(", ").All(condition => Holds(condition, step, topology, hasWaited));

    private bool Holds(string condition, AdvisedStep step, EtcdTopology topology, bool hasWaited) => condition switch
    {
        "None" or "MaintenanceIsFinished" or "OutageIsAcceptable" or "SnapshotIsOfThisCluster" or "RestoredClusterIsWanted" => true,
        "NotInstalled" or "MemberIsUnwanted" or "CauseRemains" or "RestoredClusterIsUnwanted" => false,
        "IntactCopyIsTooOld" or "OlderBackupExists" or "CaKeyIsLost" => false,
        "ObjectsAreReviewed" => true,
        "ProblemPersists" => hasWaited,
        "HostIsGone" => cluster.Dead.Count > 0 && HostsOf(step.LostMembers).All(cluster.Dead.Contains),
        "HostCanReturn" => cluster.Dead.Count == 0,
        "ChangedElsewhere" => row.Fault is Fault.RestoreByHand or Fault.RollbackByHand,
        "OtherMemberExists" => MissingFrom(topology) is not null,
        "NoOtherMemberExists" => MissingFrom(topology) is null,

        // The operator has given the status every copy, so the status must choose the newest.
        "NoNewerCopyExists" => true,
        "EarlierDataIsWanted" => IsEarlierDataWanted,
        "PresentDataIsWanted" => !IsEarlierDataWanted,
        "RestoreIsWanted" => row.Fault == Fault.KilledWantedRestore,
        "ChangeIsUnwanted" => row.Fault is Fault.KilledUnwantedRestore or Fault.OnHost,
        "DataIsUnwanted" => DiscardsOnlyUnwantedData(step),
        string unknown => throw new NotSupportedException($"The rescue test has no answer to the condition {unknown}."),
    };

    // The keys that a restore or a repair can still read on a host.
    private IReadOnlyList<string> KeysAfterFault(LabHost host)
    {
        IReadOnlyList<string> all = [.. Incident.EarlierKeys, .. Incident.LaterKeys];
        if (row.Fault == Fault.DeadBesideStale)
        {
            return [];
        }

        return !incident.Broken.Contains(host) ? all : row.Fault switch
        {
            Fault.DamagedDatabase or Fault.WipedData or Fault.DeadHost => [],
            Fault.RestoreByHand or Fault.RollbackByHand => Incident.EarlierKeys,
            _ => all,
        };
    }

    private IReadOnlyList<string> KeysOfSource(AdvisedStep restore)
        => restore.SourceMember is { } member ? KeysAfterFault(HostsOf([member]).Single()) : Incident.EarlierKeys;

    private bool DiscardsOnlyUnwantedData(AdvisedStep step)
    {
        if (step.IsRestore)
        {
            return !DesiredKeys.Except(KeysOfSource(step)).Any();
        }

        LabHost[] discarded = HostsOf(step.Action.Members);
        if (discarded.Length == 0)
        {
            return DesiredKeys.Count == 0;
        }

        IEnumerable<string> keptKeys = cluster.Hosts.Except(discarded).SelectMany(KeysAfterFault);
        return discarded.All(incident.Broken.Contains) && !discarded.SelectMany(KeysAfterFault).Except(keptKeys).Any();
    }

    private LabHost[] HostsOf(IEnumerable<string> members) => [.. cluster.Hosts.Where(host => members.Contains(host.Name))];
}
