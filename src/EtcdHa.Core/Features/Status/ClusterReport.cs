namespace EtcdHa.Core.Features.Status;

/// <summary>The content of a cluster report. <see cref="ReportJson"/> writes it as JSON, and <see cref="ReportHtml"/> as HTML.</summary>
/// <remarks>
/// A report contains no secrets. Key files appear only as hashes, environment variables appear only by name, and passwords in command-line
/// arguments are left out. The JSON always contains every property of this record, in the order of declaration.
/// <c>etcd-report.schema.json</c> describes the properties.
/// </remarks>
internal sealed record ClusterReport
{
    /// <summary>
    /// The version of the report's JSON schema. The minor number increases when keys are added. The major number increases when a key is
    /// removed or changed.
    /// </summary>
    public const string CurrentVersion = "2.0";

    public string SchemaVersion { get; } = CurrentVersion;
    public required ReportOrigin Origin { get; init; }
    public required ReportSummary Summary { get; init; }
    public required ReportCluster Cluster { get; init; }
    public required IReadOnlyList<ReportMember> Members { get; init; }
    public required ReportPlan? Plan { get; init; }
    public required IReadOnlyList<ReportCertificate> Certificates { get; init; }
    public required IReadOnlyList<ReportFile> Files { get; init; }
    public required IReadOnlyList<string> Advisories { get; init; }
    public required ReportBackups Backups { get; init; }
    public required IReadOnlyList<ReportControlPlaneHost> ControlPlane { get; init; }
}

internal sealed record ReportOrigin(DateTimeOffset CreatedAt, string User, string Workstation, string ModuleVersion);

internal sealed record ReportSummary
{
    public required bool? Healthy { get; init; }
    public required int HealthyMembers { get; init; }
    public required int HostsSeen { get; init; }
    public required int FilesValid { get; init; }
    public required int? PendingChanges { get; init; }
    public required string? PendingProblem { get; init; }
    public required ReportExpiry? FirstExpiry { get; init; }
    public required IReadOnlyList<ReportFinding> Findings { get; init; }
    public required IReadOnlyList<string> Notes { get; init; }
}

internal sealed record ReportExpiry(DateTimeOffset NotAfter, int Days, string Certificate, string Member);

/// <summary>
/// The severity of a finding in a report. The most severe value is declared first, because findings are sorted by this enum.
/// </summary>
internal enum ReportSeverity
{
    Problem,
    Warning,
}

internal sealed record ReportFinding(ReportSeverity Severity, string? Member, string Text)
{
    /// <summary>The <see cref="EtcdFindingId"/>; null if the finding is a difference between the topology and the hosts' files.</summary>
    public string? Id { get; init; }

    public IReadOnlyList<string> NextSteps { get; init; } = [];

    public string? Runbook { get; init; }
}
