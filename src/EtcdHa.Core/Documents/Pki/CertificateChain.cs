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
        int checks = 0;
        return From(leaf, [.. file.Skip(1).OfType<CertificateDocument>()], depth: 0);

        // Tries every candidate, because a file can hold an expired intermediate CA together with its renewal.
        // The depth is the number of intermediate CAs between the leaf and the issuer that is being looked for.
        (CertificateDocument? Ca, string? Problem) From(CertificateDocument current, CertificateDocument[] intermediates, int depth)
        {
            string?[] reasons =
                [.. trusted.Select(ca => ca is null ? "the CA's certificate is damaged" : WhyNotIssuer(ca, current, depth))];
            if (Array.IndexOf(reasons, null) is var index and >= 0)
            {
                return (trusted[index], null);
            }

            List<(CertificateDocument? Ca, string? Problem)> results = [];
            foreach (CertificateDocument issuer in intermediates)
            {
                checks++;
                if (checks > GoCertificateRules.MaxSignatureChecks || current.WhyNotSignedBy(issuer) is not null)
                {
                    continue;
                }

                if ((WhyNotIssuer(issuer, current, depth) ?? WhyUnusable(issuer, now)) is { } problem)
                {
                    results.Add((null, problem));
                }
                else
                {
                    results.Add(From(issuer, [.. intermediates.Where(other => other != issuer)], depth + 1));
                }
            }

            return results.OrderBy(result => result.Ca is null)
                .FirstOrDefault((null, reasons.FirstOrDefault() ?? "the CA file contains no certificate in PEM format"));
        }

        string? WhyNotIssuer(CertificateDocument ca, CertificateDocument of, int depth)
            => of.WhyNotSignedBy(ca) ?? CertificateChecks.Forbidden(ca, leaf.Extensions.AlternativeNames)
                ?? (depth > ca.Extensions.MaxPathLength ? $"the path length constraint of '{ca.Subject}' forbids this chain" : null);
    }

    private static string? WhyUnusable(CertificateDocument ca, DateTimeOffset now)
    {
        if (CertificateChecks.IssuerProblems(ca.Extensions).OfType<CertificateFinding>().FirstOrDefault() is { } problem)
        {
            return $"the issuer '{ca.Subject}' may not sign certificates: {problem.Text}";
        }

        return CertificateChecks.ValidityProblem(ca, now) is { } time ? $"the issuing CA '{ca.Subject}' is not valid: {time}" : null;
    }
}
