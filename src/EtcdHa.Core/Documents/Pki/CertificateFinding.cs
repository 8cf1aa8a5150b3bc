namespace EtcdHa.Core.Documents.Pki;

/// <param name="ErrorId">The error that says so, a key of <c>Errors.resx</c>.</param>
internal sealed record CertificateFinding(EtcdError ErrorId, string Text);
