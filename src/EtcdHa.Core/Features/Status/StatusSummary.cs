using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>Writes the status of one cluster for an operator. This is the default view of Get-EtcdCluster.</summary>
internal static class StatusSummary
{
    /// <summary>Returns a cluster's status summary as lines of text. Long lines are not wrapped.</summary>
    public static IReadOnlyList<string> Of(EtcdClusterStatus cluster) =>
    [
        $"{cluster.Cluster}: {cluster.State}. {Quorum(cluster.Quorum)}",
        "",
        .. Columns([["Member", "Address", "Health", "Role", "Version"], .. Members(cluster.Quorum)]),
        .. Section(null, Columns([.. Facts(cluster)])),
        .. Section("Problems", cluster.Problems.Select(problem => $"  ! {problem}")),
        .. Section("Advisories", cluster.Advisories.Select(advisory => $"  ! {advisory}")),
        .. Section("Notes", cluster.Notes.Select(note => $"  - {note}")),
        .. Section("Next steps", NextSteps(cluster).SelectMany(step => (string[])[$"  - {step.Text}", $"      {step.Command}"])),
    ];

    /// <summary>The number of healthy voters and the fault tolerance, as a sentence.</summary>
    public static string Quorum(EtcdQuorum quorum)
        => $"{quorum.Serving} of {Plural.Of(quorum.Voters, "voter")} healthy, {quorum.Quorum} needed for quorum."
            + (quorum.FaultTolerance > 0 ? $" The cluster tolerates {Plural.Of(quorum.FaultTolerance, "failure")}." : "");

    private static IEnumerable<string[]> Members(EtcdQuorum quorum) =>
    [
        .. quorum.Members.OrderBy(m => m.DisplayName, StringComparer.Ordinal).Select(m => (string[])
        [
            m.DisplayName,
            m.Member is null || ClusterStatus.HasMoved(m, quorum.Topology) ? string.Join(", ", m.PeerUrls) : m.Member.Address,
            m.ServingState == EtcdServingState.Serving ? "healthy"
                : !m.HasStarted ? "never started"
                : Answers(m) ? (m.IsLearner ? "not promoted" : "unhealthy")
                : m.Health is null ? "unknown" : "unreachable",
            m.IsLearner ? "learner" : m.Health?.Role ?? "",
            m.Health?.Version ?? "",
        ]),
        .. quorum.Topology.Members.Where(m => quorum.Members.All(listed => listed.Member?.Name != m.Name))
            .Select(m => (string[])[m.Name, m.Address, "not a member", "", ""]),
    ];

    private static bool Answers(EtcdQuorumMember member) => member is { HasStarted: true, Health.MemberId: not null };

    private static IEnumerable<string[]> Facts(EtcdClusterStatus cluster)
    {
        if (cluster is { DbSize: { } size, DbSizeQuota: { } quota })
        {
            yield return ["Database:", $"{EtcdHealthText.Size(size)} of {EtcdHealthText.Size(quota)}"];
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

    private static IEnumerable<(string Text, string Command)> NextSteps(EtcdClusterStatus cluster)
    {
        if (cluster is { State: EtcdClusterState.Unknown, Topology.ClusterId: null, Quorum.ClusterId: null })
        {
            yield return ("If the cluster has not been installed yet:", CommandText.For(cluster.Topology, "Install-EtcdCluster"));
        }

        if (cluster.State is EtcdClusterState.NoQuorum or EtcdClusterState.Unknown)
        {
            yield return ("Check each member and its host:", CommandText.For(cluster.Topology, "Get-EtcdMember"));
            yield return (
                cluster.State == EtcdClusterState.NoQuorum ? "List the recovery options:" : "If quorum is lost, list the recovery options:",
                CommandText.For(cluster.Topology, "Get-EtcdRecoveryOption"));

            // The cluster has no quorum, so do not go on to suggest commands for troubleshooting individual members. Those commands work
            // only if the cluster has quorum.
            yield break;
        }

        if (cluster.StagingPath is { } staging && DiffersFromTopology(cluster.Quorum))
        {
            yield return (
                "If the members were changed from another workstation, update the topology and the staging folder:",
                CommandText.Refresh(cluster.Topology, staging));
        }

        foreach (EtcdQuorumMember member in cluster.Quorum.Members.Where(m => m.ServingState != EtcdServingState.Serving))
        {
            yield return member is { HasStarted: false, Member: { } added }
                ? ($"If the host of {added} is ready, finish adding the member:",
                    CommandText.For(cluster.Topology, "Repair-EtcdMember", $"-Member {added}"))
                : ($"Find out why {member.DisplayName} is not healthy:", CommandText.For(cluster.Topology, "Get-EtcdMember"));
            if (member.Member is { Name: var name } && !Answers(member))
            {
                yield return (
                    $"If the host of {name} is gone permanently, replace it:",
                    CommandText.For(cluster.Topology, "Repair-EtcdMember", $"-Member {name} -Address <new host>"));
            }
        }

        if (cluster.Versions.Select(EtcdImage.VersionOf).OfType<Version>().Distinct().ToArray() is { Length: > 1 } versions)
        {
            bool isDowngrade = cluster.Quorum.Members.Any(m => m.Health?.DowngradeTarget is not null);
            yield return (
                $"The members run different etcd versions. To finish the {(isDowngrade ? "downgrade" : "upgrade")}:",
                CommandText.For(
                    cluster.Topology, "Update-EtcdCluster",
                    isDowngrade ? $"-EtcdVersion {versions.Min()} -Downgrade" : $"-EtcdVersion {versions.Max()}"));
            yield return ("To roll back instead:", CommandText.For(cluster.Topology, "Update-EtcdCluster", "-Undo"));
        }

        if (cluster.Alarms.Count > 0)
        {
            yield return ("Show the alarms and how to clear them:", CommandText.For(cluster.Topology, "Get-EtcdAlarm"));
        }

        if (cluster.CertificateNotAfter < cluster.Time + CertificateReview.ExpiryWarningPeriod)
        {
            yield return ("List the certificates and their expiry dates:", CommandText.For(cluster.Topology, "Get-EtcdCertificate"));
        }
    }

    private static bool DiffersFromTopology(EtcdQuorum quorum) => quorum.Members.Count != quorum.Topology.Members.Count
        || quorum.Members.Any(m => m.Member?.Name != m.DisplayName || ClusterStatus.HasMoved(m, quorum.Topology));

    private static string[] Section(string? heading, IEnumerable<string> content)
        => content.ToArray() is not { Length: > 0 } lines ? [] : heading is null ? ["", .. lines] : ["", heading, .. lines];

    private static IEnumerable<string> Columns(string[][] rows) => rows.Select(
        row => "  " + string.Join("  ", row.Select((cell, column) => cell.PadRight(rows.Max(other => other[column].Length)))).TrimEnd());
}
