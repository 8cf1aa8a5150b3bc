namespace EtcdHa;

/// <summary>
/// The files on a control plane host that the API server needs to connect to etcd. This type has no <c>Member</c> property, so piping it to
/// another cmdlet selects the whole cluster.
/// </summary>
public sealed record EtcdClientFiles : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>
    /// The member whose apiserver-etcd-client certificate was copied to the control plane host. Each member has its own
    /// apiserver-etcd-client certificate, and the API server can use any of them.
    /// </summary>
    public required EtcdMember SourceMember { get; init; }

    /// <summary>The SSH target of the control plane host to which the etcd client certificate files were copied.</summary>
    public required string HostName { get; init; }

    /// <summary>
    /// The path of etcd's CA certificate on the control plane host. Use it as <c>etcd.external.caFile</c> in the kubeadm configuration.
    /// </summary>
    public required string CaFile { get; init; }

    /// <summary>
    /// The path of the etcd client certificate on the control plane host. Use it as <c>etcd.external.certFile</c> in the kubeadm
    /// configuration.
    /// </summary>
    public required string CertFile { get; init; }

    /// <summary>
    /// The path of the etcd client's private key on the control plane host. Use it as <c>etcd.external.keyFile</c> in the kubeadm
    /// configuration.
    /// </summary>
    public required string KeyFile { get; init; }

    /// <summary>When the client certificate expires.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>
    /// Summarizes how copying the etcd client certificate files changed the control plane host. <see cref="Steps"/> has the individual
    /// changes.
    /// </summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The individual actions on the host, such as writing a file, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How many of the <see cref="Steps"/> changed something on the host.</summary>
    public int Changed => Steps.Count(s => s.Change != EtcdChange.Unchanged);

    /// <summary>How long the work on the host took, from opening the SSH connection until the host's last response.</summary>
    public required TimeSpan Duration { get; init; }
}
