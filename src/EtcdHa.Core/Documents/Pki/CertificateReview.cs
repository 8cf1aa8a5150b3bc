namespace EtcdHa.Core.Documents.Pki;

/// <summary>Tells of a certificate, wherever it is, what it says and what is wrong with it.</summary>
/// <param name="now">By whose clock it is judged.</param>
/// <param name="soon">From how long before its end it counts as ending soon.</param>
internal sealed class CertificateReview(DateTimeOffset now, TimeSpan soon)
{
    /// <summary>From when on people are told that a certificate ends. kubeadm's leaves live for a year; a month is enough to renew them in
    /// a maintenance window.</summary>
    public static readonly TimeSpan Month = TimeSpan.FromDays(30);

    /// <param name="place">Where it is; the rest of the row is filled in.</param>
    /// <param name="pem">The file's text, or what was served: intermediates may follow the certificate.</param>
    /// <param name="authorityPem">The CA's file it is used with; null: it is the CA itself, or none was seen.</param>
    /// <param name="profile">Whose names it must have; null: nobody's.</param>
    public EtcdFoundCertificate Of(EtcdFoundCertificate place, string pem, string? authorityPem, CertificateProfile? profile)
    {
        if (CertificateDocument.TryRead(pem, out string? problem) is not { } certificate)
        {
            return place with { Findings = [new(EtcdCertificateState.Unreadable, problem!)] };
        }

        CertificateDocument[] chain = [.. CertificateDocument.ReadAll(pem).OfType<CertificateDocument>()];
        CertificateDocument? ca = authorityPem is null ? null : CaOf(chain, authorityPem);
        bool isOfAnotherCa = authorityPem is not null && ca is null;
        return place with
        {
            Subject = certificate.Subject,
            Issuer = certificate.Issuer,
            AuthoritySha256 = ca?.Sha256,
            SerialNumber = certificate.SerialNumber,
            NotBefore = certificate.NotBefore,
            NotAfter = certificate.NotAfter,
            DaysLeft = (int)Math.Floor((certificate.NotAfter - now).TotalDays),
            KeyAlgorithm = certificate.KeyAlgorithm,
            SubjectAlternativeName = [.. certificate.Extensions.AlternativeNames.Select(n => n.Value)],
            ExtendedKeyUsage = certificate.Extensions.ExtendedKeyUsageNames,
            Sha256 = certificate.Sha256,
            CertificateCount = chain.Length,
            Findings =
            [
                .. OfTime(certificate, ca),
                .. isOfAnotherCa
                    ? [new(EtcdCertificateState.WrongCa, CertificateChecks.WhyNotSignedBy(certificate, authorityPem!)!)]
                    : Array.Empty<EtcdCertificateFinding>(),
                .. place.Name == KubeadmCertificates.CaName ? OfCa(chain) : OfNames(certificate, profile),
            ],
        };
    }

    private IEnumerable<EtcdCertificateFinding> OfTime(CertificateDocument certificate, CertificateDocument? ca)
    {
        if (now > certificate.NotAfter)
        {
            yield return new(EtcdCertificateState.Expired, $"expired since {CertificateChecks.Time(certificate.NotAfter)}");
        }
        else if (now + soon > certificate.NotAfter)
        {
            yield return new(EtcdCertificateState.Expiring, $"ends {CertificateChecks.Time(certificate.NotAfter)}");
        }

        if (now < certificate.NotBefore)
        {
            yield return new(EtcdCertificateState.NotYetValid, $"not valid before {CertificateChecks.Time(certificate.NotBefore)}");
        }

        if (ca?.NotAfter < certificate.NotAfter)
        {
            yield return new(EtcdCertificateState.CaEndsFirst, $"its CA ends before it, {CertificateChecks.Time(ca.NotAfter)}");
        }
    }

    private static IEnumerable<EtcdCertificateFinding> OfCa(CertificateDocument[] cas)
    {
        if (!cas[0].Extensions.IsCa)
        {
            yield return new(EtcdCertificateState.WrongCa, "it is not a certificate authority");
        }

        if (cas.Length > 1)
        {
            yield return new(EtcdCertificateState.BundleLeftover, $"{cas.Length} CAs are trusted");
        }
    }

    private static IEnumerable<EtcdCertificateFinding> OfNames(CertificateDocument certificate, CertificateProfile? profile)
    {
        string missing = string.Join(", ", profile?.AlternativeNames.Except(certificate.Extensions.AlternativeNames) ?? []);
        return missing.Length == 0 ? [] : [new(EtcdCertificateState.SanMissing, $"SAN missing: {missing}")];
    }

    private static CertificateDocument? CaOf(CertificateDocument[] chain, string authorityPem)
    {
        CertificateDocument[] cas = [.. CertificateDocument.ReadAll(authorityPem).OfType<CertificateDocument>()];
        for (int i = 0; i < chain.Length; i++)
        {
            if (Array.Find(cas, ca => chain[i].WhyNotSignedBy(ca) is null) is { } found)
            {
                return found;
            }

            if (i + 1 == chain.Length || chain[i].WhyNotSignedBy(chain[i + 1]) is not null)
            {
                break;
            }
        }

        return null;
    }
}
