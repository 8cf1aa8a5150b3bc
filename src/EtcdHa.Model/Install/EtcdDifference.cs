namespace EtcdHa;

/// <summary>One difference between a topology and the files or processes on its hosts.</summary>
public sealed record EtcdDifference : EtcdMemberResult
{
    /// <summary>The SSH target (user@host) of the host on which this difference from the topology was found.</summary>
    public required string HostName { get; init; }

    /// <summary>The way in which the host differs from the topology, such as a wrong file mode.</summary>
    public required EtcdDifferenceKind Kind { get; init; }

    /// <summary>The path, systemd unit, etcd flag or member whose actual state differs from the topology.</summary>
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
    /// The severity of this difference between the host and the topology. It is <see cref="EtcdCheckSeverity.Warning"/> if the difference
    /// is currently harmless, and <see cref="EtcdCheckSeverity.Error"/> otherwise.
    /// </summary>
    public EtcdCheckSeverity Severity { get; init; } = EtcdCheckSeverity.Error;

    /// <summary>The difference in one line, such as <c>/etc/kubernetes/pki/etcd/peer.key: 0644, expected 0600</c>.</summary>
    public string Difference => $"{Target}: {Actual}, expected {Expected}";

    /// <summary>
    /// Returns the member name, the kind of difference, the item that differs, and the item's actual and expected values. Example:
    /// <c>infra0: Mode /etc/kubernetes/pki/etcd/ca.key: 0644, expected 0600</c>.
    /// </summary>
    public override string ToString() => $"{Member}: {Kind} {Difference}";
}
