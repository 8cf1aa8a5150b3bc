namespace EtcdHa;

/// <summary>One change in a plan: the action, its target, the state before and after, and the effect on the running cluster.</summary>
public sealed record EtcdPlanStep : ICompactJson
{
    /// <summary>The position of the step in the plan, starting at 1.</summary>
    public required int Number { get; init; }

    /// <summary>The part of the installation that the step belongs to, such as the kubelet or the static pod.</summary>
    public required EtcdComponent Component { get; init; }

    /// <summary>The member that the step applies to; null for cluster-wide items such as the CA.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The SSH target of the host that the step changes; null if the step changes the workstation.</summary>
    public string? HostName { get; init; }

    /// <summary>A description of the action, such as <c>Place file</c>, <c>Create directory</c> or <c>Restart unit</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The file, directory or systemd unit that the step changes.</summary>
    public required string Target { get; init; }

    /// <summary>
    /// The kind of change that the step makes: <see cref="EtcdChange.Created"/>, <see cref="EtcdChange.Updated"/> or
    /// <see cref="EtcdChange.Restarted"/>.
    /// </summary>
    public required EtcdChange Change { get; init; }

    /// <summary>Why the step is needed, such as <c>absent</c> or <c>content differs</c>.</summary>
    public required string Reason { get; init; }

    /// <summary>The current state of the target; null if it does not exist yet.</summary>
    public EtcdPlanState? Before { get; init; }

    /// <summary>The state of the target after the step.</summary>
    public required EtcdPlanState After { get; init; }

    /// <summary>The systemd unit that the step restarts; null if none.</summary>
    public string? RestartsUnit { get; init; }

    /// <summary>Whether the step restarts a running etcd.</summary>
    public bool RestartsEtcd { get; init; }

    /// <summary>
    /// Whether the step restarts a running etcd or its kubelet, or replaces its CA. Disruptive steps run on one member at a time, and the
    /// cluster must be healthy again before the next member.
    /// </summary>
    public bool IsDisruptive { get; init; }

    /// <summary>A description of the step's effect on quorum, with member counts; empty if there is no effect.</summary>
    public string QuorumEffect { get; init; } = "";

    /// <summary>
    /// A unified diff of a text file, or the full text of a new topology file; empty for most other steps. For a certificate, it has
    /// only the SANs and the key algorithm that change. Keys are never shown.
    /// </summary>
    public string Diff { get; init; } = "";

    /// <summary>Returns a summary, such as <c>infra0: Created /etc/kubernetes/pki/etcd/ca.crt</c>.</summary>
    public override string ToString() => $"{Member?.Name ?? "workstation"}: {Change} {Target}";
}
