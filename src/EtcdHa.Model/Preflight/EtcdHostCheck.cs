namespace EtcdHa;

/// <summary>The result of one preflight check on one host.</summary>
public sealed record EtcdHostCheck : EtcdMemberResult, IEtcdTestResult
{
    /// <summary>The SSH target (user@host) of the host that was checked.</summary>
    public required string HostName { get; init; }

    /// <summary>The preflight check that produced this result.</summary>
    public required EtcdHostCheckKind Check { get; init; }

    /// <summary>
    /// The checked path, DNS name, port (<c>2379</c>), or member and port (<c>infra1:2380</c>); empty if a host has one result.
    /// </summary>
    public string Target { get; init; } = "";

    /// <summary>The severity of the finding.</summary>
    public required EtcdCheckSeverity Severity { get; init; }

    /// <summary>A description of what the check found.</summary>
    public required string Finding { get; init; }

    /// <summary>The recommended action; empty if no action is needed.</summary>
    public string Remedy { get => Advice.ToString(); init => Advice = value; }

    internal Message Advice { get; init; } = Message.Empty;

    /// <summary>This row's part of the report about its cluster; null for a row that stands alone.</summary>
    internal Message? Report { get; init; }

    /// <summary>
    /// The value that the preflight check measured or found, for use in scripts; null if there is none. The type depends on the check. The
    /// Clock check gives the clock skew as a TimeSpan, which is positive if the host is ahead. DiskLatency gives the 99th percentile as a
    /// TimeSpan. DiskSpace gives the free bytes as an Int64. DataDirectory gives an EtcdDataOwner. Certificates gives the earliest expiry
    /// as a DateTimeOffset. Port gives the ID of the process that uses the port, as an Int32. These checks give a String: NodeName,
    /// CgroupVersion, KubeletVersion, Kubeadm, ContainerRuntime, CgroupDriver, Image, SandboxImage, SecurityModule and Systemd.
    /// </summary>
    public object? Value { get; init; }

    /// <summary>Whether the installation fixes the problem, by replacing the files that differ from the desired state.</summary>
    public bool IsFixedByInstall { get; init; }

    /// <summary>The ID of the error that the installation would fail with, as documented in about_EtcdHa_Errors; null if none.</summary>
    public string? ErrorId { get; init; }

    /// <summary>False for an error that the installation does not fix by itself.</summary>
    public bool Passed => Severity != EtcdCheckSeverity.Error || IsFixedByInstall;

    /// <summary>Returns the severity, member name, check and finding.</summary>
    public override string ToString() => $"{Severity}: {Member}: {Check}: {Finding}";
}
