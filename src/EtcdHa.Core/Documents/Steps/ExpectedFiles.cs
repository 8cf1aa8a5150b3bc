using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>The hash and public part of a private key in the staging folder. It contains no secret.</summary>
/// <param name="Sha256">SHA-256 of the file, lower-case hex.</param>
internal sealed record StagedKey(string Sha256, CertificateKey Key);

/// <summary>
/// The expected content of the files that the kubeadm guide lists for a member's host. A value is null or absent if the staging folder no
/// longer has the file.
/// </summary>
/// <param name="IncludesCaKey">Whether the host must have the CA key, or may have it.</param>
/// <param name="CaSha256">SHA-256 of the staged ca.crt, lower-case hex.</param>
internal sealed record ExpectedFiles(
    string? StagingPath,
    bool IncludesCaKey,
    ReadOnlyMemory<byte>? KubeadmConfig,
    string? CaSha256,
    IReadOnlyDictionary<string, StagedKey> Keys)
{
    /// <summary>
    /// Whether the host is valid both with and without the CA key, because the topology does not name the host that keeps the key.
    /// </summary>
    public bool IsCaKeyOptional { get; init; }
}
