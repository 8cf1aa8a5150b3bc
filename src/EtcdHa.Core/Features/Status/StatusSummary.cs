using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>Writes the status of one cluster for an operator. This is the default view of Get-EtcdCluster.</summary>
internal static class StatusSummary
{
    public static Message Of(EtcdClusterStatus cluster) => Message.Join(
    [
        $"{cluster.Cluster}: {cluster.State}. {Quorum(cluster.Quorum)}",
        "",
        .. Columns([["Member", "Address", "Health", "Role", "Version"], .. Members(cluster.Quorum)]),
        .. Section(null, [.. Columns([.. Facts(cluster)])]),
        .. Section("Problems", [.. cluster.Problems.Select(problem => $"  ! {problem}")]),
        .. Section("Advisories", [.. cluster.Advisories.Select(advisory => $"  ! {advisory}")]),
        .. Section("Notes", [.. Describe(cluster.Findings.Where(finding => !finding.IsProblem)).Select(note => note.AsItem())]),
        .. Section("Next steps", [.. Steps(cluster.NextSteps), .. Runbook(cluster.Findings)]),
    ]);

    /// <summary>Members that have the same evidence share one text. Only problems have next steps, so a note has its own action.</summary>
    public static IEnumerable<Message> Describe(IEnumerable<EtcdFinding> findings) =>
        from finding in findings
        let action = finding is { IsProblem: false, Actions: [var first, ..] } ? ". " + Step(first) : Message.Empty
        group finding.Member by finding.Evidence + action into same
        select same.First() is null ? same.Key : $"{string.Join(", ", same)}: " + same.Key;

    public static IEnumerable<Message> Steps(IEnumerable<EtcdAction> actions) => actions.Select(action => Step(action).AsItem());

    public static Message Step(EtcdAction action) => WithDataLoss(action) + (action.CommandLine ?? Message.Empty);

    /// <summary>Returns a message as one line, for a monitoring system.</summary>
    public static string Line(Message message) => string.Join(' ', message.ToString().Split('\n').Select(line => line.Trim()));

    public static string Voters(EtcdQuorum quorum)
        => $"{quorum.Serving} of {Plural.Of(quorum.Voters, "voter")} {(quorum.HasQuorum is null ? "known to be healthy" : "healthy")}, "
            + $"{quorum.Quorum} needed for quorum";

    public static string Quorum(EtcdQuorum quorum)
        => $"{Voters(quorum)}."
            + (quorum.FaultTolerance > 0 ? $" The cluster tolerates {Plural.Of(quorum.FaultTolerance, "failure")}." : "");

    // The loss comes before any command.
    private static Message WithDataLoss(EtcdAction action) => action switch
    {
        { DataLoss: "" } => action.Instructions,
        { Instructions.HasCommands: true } => $"You lose {action.DataLoss}. " + action.Instructions,
        _ => action.Instructions + $" You lose {action.DataLoss}.",
    };

    private static IEnumerable<string[]> Members(EtcdQuorum quorum) =>
    [
        .. quorum.Members.OrderBy(m => m.DisplayName, StringComparer.Ordinal).Select(m => (string[])
        [
            m.DisplayName,
            AddressOf(m, quorum),
            HealthOf(m),
            m.IsLearner ? "learner" : m.Health?.Role ?? "",
            m.Health?.Version ?? "",
        ]),
        .. quorum.Topology.Members.Where(m => quorum.Members.All(listed => listed.Member?.Name != m.Name))
            .Select(m => (string[])[m.Name, m.Address, "not a member", "", ""]),
    ];

    private static string AddressOf(EtcdQuorumMember entry, EtcdQuorum quorum)
    {
        if (entry.Member is not { } member)
        {
            return string.Join(", ", entry.PeerUrls.Select(url => MemberUrl.Parse(url)?.Host ?? url));
        }

        bool matchesTopology = entry.PeerUrls.Count == 0 || MemberListRule.Find(quorum, member) == entry;
        return matchesTopology ? member.Address : string.Join(", ", entry.PeerUrls);
    }

    public static string HealthOf(EtcdQuorumMember entry) => entry switch
    {
        { ServingState: EtcdServingState.Serving } => "healthy",
        { HasStarted: false } => "never started",
        { Health: null } => "unknown",
        { Health.IsSlow: true } => "no answer",
        { Health.MemberId: null } => "unreachable",
        { IsLearner: true } => "not promoted",
        _ => "unhealthy",
    };

    private static IEnumerable<string[]> Facts(EtcdClusterStatus cluster)
    {
        if (cluster is { DbSize: { } size, DbSizeQuota: { } quota })
        {
            yield return ["Database:", $"{EtcdHealthText.Size(size)} of {EtcdHealthText.Size(quota)}"];
        }

        if (cluster.ApiServers.Count > 0)
        {
            yield return ["API servers:", string.Join(", ", cluster.ApiServers)];
        }

        if (cluster.CertificateNotAfter is { } expiry)
        {
            yield return ["First certificate expiry:", ReportText.Day(expiry)];
        }

        if (cluster.BackupSchedule?.LastBackup is { } scheduled)
        {
            yield return ["Last scheduled backup:", $"{ReportText.Moment(scheduled)} UTC"];
        }

        if (cluster.VerifiedBackup is { } verified)
        {
            yield return ["Last verified backup:", $"{ReportText.Moment(verified)} UTC"];
        }
    }

    private static IEnumerable<string> Runbook(IEnumerable<EtcdFinding> findings)
        => findings.Where(f => f is { IsProblem: true, Actions.Count: > 0 }).Take(1).Select(f => $"  Runbook: Get-Help {f.Runbook}");

    private static Message[] Section(string? heading, Message[] lines)
    {
        if (lines.Length == 0)
        {
            return [];
        }

        return heading is null ? ["", .. lines] : ["", heading, .. lines];
    }

    private static IEnumerable<string> Columns(string[][] rows) => rows.Select(
        row => "  " + string.Join("  ", row.Select((cell, column) => cell.PadRight(rows.Max(other => other[column].Length)))).TrimEnd());
}
