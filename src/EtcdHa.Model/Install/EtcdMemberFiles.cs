namespace EtcdHa;

/// <summary>The result of copying a member's certificates, private keys and kubeadm configuration to the member's host.</summary>
public sealed record EtcdMemberFiles : EtcdHostResult
{
    /// <summary>Whether the etcd CA's private key (<c>ca.key</c>) is among the files that were copied to the member's host.</summary>
    public required bool IncludesCaKey { get; init; }
}
