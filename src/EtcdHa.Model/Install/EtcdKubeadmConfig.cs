namespace EtcdHa;

/// <summary>One member's kubeadm configuration in the staging folder.</summary>
public sealed record EtcdKubeadmConfig : EtcdMemberResult
{
    /// <summary>
    /// The absolute path of the member's kubeadm configuration file in the staging folder:
    /// <c>&lt;staging&gt;/&lt;member&gt;/kubeadmcfg.yaml</c>.
    /// </summary>
    public required string Path { get; init; }

    /// <summary>kubeadm API version, such as <c>v1beta4</c>.</summary>
    public required string ApiVersion { get; init; }

    /// <summary>The text of the member's kubeadmcfg.yaml.</summary>
    public required string Content { get; init; }

    /// <summary>What happened to the member's kubeadmcfg.yaml: the file was either written or already up to date.</summary>
    public required EtcdChange Status { get; init; }
}
