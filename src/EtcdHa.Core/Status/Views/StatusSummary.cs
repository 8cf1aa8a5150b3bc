using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Views;

/// <summary>The phrases that the views of a status share.</summary>
internal static class StatusSummary
{
    /// <summary>Members that have the same evidence share one text. Only problems have next steps, so a note has its own action.</summary>
    public static IEnumerable<Message> Describe(IEnumerable<EtcdFinding> findings) =>
        from finding in findings
        let action = CureOfNote(finding) is { } cure ? ". " + StepText.Describe(cure) : Message.Empty
        group finding by finding.Evidence + action into same
        let members = string.Join(", ", same.SelectMany(one => one.Members))
        select members.Length == 0 ? same.Key : $"{members}: " + same.Key;

    // If a note's own step is blocked, its first step only removes the blocker.
    private static EtcdAction? CureOfNote(EtcdFinding finding)
        => finding.IsProblem || finding.Actions.Any(step => step.Blocker.Length > 0) ? null : finding.Actions.ElementAtOrDefault(0);

    /// <summary>Returns a message as one line, for a monitoring system.</summary>
    public static string Line(Message message) => string.Join(' ', message.ToString().Split('\n').Select(line => line.Trim()));

    public static string Voters(EtcdQuorum quorum, StatusFacts? facts)
    {
        int voters = facts?.VoterCount ?? quorum.Voters;
        bool hasUnknown = quorum.HasQuorum is null || voters > quorum.Voters;
        return $"{quorum.Healthy} of {Plural.Of(voters, "voter")} {(hasUnknown ? "known to be healthy" : "healthy")}, "
            + $"{(voters / 2) + 1} needed for quorum";
    }

    public static string Quorum(EtcdQuorum quorum, StatusFacts? facts = null)
        => $"{Voters(quorum, facts)}."
            + (quorum.FaultTolerance > 0 ? $" The cluster tolerates {Plural.Of(quorum.FaultTolerance, "failure")}." : "");

    /// <summary>Returns a member's state in a few words. Only a host that answers neither etcd's clients nor SSH is unreachable.</summary>
    public static string HealthOf(EtcdQuorumMember? entry, EtcdMember? member, StatusFacts? facts)
    {
        ExaminedHost? host = member is null ? null : facts?.HostOf(member);
        return (entry, host?.Etcd) switch
        {
            (_, { MissingMount: not null } etcd) => etcd.IsRunning ? "running without its disk" : "down, disk not mounted",
            (_, { ReadFailure: not null } etcd) => etcd.IsRunning ? "running, data unreadable" : "down, data unreadable",
            (_, not null) when facts!.IsForeign(member!) => "host of another cluster",
            (null, _) => "not a member",
            ({ ServingState: EtcdServingState.Serving }, _) => "healthy",
            ({ HasStarted: false }, _) => "never started",
            (_, { Stopped: not null, MayRun: false }) => "stopped",
            (_, { IsRunning: false, DataIds: null }) when host!.Position?.Revision > KnownRevision.Empty => "down, no valid WAL",
            (_, { IsRunning: false, DataIds: null }) when member!.UnknownSettings is null => "down, no data found",
            (_, { IsRunning: false }) => "down",
            (_, not null) when facts!.Roles.Of(host!) == HostRole.Leftover => "running with another cluster ID",
            ({ IsLearner: true, Health.MemberId: not null }, _) => "not promoted",
            ({ Health: { MemberId: not null, LeaderId: null } }, _) => "running, no leader",
            ({ Health.MemberId: not null }, _) => "running, unhealthy",
            ({ Health: null }, not null) => "running, not queried",
            (_, not null) => "running, no answer",
            ({ Health: null }, _) => "unknown",
            _ => entry.Health.IsSlow || facts?.SlowHosts.Contains(member) == true ? "no answer in time" : "unreachable",
        };
    }
}
