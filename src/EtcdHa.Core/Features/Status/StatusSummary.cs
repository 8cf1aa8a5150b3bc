using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>Writes the status of one cluster for an operator. This is the default view of Get-EtcdCluster.</summary>
internal static class StatusSummary
{
    /// <summary>Long lines are not wrapped.</summary>
    public static IReadOnlyList<string> Of(EtcdClusterStatus cluster) =>
    [
        $"{cluster.Cluster}: {cluster.State}. {Quorum(cluster.Quorum)}",
        "",
        .. Columns([["Member", "Address", "Health", "Role", "Version"], .. Members(cluster.Quorum)]),
        .. Section(null, Columns([.. Facts(cluster)])),
        .. Section("Problems", cluster.Problems.Select(problem => $"  ! {problem}")),
        .. Section("Advisories", cluster.Advisories.Select(advisory => $"  ! {advisory}")),
        .. Section("Notes", cluster.Notes.SelectMany(note => Note(note, cluster.Findings))),
        .. Section("Next steps", [.. Steps(cluster.NextSteps), .. Runbook(cluster.Findings)]),
    ];

    public static IEnumerable<string> Steps(IEnumerable<EtcdAction> actions) => actions.SelectMany(action => (string?[])
    [
        $"  - {WithDataLoss(action)}",
        .. action.Description.Split('\n').Skip(1).Select(line => line.StartsWith(' ') ? line : $"    {line}"),
        action.Command.Length > 0 ? $"      {action.Command}" : null,
    ]).OfType<string>();

    public static string Line(EtcdAction action)
        => string.Join(' ', [WithDataLoss(action), .. action.Description.Split('\n').Skip(1).Select(line => line.Trim()), action.Command])
            .TrimEnd();

    public static string Voters(EtcdQuorum quorum)
        => $"{quorum.Serving} of {Plural.Of(quorum.Voters, "voter")} {(quorum.HasQuorum is null ? "known to be healthy" : "healthy")}, "
            + $"{quorum.Quorum} needed for quorum";

    public static string Quorum(EtcdQuorum quorum)
        => $"{Voters(quorum)}."
            + (quorum.FaultTolerance > 0 ? $" The cluster tolerates {Plural.Of(quorum.FaultTolerance, "failure")}." : "");

    // The command at the end of a note gets its own line, so that it can be pasted.
    private static string[] Note(string note, IEnumerable<EtcdFinding> findings)
    {
        string? command = findings.SelectMany(finding => finding.Actions).Select(action => action.Command)
            .FirstOrDefault(text => text.Length > 0 && note.EndsWith($" {text}", StringComparison.Ordinal));
        return command is null ? [$"  - {note}"] : [$"  - {note[..^command.Length].TrimEnd()}", $"      {command}"];
    }

    private static string WithDataLoss(EtcdAction action)
    {
        string loss = action.DataLoss.Length > 0 ? $"You lose {action.DataLoss}." : "";
        string[] lines = action.Description.Split('\n');

        // The first of several lines introduces shell commands.
        return (lines.Length > 1 ? $"{loss} {lines[0]}" : $"{lines[0]} {loss}").Trim();
    }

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

    private static string[] Section(string? heading, IEnumerable<string> content)
    {
        string[] lines = [.. content];
        if (lines.Length == 0)
        {
            return [];
        }

        return heading is null ? ["", .. lines] : ["", heading, .. lines];
    }

    private static IEnumerable<string> Columns(string[][] rows) => rows.Select(
        row => "  " + string.Join("  ", row.Select((cell, column) => cell.PadRight(rows.Max(other => other[column].Length)))).TrimEnd());
}
