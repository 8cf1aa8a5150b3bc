namespace EtcdHa;

/// <summary>The <c>etcd.external</c> section of a kubeadm configuration, which points a control plane to this cluster.</summary>
public sealed record EtcdExternalConfig : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the file that the kubeadm configuration was saved to; null if no output file was requested.</summary>
    public string? Path { get; init; }

    /// <summary>The kubeadm API version of the generated configuration, such as <c>v1beta4</c>.</summary>
    public required string ApiVersion { get; init; }

    /// <summary>The members' client URLs.</summary>
    public required IReadOnlyList<string> Endpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The path of etcd's CA certificate on the control plane host.</summary>
    public required string CaFile { get; init; }

    /// <summary>The path, on the control plane host, of the client certificate with which the API server connects to etcd.</summary>
    public required string CertFile { get; init; }

    /// <summary>The path, on the control plane host, of the private key for the API server's etcd client certificate.</summary>
    public required string KeyFile { get; init; }

    /// <summary>The generated kubeadm configuration as text.</summary>
    public required string Content { get; init; }

    /// <summary>Whether the output file was written or was already up to date; null if no output file was requested.</summary>
    public EtcdChange? Status { get; init; }
}
