namespace EtcdHa.Core.Documents.Pki;

/// <param name="ErrorId">The error that reports this finding, a key in <c>Errors.resx</c>.</param>
internal sealed record CertificateFinding(EtcdError ErrorId, string Text);
