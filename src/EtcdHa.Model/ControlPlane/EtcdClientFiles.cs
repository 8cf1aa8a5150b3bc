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

    /// <summary>The member whose apiserver-etcd-client certificate was copied; null if the host kept its own or got a new one.</summary>
    public required EtcdMember? SourceMember { get; init; }

    /// <summary>The SSH target of the control plane host.</summary>
    public required string HostName { get; init; }

    /// <summary>The path of the CA certificate on the host, for kubeadm's <c>etcd.external.caFile</c>.</summary>
    public required string CaFile { get; init; }

    /// <summary>The path of the client certificate on the host, for kubeadm's <c>etcd.external.certFile</c>.</summary>
    public required string CertFile { get; init; }

    /// <summary>The path of the client's private key on the host, for kubeadm's <c>etcd.external.keyFile</c>.</summary>
    public required string KeyFile { get; init; }

    /// <summary>When the client certificate expires.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The overall change, combined from the <see cref="Steps"/>.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The steps on the host, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How many of the <see cref="Steps"/> changed something on the host.</summary>
    public int Changed => Steps.Count(s => s.Change != EtcdChange.Unchanged);

    /// <summary>How long the work on the host took, from opening the SSH connection until the host's last response.</summary>
    public required TimeSpan Duration { get; init; }
}
