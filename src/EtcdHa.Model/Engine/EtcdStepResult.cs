namespace EtcdHa;

/// <summary>The result of one step on a host: the action, its target, and the change that was made.</summary>
public sealed record EtcdStepResult : ICompactJson
{
    /// <summary>The action, such as <c>Place file</c>, <c>Create directory</c> or <c>Restart unit</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The path or systemd unit that the action applies to.</summary>
    public required string Target { get; init; }

    /// <summary>What happened to the target.</summary>
    public required EtcdChange Change { get; init; }

    /// <summary>Why the change was needed, such as <c>absent</c> or <c>content differs</c>; empty if nothing changed.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The owner and group of the file or directory on the host, such as <c>root:root</c>; null if not applicable.</summary>
    public string? Owner { get; init; }

    /// <summary>The permissions of the file or directory on the host, in octal, such as <c>0600</c>; null if not applicable.</summary>
    public string? Mode { get; init; }

    /// <summary>The SHA-256 hash of the file on the host, in lower-case hex; null if not applicable.</summary>
    public string? Sha256 { get; init; }

    /// <summary>Returns a summary, such as <c>Created /etc/kubernetes/pki/etcd/ca.crt</c>.</summary>
    public override string ToString() => $"{Change} {Target}";
}
