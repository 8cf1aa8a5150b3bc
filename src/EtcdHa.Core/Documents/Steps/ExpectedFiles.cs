using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>The hash and public part of a private key in the staging folder. It contains no secret.</summary>
/// <param name="Sha256">SHA-256 of the file, lower-case hex.</param>
internal sealed record StagedKey(string Sha256, CertificateKey Key);

/// <summary>
/// The expected content of the certificates, keys and kubeadm configuration on a member's host, taken from the staging folder. If the
/// staging folder no longer has a file, the entry for that file is null or absent.
/// </summary>
/// <param name="IncludesCaKey">Whether the CA key is expected on the host. If <see cref="IsCaKeyOptional"/> is true, the key may also be
/// absent.</param>
/// <param name="CaSha256">SHA-256 of the staged ca.crt, lower-case hex.</param>
internal sealed record ExpectedFiles(
    string? StagingPath,
    bool IncludesCaKey,
    ReadOnlyMemory<byte>? KubeadmConfig,
    string? CaSha256,
    IReadOnlyDictionary<string, StagedKey> Keys)
{
    /// <summary>
    /// Whether the CA key may be either present or absent on the host. True if the topology does not say which host keeps the CA key.
    /// </summary>
    public bool IsCaKeyOptional { get; init; }
}
