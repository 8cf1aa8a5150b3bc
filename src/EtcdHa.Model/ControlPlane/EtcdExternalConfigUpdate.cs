namespace EtcdHa;

/// <summary>
/// The result of updating and verifying the etcd endpoints that a control plane is configured with. If you pipe this object to another
/// cmdlet, that cmdlet acts on the whole cluster, because the object has no <c>Member</c> property.
/// </summary>
public sealed record EtcdExternalConfigUpdate : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The SSH target of the control plane host.</summary>
    public required string HostName { get; init; }

    /// <summary>
    /// Specifies where the etcd endpoints were updated, for example in the API server's manifest or in kubeadm's ClusterConfiguration.
    /// </summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>The etcd endpoints that the control plane was configured with before the update.</summary>
    public required IReadOnlyList<string> OldEndpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The etcd endpoints that the control plane is configured with after the update.</summary>
    public required IReadOnlyList<string> Endpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The overall result of updating the control plane's etcd endpoints, such as Updated or Unchanged. The value summarizes the individual
    /// actions in <see cref="Steps"/>.
    /// </summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The individual actions that were run to update the etcd endpoints, such as writing a file, in execution order.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The time that it took to update the etcd endpoints. It is measured from the opening of the SSH connection to the last response from
    /// the control plane host.
    /// </summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns a one-line summary with <see cref="HostName"/>, <see cref="Source"/> and <see cref="Status"/>.</summary>
    public override string ToString() => $"{HostName}: {Source}: {Status}";
}
