namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Verifies that a certificate leads to a trusted CA, as etcd does (buildChains in Go's crypto/x509). The certificate's file may also hold
/// intermediate CAs, such as the issuing CA of Vault or cert-manager. etcd presents them together with the certificate.
/// </summary>
internal static class CertificateChain
{
    /// <summary>Finds the trusted CA that the first certificate of a file leads to.</summary>
    /// <param name="file">All certificates in the file, with null for a damaged one.</param>
    /// <param name="trusted">All certificates in the CA file, with null for a damaged one.</param>
    /// <param name="now">The time at which the intermediate CAs must be valid.</param>
    /// <returns>The CA, or the reason why there is none.</returns>
    public static (CertificateDocument? Ca, string? Problem) Verify(
        IReadOnlyList<CertificateDocument?> file, IReadOnlyList<CertificateDocument?> trusted, DateTimeOffset now)
    {
        CertificateDocument leaf = file[0]!;
        List<CertificateDocument> intermediates = [.. file.Skip(1).OfType<CertificateDocument>()];
        for (CertificateDocument current = leaf; ;)
        {
            string?[] reasons = [.. trusted.Select(ca => ca is null ? "the CA's certificate is damaged" : WhyNotIssuer(ca, current))];
            if (Array.IndexOf(reasons, null) is var index and >= 0)
            {
                return (trusted[index], null);
            }

            if (intermediates.Find(ca => current.WhyNotSignedBy(ca) is null) is not { } next)
            {
                return (null, reasons.FirstOrDefault() ?? "the CA file contains no certificate in PEM format");
            }

            if ((WhyNotIssuer(next, current) ?? WhyUnusable(next, now)) is { } problem)
            {
                return (null, problem);
            }

            intermediates.Remove(current = next);
        }

        string? WhyNotIssuer(CertificateDocument ca, CertificateDocument of)
            => of.WhyNotSignedBy(ca) ?? CertificateChecks.Forbidden(ca, leaf.Extensions.AlternativeNames);
    }

    private static string? WhyUnusable(CertificateDocument ca, DateTimeOffset now)
        => CertificateChecks.IssuerProblems(ca.Extensions).OfType<CertificateFinding>().FirstOrDefault() is { } problem
            ? $"the issuer '{ca.Subject}' may not sign certificates: {problem.Text}"
            : CertificateChecks.ValidityProblem(ca, now) is { } time ? $"the issuing CA '{ca.Subject}' is not valid: {time}"
            : null;
}
