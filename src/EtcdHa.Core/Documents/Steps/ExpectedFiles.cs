using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>A private key of the staging folder, without the key.</summary>
/// <param name="Sha256">SHA-256 of the file, lower-case hex.</param>
internal sealed record StagedKey(string Sha256, CertificateKey Key);

/// <summary>What is expected of a member's host beyond the names on the page's list; what the staging folder no longer holds is null or
/// absent.</summary>
/// <param name="IncludesCaKey">True if the host must have the CA key, or may have it.</param>
/// <param name="CaSha256">SHA-256 of the staged ca.crt, lower-case hex.</param>
internal sealed record ExpectedFiles(
    string? StagingPath,
    bool IncludesCaKey,
    ReadOnlyMemory<byte>? KubeadmConfig,
    string? CaSha256,
    IReadOnlyDictionary<string, StagedKey> Keys)
{
    /// <summary>True if the topology does not name the CA key's host, so that a host is valid with the key and without it.</summary>
    public bool IsCaKeyOptional { get; init; }
}
