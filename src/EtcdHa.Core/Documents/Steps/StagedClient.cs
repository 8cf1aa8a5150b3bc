namespace EtcdHa.Core.Documents.Steps;

/// <summary>The API servers' client of etcd as the staging folder holds it, found to be right.</summary>
/// <param name="Files">CA certificate, client certificate and its key, in this order. Never the CA's key.</param>
internal sealed record StagedClient(string StagingPath, EtcdMember Member, IReadOnlyList<StagedFile> Files, DateTimeOffset NotAfter)
{
    /// <summary>When the certificate was written to the staging folder.</summary>
    public DateTimeOffset WrittenAt { get; init; }

    /// <summary>The SHA-256 fingerprints of all members' client certificates in the staging folder.</summary>
    public IReadOnlyList<string?> Known { get; init; } = [];
}
