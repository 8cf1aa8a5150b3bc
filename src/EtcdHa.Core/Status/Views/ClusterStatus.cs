using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;

namespace EtcdHa.Core.Status.Views;

/// <summary>
/// Builds the status of a cluster from its facts and their diagnosis, without I/O. <c>ClusterStatusReader</c> collects the facts. The rest
/// of this folder presents a status as text, as an HTML report, for monitoring, or as the next steps in an error.
/// </summary>
internal static class ClusterStatus
{
    public static EtcdClusterStatus Of(StatusFacts facts)
    {
        IReadOnlyList<EtcdFinding> findings = ClusterDiagnosis.Diagnose(facts);
        string[] versions = [.. facts.Health.Select(h => h.Version).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
        DatabaseUse? fullest = DataFindings.FullestDatabase(facts);

        // A caller may keep the status of thousands of clusters, and no view needs the hosts' raw answers.
        StatusFacts kept = facts with { Hosts = [.. facts.Hosts.Select(host => host with { Answer = null })] };
        return new EtcdClusterStatus
        {
            StagingPath = facts.Staged.Path,
            State = ClusterDiagnosis.StateOf(facts, findings),
            Members = MemberStatuses.ListAll(facts),
            Quorum = facts.Quorum,
            Versions = versions,
            Advisories = [.. versions.Select(EtcdImage.VersionOf).OfType<Version>().SelectMany(EtcdAdvisories.Of)],
            DbSize = fullest?.Size,
            DbSizeQuota = fullest?.Quota,
            Lag = DataFindings.LargestLag(facts),
            CertificateNotAfter = CertificateFindings.FirstExpiry(facts),
            IsControlPlaneChecked = facts.ControlPlane.Count > 0 && facts.ControlPlane.All(host => host.Failure is null),
            LastBackup = OwnBackups.Everywhere(facts).Max(backup => (DateTimeOffset?)backup.Time),
            VerifiedBackup = OwnBackups.NewestVerified(facts)?.Time,
            BackupSchedule = facts.Schedule,
            Alarms = [.. facts.Health.SelectMany(h => h.Alarms).Distinct()],
            PendingMembers = [.. facts.Quorum.Members.Where(m => m.IsLearner || !m.HasStarted).Select(m => m.DisplayName)],
            ApiServers = [.. ApiServerVerdict.DescribeStates(facts)],
            ObjectRisks = ControlPlaneCheck.BestForecast(facts.ControlPlane)?.Risks ?? [],
            Findings = findings,
            NextSteps = [.. Planner.NextSteps(findings)],
            FindCopies = new(() => IndexedList.Of<EtcdDataCopy>([.. kept.Copies.Select(copy => CopyAdvice.Describe(kept, copy))])),
            Problems = Describe(findings.Where(f => f.IsProblem)),
            Notes = Describe(findings.Where(f => !f.IsProblem)),
            Time = facts.Now,
            Facts = kept,
        };
    }

    private static string[] Describe(IEnumerable<EtcdFinding> findings) => [.. StatusSummary.Describe(findings).Select(StatusSummary.Line)];
}
