namespace EtcdHa;

/// <summary>One difference between a topology and the files or processes on its hosts.</summary>
public sealed record EtcdDifference : EtcdMemberResult
{
    /// <summary>The SSH target of the host.</summary>
    public required string HostName { get; init; }

    /// <summary>The way in which the host differs from the topology, such as a wrong file mode.</summary>
    public required EtcdDifferenceKind Kind { get; init; }

    /// <summary>The path, systemd unit, etcd flag or member whose actual state differs from the topology.</summary>
    public required string Target { get; init; }

    /// <summary>The value or state that the topology requires.</summary>
    public required string Expected { get; init; }

    /// <summary>The value or state on the host. Never includes the content of a private key.</summary>
    public required string Actual { get; init; }

    /// <summary><see cref="EtcdCheckSeverity.Warning"/> if the difference is harmless for now; otherwise an error.</summary>
    public EtcdCheckSeverity Severity { get; init; } = EtcdCheckSeverity.Error;

    /// <summary>The difference in one line, such as <c>/etc/kubernetes/pki/etcd/peer.key: 0644, expected 0600</c>.</summary>
    public string Difference => $"{Target}: {Actual}, expected {Expected}";

    /// <summary>Returns a summary, such as <c>infra0: Mode /etc/kubernetes/pki/etcd/ca.key: 0644, expected 0600</c>.</summary>
    public override string ToString() => $"{Member}: {Kind} {Difference}";
}
