using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Features.Status;

/// <summary>Computes the summary of a report: the key figures and the findings.</summary>
internal static class ReportSummarizer
{
    // A certificate that expires within this number of days is reported as expiring soon. 30 days leave enough time to schedule the renewal
    // of kubeadm's one-year certificates.
    internal const int FewDays = 30;

    public static ReportSummary Of(ClusterReport report, ReportMaterial material)
    {
        ReportHealth[] healthResults = [.. report.Members.Select(m => m.Health).OfType<ReportHealth>()];
        bool? healthy = healthResults.Length == 0
            ? null
            : healthResults.Length == report.Members.Count && healthResults.All(h => h.Healthy);
        return new ReportSummary
        {
            Healthy = healthy,
            HealthyMembers = healthResults.Count(h => h.Healthy),
            HostsSeen = report.Members.Count(m => m.Host.Problem is null),
            FilesValid = report.Files.Count(f => f.Valid),
            PendingChanges = material.Pending?.Steps.Count,
            PendingProblem = material.PendingProblem,
            FirstExpiry = FirstExpiry(report, material),
            Findings =
                [.. material.Findings.Where(f => f.IsProblem).Select(Of).Concat(Deviations(report, material)).OrderBy(f => f.Severity)],
            Notes = [.. material.Findings.Where(f => !f.IsProblem).Select(f => f.ToString())],
        };
    }

    /// <summary>The number of full days until a certificate expires. Negative if it has expired.</summary>
    internal static int DaysLeft(ReportCertificate certificate, ReportOrigin origin) => DaysLeft(certificate.NotAfter, origin);

    private static int DaysLeft(DateTimeOffset notAfter, ReportOrigin origin) => (int)Math.Floor((notAfter - origin.CreatedAt).TotalDays);

    private static ReportExpiry? FirstExpiry(ClusterReport report, ReportMaterial material)
    {
        IEnumerable<ReportExpiry> ofApiServers = material.ControlPlane.SelectMany(
            host => host.Certificates.Where(c => c.NotAfter is not null).Select(c => Expiry(c.NotAfter!.Value, c.Name, host.Host)));
        return report.Certificates.Select(c => Expiry(c.NotAfter, c.Name, c.Member)).Concat(ofApiServers).MinBy(e => e.NotAfter);

        ReportExpiry Expiry(DateTimeOffset notAfter, string name, string where)
            => new(notAfter, DaysLeft(notAfter, report.Origin), name, where);
    }

    private static ReportFinding Of(EtcdFinding finding)
        => new(finding.Severity == EtcdFindingSeverity.Critical ? ReportSeverity.Problem : ReportSeverity.Warning,
            finding.Member, finding.Evidence)
        {
            Id = finding.Id.ToString(),
            NextSteps = [.. finding.Actions.Select(action => action.ToString())],
            Runbook = finding.Runbook,
        };

    // Returns the findings that only the report has: the differences between the topology and the files on the hosts.
    private static IEnumerable<ReportFinding> Deviations(ClusterReport report, ReportMaterial material)
    {
        if (material.HealthProblem is { } healthProblem)
        {
            yield return new(ReportSeverity.Warning, null, $"health was not checked: {healthProblem}");
        }

        if (material.Pending is { IsEmpty: false } pending)
        {
            yield return new(ReportSeverity.Warning, null, $"the hosts differ from the topology. {pending.Summary}");
        }

        if (report.Backups.Files is [{ Verified: false } newest, ..])
        {
            yield return new(ReportSeverity.Warning, null, $"the newest backup is not verified: {newest.Path}");
        }

        foreach (ReportMember member in report.Members)
        {
            if (member.Host.Image is { } image && image != report.Cluster.Image)
            {
                yield return new(
                    ReportSeverity.Warning, member.Name, $"the manifest uses the image {image} instead of {report.Cluster.Image}");
            }
        }

        foreach (ReportFile file in report.Files.Where(f => !f.Valid))
        {
            yield return new(ReportSeverity.Problem, file.Member, $"{file.Path}: {string.Join("; ", file.Findings)}");
        }

        foreach (ReportFinding finding in Differences(report))
        {
            yield return finding;
        }
    }

    // Returns a finding for each value that should be the same on all hosts but differs, such as the kubelet version or the CA.
    private static IEnumerable<ReportFinding> Differences(ClusterReport report)
    {
        (string What, IEnumerable<(string Member, string? Value)> Values)[] shared =
        [
            ("the kubelet version", report.Members.Select(m => (m.Name, m.Host.KubeletVersion))),
            ("the image digest", report.Members.Select(m => (m.Name, m.Host.ImageDigest))),
            ("the CA",
                report.Certificates.Where(c => c.Name == KubeadmCertificates.CaName).Select(c => (c.Member, (string?)c.Sha256))),
        ];
        foreach ((string what, IEnumerable<(string Member, string? Value)> values) in shared)
        {
            var groups = values.Where(v => v.Value is not null).GroupBy(v => v.Value).ToList();
            if (groups.Count > 1)
            {
                string list = string.Join("; ", groups.Select(g => $"{g.Key} on {string.Join(", ", g.Select(v => v.Member))}"));
                yield return new(ReportSeverity.Warning, null, $"{what} differs between hosts: {list}");
            }
        }
    }
}
