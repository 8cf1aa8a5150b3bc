namespace EtcdHa.Core.Documents.Pki;

/// <summary>A problem that was found in a certificate.</summary>
/// <param name="ErrorId">The ID of the error that reports the problem. The ID is a key in <c>Errors.resx</c>.</param>
internal sealed record CertificateFinding(EtcdError ErrorId, string Text);
