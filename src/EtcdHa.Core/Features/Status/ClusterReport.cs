namespace EtcdHa.Core.Features.Status;

/// <summary>The content of a report, which <see cref="ReportJson"/> and <see cref="ReportHtml"/> write.</summary>
/// <remarks>A report contains no secrets: only the hashes of key files, the names of environment variables, and no passwords from
/// arguments. The JSON always has all these properties, in this order. <c>etcd-report.schema.json</c> describes them.</remarks>
internal sealed record ClusterReport
{
    /// <summary>The minor version increases when keys are added. The major version increases when a key is removed or changes.</summary>
    public const string CurrentVersion = "1.4";

    public string SchemaVersion { get; } = CurrentVersion;
    public required ReportOrigin Origin { get; init; }
    public required ReportSummary Summary { get; init; }
    public required ReportCluster Cluster { get; init; }
    public required IReadOnlyList<ReportMember> Members { get; init; }
    public required ReportPlan? Plan { get; init; }
    public required ReportRun? Run { get; init; }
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
    public required int? Changes { get; init; }
    public required int? Restarts { get; init; }
    public required int? PendingChanges { get; init; }
    public required string? PendingProblem { get; init; }
    public required ReportExpiry? FirstExpiry { get; init; }
    public required IReadOnlyList<ReportFinding> Findings { get; init; }
    public required IReadOnlyList<string> Notes { get; init; }
}

internal sealed record ReportExpiry(DateTimeOffset NotAfter, int Days, string Certificate, string Member);

/// <summary>Findings are sorted in this order, so the most severe value comes first.</summary>
internal enum ReportSeverity
{
    Problem,
    Warning,
}

internal sealed record ReportFinding(ReportSeverity Severity, string? Member, string Text);
