using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Validates certificates more strictly than kubeadm does. kubeadm reuses an existing leaf certificate without checking its key and SANs.
/// It also reuses an existing CA file without checking that the file holds a CA certificate.
/// </summary>
/// <remarks>
/// Most checks in this class mirror a check that etcd performs through Go's crypto/x509 package (Go 1.24). The comment on each such check
/// names the corresponding Go function. A CA's path length constraint is not checked.
/// </remarks>
internal static class CertificateChecks
{
    /// <summary>Returns a description of each problem with a leaf certificate. The list is empty if the certificate is valid.</summary>
    /// <param name="key">The public part of the certificate's private key, or null if the key is missing.</param>
    /// <param name="caPem">The content of the CA file. Any certificate in it may be the signer, because CA rotation uses a bundle of
    /// the old CA and the new CA.</param>
    /// <param name="expected">The desired key algorithm, or null to accept any RSA or ECDSA key.</param>
    public static IReadOnlyList<string> CheckLeaf(
        string certificatePem,
        CertificateKey? key,
        string caPem,
        CertificateProfile profile,
        EtcdKeyAlgorithm? expected,
        DateTimeOffset now)
    {
        if (CertificateDocument.TryRead(certificatePem, out string? problem) is not { } certificate)
        {
            return [problem!];
        }

        string?[] findings =
        [
            // Check the validity period, because etcd rejects a certificate that has expired or is not yet valid (isValid in Go's
            // crypto/x509).
            ValidityProblem(certificate, now),
            // A leaf certificate must not be a CA. This rule is EtcdHa's own; etcd does not enforce it.
            certificate.Extensions.IsCa ? "the certificate is a CA, not a leaf certificate" : null,
            // Check that the CA signed the certificate, because etcd rejects it otherwise (CheckSignatureFrom, checkSignature and
            // checkNameConstraints in Go's crypto/x509).
            CertificateChain.Verify(CertificateDocument.ReadAll(certificatePem), CertificateDocument.ReadAll(caPem), now).Problem,
            // Check that the private key matches the certificate, because etcd rejects a mismatch (X509KeyPair in Go's crypto/tls).
            WrongKey(certificate, key),
            // Check the certificate's key algorithm. etcd itself is less strict, and rejects only keys on unsupported elliptic curves
            // (parsePublicKey in Go's crypto/x509).
            WrongAlgorithm(certificate, expected),
            // Check for unknown critical extensions, because etcd rejects a certificate that has one (processExtensions and isValid in Go's
            // crypto/x509).
            UnsupportedExtensionProblem(certificate.Extensions),
            // etcd checks the common name only if a flag restricts it (--peer-cert-allowed-cn).
            profile.AllowedCommonNames.Count == 0 || profile.AllowedCommonNames.Contains(certificate.CommonName) ? null
                : $"common name is '{certificate.CommonName}', not '{string.Join("' or '", profile.AllowedCommonNames)}'",

            // Check that the certificate has the required SANs and extended key usages, because etcd verifies both (VerifyHostname and
            // checkChainForKeyUsage in Go's crypto/x509).
            .. ProfileComparison.Differences(certificate.Extensions, profile, isStrict: false),
        ];
        return [.. findings.OfType<string>()];
    }

    /// <summary>
    /// Describes the SANs and key usages that a valid leaf certificate has in addition to the required ones. External CAs often add such
    /// entries, and etcd accepts them.
    /// </summary>
    public static IEnumerable<string> ExtraSansAndUsages(string certificatePem, CertificateProfile profile)
        => CertificateDocument.TryRead(certificatePem, out _) is { } certificate
            ? ProfileComparison.Differences(certificate.Extensions, profile, isStrict: true) : [];

    /// <summary>
    /// Returns a description of each problem with a certificate signing request. The list is empty if the request is valid. The request's
    /// subject, SANs and key usages must match <paramref name="profile"/> exactly, because a CA might sign wrong values without noticing.
    /// In contrast, <see cref="CheckLeaf"/> allows a signed certificate to have additional SANs and key usages.
    /// </summary>
    public static IReadOnlyList<string> CheckRequest(string requestPem, CertificateKey key, CertificateProfile profile)
    {
        if (CertificateRequestDocument.TryRead(requestPem, out string? problem) is not { } request)
        {
            return [problem!];
        }

        const X509KeyUsageFlags KeyUsage = X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment;
        byte[] subject = DistinguishedName.Of(profile);
        string?[] findings =
        [
            request.BelongsTo(key.PublicKeyInfo) ? null : "the certificate request was created with a different private key",
            request.SubjectName.AsSpan().SequenceEqual(subject) ? null
                : $"subject is '{request.Subject}', not '{new X500DistinguishedName(subject).Name}'",
            .. ProfileComparison.Differences(request.Extensions, profile, isStrict: true),
            request.Extensions.KeyUsages == KeyUsage ? null
                : $"key usage is {request.Extensions.KeyUsages?.ToString() ?? "absent"}, not DigitalSignature, KeyEncipherment",
        ];
        return [.. findings.OfType<string>()];
    }

    /// <summary>Returns the reasons why etcd would not accept a certificate as an issuer. A null item is a check that passed.</summary>
    public static CertificateFinding?[] IssuerProblems(ExtensionValues extensions)
    {
        // Go checks the extended key usage of every certificate in a chain, so the CA must allow serverAuth and clientAuth too.
        IReadOnlyList<string> uses = extensions.ExtendedKeyUsages;
        bool allowsUse = uses.Count == 0 || uses.Contains(Oids.AnyExtendedKeyUsage)
            || (uses.Contains(Oids.ServerAuth) && uses.Contains(Oids.ClientAuth));
        return
        [
            // Check that the certificate is a CA and may sign certificates. Otherwise, etcd rejects the certificates that it signed
            // (CheckSignatureFrom in Go's crypto/x509).
            !extensions.IsCa ? new(EtcdError.CertificateNotCa, "the certificate is not a certificate authority")
                : extensions.KeyUsages?.HasFlag(X509KeyUsageFlags.KeyCertSign) == false
                    ? new(EtcdError.CertificateNotCa, "the key usage does not allow signing certificates")
                : null,
            // Check that the CA's extended key usage allows server and client authentication, because etcd requires both
            // (checkChainForKeyUsage in Go's crypto/x509).
            allowsUse ? null : new(EtcdError.CertificateNotCa, "the extended key usage does not allow serverAuth and clientAuth"),
            // Check for unknown critical extensions, because etcd rejects a CA that has one (processExtensions and isValid in Go's
            // crypto/x509).
            UnsupportedExtensionProblem(extensions) is { } unknown ? new(EtcdError.CertificateNotCa, unknown) : null,
        ];
    }

    /// <summary>Returns the problems with a CA. The list is empty if the CA is valid.</summary>
    /// <param name="key">The public part of the CA's private key, or null for an external CA whose key is not available.</param>
    public static IReadOnlyList<CertificateFinding> CheckCa(string certificatePem, CertificateKey? key, DateTimeOffset now)
    {
        if (CertificateDocument.TryRead(certificatePem, out string? problem) is not { } certificate)
        {
            return [new CertificateFinding(EtcdError.CertificateUnreadable, problem!)];
        }

        CertificateFinding?[] findings =
        [
            .. IssuerProblems(certificate.Extensions),
            // Check that every certificate in the CA file can be parsed, because etcd parses all of them when it loads the file
            // (tlsutil.NewCertPool).
            .. CertificateDocument.ReadAll(certificatePem).Select(BundleEntryProblem),
            // Reject a CA whose key is weak or uses an unsupported algorithm. etcd itself is less strict, and rejects only keys on
            // unsupported elliptic curves (parsePublicKey in Go's crypto/x509).
            certificate.HasUnsupportedKey || certificate.IsWeak
                ? new(EtcdError.KeyAlgorithmUnsupported, $"key algorithm {certificate.KeyAlgorithmName} is not supported")
                : null,
            // The CA's private key must be readable and match the CA certificate. This rule is EtcdHa's own; etcd never reads that key.
            key is null ? null
                : key.Problem is { } unreadable ? new(EtcdError.CertificateKeyUnreadable, unreadable)
                : certificate.HasUnsupportedKey || certificate.BelongsTo(key.PublicKeyInfo) ? null
                : new(EtcdError.CertificateKeyMismatch, "the private key does not match the certificate"),
            // Check the validity period, because etcd rejects a CA that has expired or is not yet valid (isValid in Go's crypto/x509).
            ValidityProblem(certificate, now) is { } time
                ? new(now > certificate.NotAfter ? EtcdError.CertificateExpired : EtcdError.CertificateNotYetValid, time)
                : null,
        ];
        return [.. findings.OfType<CertificateFinding>()];
    }

    /// <summary>
    /// Returns a warning if newly issued leaf certificates would expire later than their CA. Such certificates stop working when the CA
    /// expires. kubeadm does not refuse to issue them; at most, it prints a warning.
    /// </summary>
    public static IReadOnlyList<string> CaWarnings(EtcdCertificate ca, TimeSpan leafValidity, DateTimeOffset now)
        => now + leafValidity > ca.NotAfter
            ? [$"The CA {ca.Path} expires on {Time(ca.NotAfter)}, but certificates that it signs now are valid until "
                + $"{Time(now + leafValidity)}. The certificates stop working when the CA expires."]
            : [];

    public static bool IsKeyOf(string certificatePem, CertificateKey key)
        => key.PublicKeyInfo is { } info && CertificateDocument.TryRead(certificatePem, out _)?.BelongsTo(info) == true;

    /// <summary>Returns the expiration time of the first certificate in a file, or null if that certificate cannot be read.</summary>
    public static DateTimeOffset? NotAfterOf(string certificatePem) => CertificateDocument.TryRead(certificatePem, out _)?.NotAfter;

    internal static string Time(DateTimeOffset time)
        => time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns an error message if the CA's name constraints forbid a SAN that the given certificates need. Returns null if all SANs are
    /// allowed.
    /// </summary>
    public static string? NameConstraintViolation(string caPem, IEnumerable<CertificateProfile> profiles)
        => CertificateDocument.TryRead(caPem, out _) is { } ca
            ? Forbidden(ca, profiles.SelectMany(p => p.AlternativeNames)) : null;

    internal static string? Forbidden(CertificateDocument ca, IEnumerable<AlternativeName> names)
    {
        AlternativeName[] forbidden =
            [.. names.Distinct().Where(name => ca.Extensions.NameConstraints?.Forbids(name) == true)];
        return forbidden.Length == 0 ? null
            : $"the CA's name constraints do not allow it to sign for {string.Join<AlternativeName>(", ", forbidden)}";
    }

    private static string? UnsupportedExtensionProblem(ExtensionValues extensions) => extensions.UnknownCritical.Count == 0 ? null
        : $"etcd does not support the critical extension {string.Join(", ", extensions.UnknownCritical)}";

    // Reports a certificate in a CA file that etcd cannot parse. One such certificate makes etcd reject the entire CA file.
    private static CertificateFinding? BundleEntryProblem(CertificateDocument? certificate, int index)
        => index == 0 || certificate is { UnknownCurve: null } ? null
            : new(EtcdError.CertificateUnreadable, $"etcd cannot read certificate {index + 1} in the file, which "
                + (certificate is null ? "is damaged" : $"has a key on {certificate.UnknownCurve}"));

    // As in Go, a certificate is still valid exactly at NotBefore and at NotAfter.
    internal static string? ValidityProblem(CertificateDocument certificate, DateTimeOffset now)
        => now > certificate.NotAfter ? $"expired on {Time(certificate.NotAfter)}"
            : now < certificate.NotBefore ? $"not valid before {Time(certificate.NotBefore)}"
            : null;

    private static string? WrongKey(CertificateDocument certificate, CertificateKey? key)
        => key is null ? "the key is missing"
            : key.Problem ?? (key == CertificateKey.NotInspected || certificate.BelongsTo(key.PublicKeyInfo) ? null
                : "the private key does not match the certificate");

    private static string? WrongAlgorithm(CertificateDocument certificate, EtcdKeyAlgorithm? expected)
        => expected is { } desired
            ? certificate.KeyAlgorithm == desired ? null
                : $"key algorithm is {certificate.KeyAlgorithmName}, but the topology specifies {desired.KubeadmName()}"
            : certificate.HasUnsupportedKey || certificate.IsWeak
                ? $"key algorithm is {certificate.KeyAlgorithmName}, which is not supported"
            : null;
}
