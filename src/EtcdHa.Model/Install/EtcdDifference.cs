namespace EtcdHa;

/// <summary>One difference between a topology and the files or processes on its hosts.</summary>
public sealed record EtcdDifference : EtcdMemberResult
{
    /// <summary>The SSH target that was inspected.</summary>
    public required string HostName { get; init; }

    /// <summary>The kind of difference.</summary>
    public required EtcdDifferenceKind Kind { get; init; }

    /// <summary>The path, systemd unit, etcd flag or member that differs.</summary>
    public required string Target { get; init; }

    /// <summary>
    /// The value or state that the topology requires for <see cref="Target"/> (a path, systemd unit, etcd flag or member).
    /// </summary>
    public required string Expected { get; init; }

    /// <summary>
    /// The value or state that was found on the host for <see cref="Target"/> (a path, systemd unit, etcd flag or member). Never includes
    /// the content of a private key.
    /// </summary>
    public required string Actual { get; init; }

    /// <summary>
    /// <see cref="EtcdCheckSeverity.Error"/>, or <see cref="EtcdCheckSeverity.Warning"/> if the difference is currently harmless.
    /// </summary>
    public EtcdCheckSeverity Severity { get; init; } = EtcdCheckSeverity.Error;

    /// <summary>The difference in one line, such as <c>/etc/kubernetes/pki/etcd/peer.key: 0644, expected 0600</c>.</summary>
    public string Difference => $"{Target}: {Actual}, expected {Expected}";

    /// <summary>Returns a summary, such as <c>infra0: Mode /etc/kubernetes/pki/etcd/ca.key: 0644, expected 0600</c>.</summary>
    public override string ToString() => $"{Member}: {Kind} {Difference}";
}
