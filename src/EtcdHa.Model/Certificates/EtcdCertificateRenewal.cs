namespace EtcdHa;

/// <summary>A certificate that was renewed where it is used, and seen to work there. No key material.</summary>
public sealed record EtcdCertificateRenewal : EtcdMemberResult
{
    /// <summary>The SSH target of the host it lies on.</summary>
    public required string HostName { get; init; }

    /// <summary>What it is for, as kubeadm names it: <c>etcd/server</c>, <c>etcd/peer</c>, <c>etcd/healthcheck-client</c>,
    /// <c>apiserver-etcd-client</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The file on the host, absolute.</summary>
    public required string Path { get; init; }

    /// <summary>Serial number in lower-case hex.</summary>
    public required string SerialNumber { get; init; }

    /// <summary>End of validity, UTC.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>Serial number of the one before; null: there was none that could be read.</summary>
    public string? OldSerialNumber { get; init; }

    /// <summary>When the one before ends, UTC; null: there was none that could be read.</summary>
    public DateTimeOffset? OldNotAfter { get; init; }

    /// <summary>Serial number of what the member serves now; null for a client's certificate, and where no etcd runs.</summary>
    public string? ServedSerialNumber { get; init; }

    /// <summary>Created where there was none, Unchanged where it lay already, else Updated.</summary>
    public EtcdChange Status => OldSerialNumber is null ? EtcdChange.Created
        : OldSerialNumber == SerialNumber ? EtcdChange.Unchanged : EtcdChange.Updated;

    /// <summary>Member, name and what was done.</summary>
    public override string ToString() => $"{Member}: {Name}: {Status}";
}
