namespace EtcdHa.Core.Features.Status;

internal sealed class ReportMember(EtcdMemberIdentity identity, ReportHost host, EtcdEndpointHealth? health)
{
    public string Name { get; } = identity.Member.Name;
    public string Address { get; } = identity.Member.Address;
    public string ClientUrl { get; } = identity.ClientUrl;
    public string PeerUrl { get; } = identity.PeerUrl;
    public string MetricsUrl { get; } = identity.MetricsUrl;
    public string? BootstrapMemberId { get; } = identity.MemberId;
    public IReadOnlyList<string> ExtraArguments { get; } = [.. identity.Member.ExtraArgs.Select(ReportSecrets.Argument)];
    public IReadOnlyList<string> ExtraEnvironment { get; } = [.. identity.Member.ExtraEnvs.Select(e => e.Name)];
    public ReportHost Host { get; } = host;
    public ReportHealth? Health { get; } = health is null ? null : new(health);
}

/// <summary>
/// The details of a member's host that the cluster report shows, such as the operating system. A property is null if the host did not
/// provide the value.
/// </summary>
internal sealed record ReportHost
{
    public required string? SshTarget { get; init; }
    public string? Problem { get; init; }
    public string? HostName { get; init; }
    public string? OperatingSystem { get; init; }
    public string? Kernel { get; init; }
    public string? KubeletVersion { get; init; }
    public string? KubeletState { get; init; }
    public IReadOnlyList<string> ContainerRuntimes { get; init; } = [];
    public string? Image { get; init; }
    public string? ImageDigest { get; init; }
    public string? ImageTool { get; init; }
}

internal sealed class ReportHealth(EtcdEndpointHealth row)
{
    public string Endpoint { get; } = row.Endpoint;
    public string? From { get; } = row.From;
    public bool Healthy { get; } = row.Healthy;
    public double TookSeconds { get; } = ReportText.Seconds(row.Took);
    public string? Error { get; } = ReportText.NullIfEmpty(row.Error);
    public string? Warning { get; } = ReportText.NullIfEmpty(row.Warning);
    public string? Version { get; } = row.Version;
    public string? MemberId { get; } = row.MemberId;
    public string? ClusterId { get; } = row.ClusterId;
    public string? LeaderId { get; } = row.LeaderId;
    public string? Role { get; } = row.Role;
    public bool? IsLeader { get; } = row.IsLeader;
    public bool? IsLearner { get; } = row.IsLearner;
    public ulong? RaftTerm { get; } = row.RaftTerm;
    public ulong? RaftIndex { get; } = row.RaftIndex;
    public ulong? RaftAppliedIndex { get; } = row.RaftAppliedIndex;
    public long? DbSize { get; } = row.DbSize;
    public long? DbSizeInUse { get; } = row.DbSizeInUse;
    public long? DbSizeQuota { get; } = row.DbSizeQuota;
    public string? StorageVersion { get; } = row.StorageVersion;
    public IReadOnlyList<string> Alarms { get; } = row.Alarms;
}
