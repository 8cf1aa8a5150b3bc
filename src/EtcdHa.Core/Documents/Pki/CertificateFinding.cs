namespace EtcdHa.Core.Documents.Pki;

/// <summary>A problem that was found in a certificate.</summary>
internal sealed record CertificateFinding(EtcdError ErrorId, string Text);
