using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;

namespace EtcdHa.Core.Status.Facts;

/// <summary>Determines the state of every member that is in the running cluster or in the topology.</summary>
internal static class MemberStatuses
{
    public static IReadOnlyList<EtcdMemberStatus> ListAll(StatusFacts facts)
    {
        IEnumerable<EtcdMemberStatus> inTopology = facts.Topology.Members.Select(facts.StatusOf);
        IEnumerable<EtcdMemberStatus> others =
            EntriesNotInTopology(facts).Select(entry => MemberState.Determine(facts.View, null, entry, log: ""));
        return [.. inTopology.Concat(others).Select(status => WithDetails(status, facts))];
    }

    /// <summary>Returns the entries of etcd's member list that belong to no member of the topology.</summary>
    public static IEnumerable<EtcdQuorumMember> EntriesNotInTopology(StatusFacts facts)
        => facts.Quorum.Members.Where(entry => entry.Member is null || facts.View.Find(entry.Member) != entry);

    /// <summary>Returns the status of a member of the topology.</summary>
    public static EtcdMemberStatus StatusOf(this StatusFacts facts, EtcdMember member)
    {
        ExaminedHost? host = facts.HostOf(member);
        EtcdMemberStatus status = MemberState.Determine(facts.View, member, facts.View.Find(member), host?.Log ?? "");
        if (host is null)
        {
            return status;
        }

        if (facts.Data.HasStartedEmpty(host) && status.State != EtcdMemberState.DataUnavailable)
        {
            return status with { State = EtcdMemberState.DataLost, Reason = "the member has lost its data, and has started again empty" };
        }

        // A member that has never joined a quorum had no data to lose.
        bool hasNoData = status.State == EtcdMemberState.DataLost && status.Data == EtcdDataOwner.None;
        if (hasNoData && facts.AwaitsBootstrap(member))
        {
            if (!host.Etcd.MayRun)
            {
                return status with { State = EtcdMemberState.NotStarted, Reason = "etcd is not installed" };
            }

            string reason = MemberState.WithLog($"etcd is installed on {member}, but has never started", host.Log);
            return status with { State = EtcdMemberState.StartFailed, Reason = reason };
        }

        // The log may not show the damage: etcd has many ways to panic, and the log of a stopped member is gone.
        bool isDown = status.State is EtcdMemberState.Down or EtcdMemberState.Stopped;
        if (isDown && host.VerifiedOwn(facts.Topology)?.Damage is { } damage)
        {
            return status with { State = EtcdMemberState.DataLost, Reason = $"the database is damaged: {damage}" };
        }

        // A member that has lost its data exits like any other. Only its log shows the difference.
        if (status.State == EtcdMemberState.Down && host is { Etcd.HasExited: true, LogErrors: Failed unread })
        {
            return status with { State = EtcdMemberState.Unknown, Reason = $"etcd has exited, and {unread.Reason}" };
        }

        if (status.State == EtcdMemberState.Down && facts.Topology.ManagedBy == EtcdManager.Systemd && !host.IsInstalled)
        {
            string unitState = host.StoppedUnit is { } unit ? $", and its systemd unit {unit.Name} is {unit.State}" : "";
            return status with { Reason = $"etcd is not running{unitState}" };
        }

        return status;
    }

    // Adds what the list of members shows, but what the findings report separately.
    private static EtcdMemberStatus WithDetails(EtcdMemberStatus status, StatusFacts facts)
    {
        ExaminedHost? host = status.Member is null ? null : facts.HostOf(status.Member);
        List<string> reasons = [];
        if (host is not null && facts.IsForeign(host.Member))
        {
            reasons.Add($"the host belongs to another etcd cluster and runs {HostIdentityRule.Describe(host)}");
        }
        else
        {
            reasons.Add(status.Reason);
        }

        foreach (string alarm in status.Alarms ?? [])
        {
            reasons.Add($"the alarm {alarm} is active");
        }

        if (host is not null && NextStartRule.RunsWithDeletedData(facts.Topology, status.Member!, host.Etcd))
        {
            reasons.Add("its data files were deleted");
        }

        EtcdDataComparison? comparison = facts.Data.Compared.FirstOrDefault(row => row.Name == status.Name);
        if (comparison?.State is EtcdDataState.NoMajority or EtcdDataState.Inconsistent)
        {
            reasons.Add(comparison.Finding);
        }

        return status with
        {
            StagingPath = facts.Staged.Path,
            HostName = host?.HostName ?? status.Member?.Ssh?.ToString() ?? status.Member?.Address,
            Comparison = comparison,
            Reason = string.Join("; ", reasons.Where(reason => reason.Length > 0)),
        };
    }
}
