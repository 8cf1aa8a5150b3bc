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

    /// <summary>The member whose certificate set supplied the client certificate. The certificate of any member works.</summary>
    public required EtcdMember SourceMember { get; init; }

    /// <summary>The SSH target the files were copied to.</summary>
    public required string HostName { get; init; }

    /// <summary>The CA certificate on the host: <c>etcd.external.caFile</c>.</summary>
    public required string CaFile { get; init; }

    /// <summary>The client certificate on the host: <c>etcd.external.certFile</c>.</summary>
    public required string CertFile { get; init; }

    /// <summary>The client key on the host: <c>etcd.external.keyFile</c>.</summary>
    public required string KeyFile { get; init; }

    /// <summary>When the client certificate expires.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The combined result of all steps.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>All steps, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How many steps changed something.</summary>
    public int Changed => Steps.Count(s => s.Change != EtcdChange.Unchanged);

    /// <summary>The time from connecting to the host until its last response.</summary>
    public required TimeSpan Duration { get; init; }
}
