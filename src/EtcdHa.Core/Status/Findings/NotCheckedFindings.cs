using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Lists what the diagnosis could not check, each with the reason.</summary>
internal static class NotCheckedFindings
{
    private const string HostChecks = "disk space, certificate files, settings and unfinished operations were not checked";

    public static IEnumerable<Finding> FindMissingChecks(StatusFacts facts)
    {
        IEnumerable<Finding> skipped =
            DescribeSkippedChecks(facts).Select(evidence => new Finding(CheckSkipped, NotChecked, null, evidence));
        return [.. FindFailedChecks(facts), .. skipped];
    }

    /// <summary>Comes before all other findings, because they may only be the result of the timeout.</summary>
    public static IEnumerable<Finding> FindIncompleteStatus(StatusFacts facts)
    {
        if (facts.ShouldWaitLonger || facts.IsCutOff)
        {
            yield return new Finding(
                CheckFailed, NotChecked, null, $"the status is incomplete: {WhyIncomplete(facts)}", facts.Commands.WaitLonger());
        }
    }

    /// <summary>Comes first too. The other steps stay, because a proxy fails in the same way if its hosts are dead.</summary>
    public static IEnumerable<Finding> FindFailedProxies(StatusFacts facts)
    {
        if (facts.HaveAllProxiesFailed)
        {
            yield return new Finding(
                CheckFailed, NotChecked, null, "no host was reached through the ProxyCommand, so the cluster may well be healthy",
                Proposals.Manual(Effect.Reads, "Check the bastion or gateway first. The other steps apply only if it works."));
        }
    }

    private static string WhyIncomplete(StatusFacts facts)
    {
        if (facts.SlowHosts.Count > 0)
        {
            return $"{Proposals.HostsOf(facts.SlowHosts)} may be up, but did not answer in time";
        }

        if (facts.IsCutOff)
        {
            return $"not all checks were finished within {(int)facts.Timeout!.Value.TotalSeconds} s";
        }

        return "the members have a leader, but their answers take too long";
    }

    private static Finding ReportUninspectedHost(StatusFacts facts, EtcdMember member)
    {
        // If the member is not healthy, MemberFindings has the steps for its host.
        string evidence = $"{HostChecks}: {facts.HostErrors.GetValueOrDefault(member.Name, "no answer")}";
        if (facts.View.Find(member)?.ServingState != EtcdServingState.Serving)
        {
            return new Finding(CheckFailed, NotChecked, member.Name, evidence);
        }

        string task = $"{HowToReachHost(facts, member)}. Get-EtcdCluster -SkipHostCheck checks only etcd.";
        return new Finding(CheckFailed, NotChecked, member.Name, evidence, Proposals.Manual(Effect.ChangesHost, task, member));
    }

    private static string HowToReachHost(StatusFacts facts, EtcdMember member)
    {
        if (facts.SlowHosts.Contains(member))
        {
            return $"Check the load on {member}, or {Proposals.LongerTimeout}";
        }

        if (facts.TimedOutHosts.Contains(member))
        {
            return $"Make the SSH port of {member} reachable, or {Proposals.LongerTimeout}";
        }

        return $"Fix the SSH login to {member}";
    }

    // Returns null if the member has reported its alarms, or if another finding says why it has not.
    private static string? WhyAlarmsAreUnknown(EtcdQuorumMember member)
    {
        EtcdEndpointHealth? health = member.Health;
        if (member.ServingState != EtcdServingState.Serving || EtcdAuth.IsDenial(health?.StatusError))
        {
            return null;
        }

        // An empty list of alarms is reliable only from a healthy member. If the member's disk stalls, the list is empty even if alarms
        // are active.
        bool isHealthy = health is { MemberId: not null, Healthy: true };
        if (isHealthy || health?.Alarms.Count > 0)
        {
            return null;
        }

        if (!string.IsNullOrEmpty(health?.Error))
        {
            return health.Error;
        }

        return string.IsNullOrEmpty(health?.StatusError) ? "the member did not return its status" : health.StatusError;
    }

    private static bool HasComparisonFailed(StatusFacts facts, EtcdDataComparison row)
    {
        bool isHealthy = row.Member is not null && facts.IsHealthy(row.Member);
        return row.State == EtcdDataState.Unknown && isHealthy && !EtcdAuth.IsDenial(row.Reason);
    }

    private static IEnumerable<Finding> FindFailedChecks(StatusFacts facts)
    {
        foreach (EtcdMember member in facts.Unreachable)
        {
            yield return ReportUninspectedHost(facts, member);
        }

        if (facts.Causes.HasNoLookup)
        {
            yield return new Finding(
                CheckFailed, NotChecked, null, "the members' DNS names were not checked, because no host got an answer to its lookups",
                Proposals.Manual(Effect.Reads, "Check the hosts' DNS servers. Without them, a restarted member cannot find its peers."));
        }

        foreach (EtcdMember member in facts.OwnHosts.Where(h => h.FreeBytes is null).Select(h => h.Member))
        {
            yield return new Finding(CheckFailed, NotChecked, member.Name, "the free disk space could not be measured");
        }

        foreach (EtcdQuorumMember member in facts.Quorum.Members)
        {
            if (WhyAlarmsAreUnknown(member) is { } reason)
            {
                yield return new Finding(CheckFailed, NotChecked, member.Name, $"alarms and the database size were not checked: {reason}");
            }
        }

        foreach (EtcdDataComparison row in facts.Data.Compared.Where(row => HasComparisonFailed(facts, row)))
        {
            yield return new Finding(
                CheckFailed, NotChecked, row.Name, $"the data was not compared with the other members: {row.Reason}",
                Proposals.Inspect("Compare the members' data again.", "Get-EtcdCluster"));
        }

        if (facts.Drift is Failed(var failure))
        {
            yield return new Finding(CheckFailed, NotChecked, null, $"the pending changes were not determined: {failure}");
        }

        foreach (ControlPlaneCheck host in facts.ControlPlane.Where(host => host.Failure is not null))
        {
            yield return new Finding(CheckFailed, NotChecked, host.Host, $"the API server was not checked: {host.Failure}");
        }
    }

    private static IEnumerable<string> DescribeSkippedChecks(StatusFacts facts)
    {
        if (facts.AreHostsSkipped)
        {
            yield return $"{HostChecks}, because -SkipHostCheck was specified";
        }

        if (facts.Links.Any(link => link.IsConnected is null))
        {
            yield return "the connections between the followers were not checked, because SSH tunnels to the peer port failed";
        }

        if (facts.Data.Compared.Count == 0)
        {
            yield return "the members' data was not compared, because "
                + (facts.HasQuorum ? "different etcd versions compute different hashes" : "no quorum was found");
        }

        if (facts.Drift is NotRequested({ } error))
        {
            yield return $"the pending changes were not determined: {error}";
        }

        if (facts.ControlPlane.Count == 0 && facts.Topology.ControlPlaneHosts().Count > 0)
        {
            yield return "the API servers were not checked, because the control plane hosts were not inspected";
        }
        else if (facts.ControlPlane.Count == 0 && facts.UnlistedApiServers.Count == 0)
        {
            yield return "the API servers were not checked, because the topology lists no control plane hosts. Add them with "
                + "Import-EtcdCluster -AddControlPlane";
        }

        if (facts.Schedule is null && facts.Backups is null)
        {
            yield return facts.Topology.BackupSchedule is null
                ? "the age of the newest backup was not checked, because there is no backup schedule. "
                    + "Schedule backups, or specify -BackupPath"
                : "the age of the newest backup was not checked, because the hosts were not inspected";
        }
    }
}
