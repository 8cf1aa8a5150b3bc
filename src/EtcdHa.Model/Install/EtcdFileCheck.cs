namespace EtcdHa;

/// <summary>The result of checking one file or directory on a host against the kubeadm guide's list.</summary>
public sealed record EtcdFileCheck : EtcdMemberResult, IEtcdTestResult
{
    /// <summary>The SSH target of the host.</summary>
    public required string HostName { get; init; }

    /// <summary>The path of the checked file or directory on the host.</summary>
    public required string Path { get; init; }

    /// <summary>Whether the host should have this file, according to the kubeadm HA etcd guide.</summary>
    public required bool IsExpected { get; init; }

    /// <summary>Whether the file passed all checks.</summary>
    public required bool Passed { get; init; }

    /// <summary>The problems with the file; empty if it passed.</summary>
    public IReadOnlyList<string> Findings { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The owner and group of the checked file, such as <c>root:root</c>; null if the file is missing.</summary>
    public string? Owner { get; init; }

    /// <summary>The permissions of the checked file in octal, such as <c>0600</c>; null if the file is missing.</summary>
    public string? Mode { get; init; }

    /// <summary>The SHA-256 hash of the checked file's content, in lower-case hex; null for a directory or a missing file.</summary>
    public string? Sha256 { get; init; }

    /// <summary>The time at which the certificate expires, in UTC; null if the checked file is not a certificate.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>Returns the member name, the path, and the problems or <c>passed</c>.</summary>
    public override string ToString() => $"{Member}: {Path}: {(Passed ? "passed" : string.Join(", ", Findings))}";
}
