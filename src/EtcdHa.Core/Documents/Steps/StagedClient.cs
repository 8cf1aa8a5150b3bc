namespace EtcdHa.Core.Documents.Steps;

/// <summary>The API servers' etcd client credentials, read from the staging folder and validated.</summary>
/// <param name="Files">The CA certificate, the client certificate and the client key, in this order. The CA key is never included.</param>
internal sealed record StagedClient(string StagingPath, EtcdMember Member, IReadOnlyList<StagedFile> Files, DateTimeOffset NotAfter)
{
    /// <summary>When the certificate was written to the staging folder.</summary>
    public DateTimeOffset WrittenAt { get; init; }

    /// <summary>The SHA-256 fingerprints of all members' client certificates in the staging folder.</summary>
    public IReadOnlyList<string?> Known { get; init; } = [];
}
