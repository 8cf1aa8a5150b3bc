namespace EtcdHa.Core.Documents.Pki;

/// <summary>A problem that was found in a certificate.</summary>
/// <param name="ErrorId">The error ID under which the problem is reported. <c>Errors.resx</c> has the message for this ID.</param>
internal sealed record CertificateFinding(EtcdError ErrorId, string Text);
