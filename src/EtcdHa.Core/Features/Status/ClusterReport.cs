namespace EtcdHa.Core.Features.Status;

/// <summary>A cluster as it was found, and the run that made it so: what <see cref="ReportJson"/> and <see cref="ReportHtml"/> write. It
/// holds no secret: of private keys the hash of the file alone, of environment variables the names, of arguments that are passwords
/// nothing. The keys of the JSON are these properties in this order, every key is always there, and <c>etcd-report.schema.json</c>
/// describes each.</summary>
internal sealed record ClusterReport
{
    /// <summary>The second number grows when keys are added, the first when one is removed or means something else.</summary>
    public const string CurrentVersion = "1.3";

    public string SchemaVersion { get; } = CurrentVersion;
    public required ReportOrigin Origin { get; init; }
    public required ReportSummary Summary { get; init; }
    public required ReportCluster Cluster { get; init; }
    public required IReadOnlyList<ReportMember> Members { get; init; }
    public required ReportPlan? Plan { get; init; }
    public required ReportRun? Run { get; init; }
    public required IReadOnlyList<ReportCertificate> Certificates { get; init; }
    public required IReadOnlyList<ReportFile> Files { get; init; }
}

internal sealed record ReportOrigin(DateTimeOffset CreatedAt, string User, string Workstation, string ModuleVersion);

internal sealed record ReportSummary
{
    public required bool? Healthy { get; init; }
    public required int HealthyMembers { get; init; }
    public required int HostsSeen { get; init; }
    public required int FilesRight { get; init; }
    public required int? Changes { get; init; }
    public required int? Restarts { get; init; }
    public required int? PendingChanges { get; init; }
    public required string? PendingProblem { get; init; }
    public required ReportExpiry? FirstExpiry { get; init; }
    public required IReadOnlyList<ReportFinding> Findings { get; init; }
    public required IReadOnlyList<string> Notes { get; init; }
}

internal sealed record ReportExpiry(DateTimeOffset NotAfter, int Days, string Certificate, string Member);

/// <summary>Worst first: findings are sorted by it.</summary>
internal enum ReportSeverity
{
    Problem,
    Warning,
}

internal sealed record ReportFinding(ReportSeverity Severity, string? Member, string Text);
