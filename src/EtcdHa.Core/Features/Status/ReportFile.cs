using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Features.Status;

/// <summary>A certificate that was found on a host.</summary>
internal sealed record ReportCertificate
{
    public required string Member { get; init; }
    public required string Name { get; init; }
    public required string Path { get; init; }
    public required string Subject { get; init; }
    public required string Issuer { get; init; }
    public required IReadOnlyList<string> SubjectAlternativeNames { get; init; }
    public required string SerialNumber { get; init; }
    public required DateTimeOffset NotBefore { get; init; }
    public required DateTimeOffset NotAfter { get; init; }
    public required string KeyAlgorithm { get; init; }
    public required string Sha256 { get; init; }

    internal static ReportCertificate Of(CertificateDocument document, EtcdMember member, string name, string path) => new()
    {
        Member = member.Name,
        Name = name,
        Path = path,
        Subject = document.Subject,
        Issuer = document.Issuer,
        SubjectAlternativeNames = [.. document.Extensions.AlternativeNames.Select(n => n.Value)],
        SerialNumber = document.SerialNumber,
        NotBefore = document.NotBefore,
        NotAfter = document.NotAfter,
        KeyAlgorithm = document.KeyAlgorithmName,
        Sha256 = document.Sha256,
    };
}

/// <summary>A file or directory that was inspected on a host.</summary>
internal sealed record ReportFile
{
    public required string Member { get; init; }
    public required string Path { get; init; }
    public required bool Right { get; init; }
    public required IReadOnlyList<string> Findings { get; init; }
    public required string? Owner { get; init; }
    public required string? Mode { get; init; }
    public required string? Sha256 { get; init; }
}
