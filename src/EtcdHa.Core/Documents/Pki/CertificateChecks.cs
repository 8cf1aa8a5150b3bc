using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>Judges certificates more strictly than kubeadm, which reuses a file without looking at its key and its SANs, and a CA without
/// looking whether it is one.</summary>
/// <remarks>Each row of a leaf's and a CA's findings names the function of Go's crypto/x509 (1.24) by which etcd refuses the same, or is
/// "ours". Path lengths have no row: the CA signs the leaves itself, and <c>isValid</c> counts only what stands between.</remarks>
internal static class CertificateChecks
{
    /// <summary>Everything that is wrong with a leaf certificate, in words; empty when it is right.</summary>
    /// <param name="key">Its private key's public half; null when the key is missing.</param>
    /// <param name="authorityPem">The CA's file. Any of its certificates may have signed: a bundle of an old and a new CA is how a CA is
    /// rotated.</param>
    /// <param name="expected">The key algorithm wanted; null: any RSA or ECDSA key.</param>
    public static IReadOnlyList<string> CheckLeaf(
        string certificatePem,
        CertificateKey? key,
        string authorityPem,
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
            WrongTime(certificate, now), // isValid: Expired
            certificate.Extensions.IsCa ? "it is a certificate authority, not a leaf" : null, // ours
            WhyNotSignedBy(certificate, authorityPem), // CheckSignatureFrom, checkSignature; checkNameConstraints
            WrongKey(certificate, key), // X509KeyPair, of crypto/tls
            WrongAlgorithm(certificate, expected), // parsePublicKey for curves; the rest is ours
            UnknownToEtcd(certificate.Extensions), // processExtensions; isValid: UnhandledCriticalExtension
            // ours
            certificate.CommonName == profile.CommonName ? null : $"common name is '{certificate.CommonName}', not '{profile.CommonName}'",
            .. ProfileComparison.Differences(certificate.Extensions, profile, isStrict: false), // VerifyHostname; checkChainForKeyUsage
        ];
        return [.. findings.OfType<string>()];
    }

    /// <summary>What a right leaf has more than it must, in words: signers add names and usages of their own, and etcd does not
    /// mind.</summary>
    public static IEnumerable<string> Surplus(string certificatePem, CertificateProfile profile)
        => CertificateDocument.TryRead(certificatePem, out _) is { } certificate
            ? ProfileComparison.Differences(certificate.Extensions, profile, isStrict: true) : [];

    /// <summary>Everything that is wrong with a certificate request, in words; empty when it is right. Stricter than with a certificate: a
    /// request for another version's organization would still be signed.</summary>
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
            request.BelongsTo(key.PublicKeyInfo) ? null : "the request was made with another key",
            request.SubjectName.AsSpan().SequenceEqual(subject) ? null
                : $"subject is '{request.Subject}', not '{new X500DistinguishedName(subject).Name}'",
            .. ProfileComparison.Differences(request.Extensions, profile, isStrict: true),
            request.Extensions.KeyUsages == KeyUsage ? null
                : $"key usage is {request.Extensions.KeyUsages?.ToString() ?? "absent"}, not DigitalSignature, KeyEncipherment",
        ];
        return [.. findings.OfType<string>()];
    }

    /// <summary>Everything that is wrong with a CA; empty when it is right.</summary>
    /// <param name="key">Its private key's public half; null for a CA whose key is kept elsewhere.</param>
    public static IReadOnlyList<CertificateFinding> CheckCa(string certificatePem, CertificateKey? key, DateTimeOffset now)
    {
        if (CertificateDocument.TryRead(certificatePem, out string? problem) is not { } certificate)
        {
            return [new CertificateFinding(EtcdError.CertificateUnreadable, problem!)];
        }

        // Go asks each certificate of a chain whether it allows the use, also the last one.
        ExtensionValues extensions = certificate.Extensions;
        IReadOnlyList<string> uses = extensions.ExtendedKeyUsages;
        bool allowsUse = uses.Count == 0 || uses.Contains(Oids.AnyExtendedKeyUsage)
            || (uses.Contains(Oids.ServerAuth) && uses.Contains(Oids.ClientAuth));
        CertificateFinding?[] findings =
        [
            // CheckSignatureFrom: ConstraintViolationError
            !extensions.IsCa ? new(EtcdError.CertificateNotCA, "it is not a certificate authority")
                : extensions.KeyUsages?.HasFlag(X509KeyUsageFlags.KeyCertSign) == false
                    ? new(EtcdError.CertificateNotCA, "its key usage does not allow it to sign certificates")
                : null,
            // checkChainForKeyUsage
            allowsUse ? null : new(EtcdError.CertificateNotCA, "its extended key usage does not allow serverAuth and clientAuth"),
            // processExtensions; isValid: UnhandledCriticalExtension
            UnknownToEtcd(extensions) is { } unknown ? new(EtcdError.CertificateNotCA, unknown) : null,
            // ParseCertificate, as etcd's tlsutil.NewCertPool calls it
            .. CertificateDocument.ReadAll(certificatePem).Select(UnreadableBeside),
            // parsePublicKey for curves; the rest is ours
            certificate.IsForeign || certificate.IsWeak
                ? new(EtcdError.KeyAlgorithmUnsupported, $"key algorithm {certificate.KeyAlgorithmName} is not supported")
                : null,
            // ours: etcd never reads a CA's key
            key is null ? null
                : key.Problem is { } unreadable ? new(EtcdError.CertificateKeyUnreadable, unreadable)
                : certificate.IsForeign || certificate.BelongsTo(key.PublicKeyInfo) ? null
                : new(EtcdError.CertificateKeyMismatch, "the key belongs to another certificate"),
            // isValid: Expired
            WrongTime(certificate, now) is { } time
                ? new(now > certificate.NotAfter ? EtcdError.CertificateExpired : EtcdError.CertificateNotYetValid, time)
                : null,
        ];
        return [.. findings.OfType<CertificateFinding>()];
    }

    /// <summary>What to know before leaves are made with a CA that is right as such, in words. kubeadm makes leaves that outlive their CA
    /// (with a warning at most); they stop working when the CA ends.</summary>
    public static IReadOnlyList<string> CaWarnings(EtcdCertificate ca, TimeSpan leafValidity, DateTimeOffset now)
        => now + leafValidity > ca.NotAfter
            ? [$"The certificate authority {ca.Path} ends {Time(ca.NotAfter)}, before the certificates it signs now "
                + $"({Time(now + leafValidity)}); they stop working with it."]
            : [];

    public static bool IsKeyOf(string certificatePem, CertificateKey key)
        => key.PublicKeyInfo is { } info && CertificateDocument.TryRead(certificatePem, out _)?.BelongsTo(info) == true;

    /// <summary>End of validity of a file's first certificate; null when it is none.</summary>
    public static DateTimeOffset? NotAfterOf(string certificatePem) => CertificateDocument.TryRead(certificatePem, out _)?.NotAfter;

    internal static string Time(DateTimeOffset time)
        => time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Why leaves of these profiles would be refused although the CA signed them, in words; null when they would not.</summary>
    public static string? WhyNotToSign(string authorityPem, IEnumerable<CertificateProfile> profiles)
        => CertificateDocument.TryRead(authorityPem, out _) is { } ca
            ? Forbidden(ca, profiles.SelectMany(p => p.AlternativeNames)) : null;

    private static string? Forbidden(CertificateDocument ca, IEnumerable<AlternativeName> names)
    {
        AlternativeName[] forbidden =
            [.. names.Distinct().Where(name => ca.Extensions.NameConstraints?.Forbids(name) == true)];
        return forbidden.Length == 0 ? null
            : $"the CA's name constraints do not allow it to sign for {string.Join<AlternativeName>(", ", forbidden)}";
    }

    private static string? UnknownToEtcd(ExtensionValues extensions) => extensions.UnknownCritical.Count == 0 ? null
        : $"etcd does not take its critical extension {string.Join(", ", extensions.UnknownCritical)}";

    // etcd gives up a whole file for one certificate that it cannot read.
    private static CertificateFinding? UnreadableBeside(CertificateDocument? certificate, int index)
        => index == 0 || certificate is { UnknownCurve: null } ? null
            : new(EtcdError.CertificateUnreadable, $"etcd cannot read the file's certificate {index + 1}, which "
                + (certificate is null ? "is damaged" : $"has a key on {certificate.UnknownCurve}"));

    // Both bounds are inclusive, as in Go.
    private static string? WrongTime(CertificateDocument certificate, DateTimeOffset now)
        => now > certificate.NotAfter ? $"expired since {Time(certificate.NotAfter)}"
            : now < certificate.NotBefore ? $"not valid before {Time(certificate.NotBefore)}"
            : null;

    /// <summary>Why none of the certificates of a CA's file signed one, in words; null when one did.</summary>
    internal static string? WhyNotSignedBy(CertificateDocument certificate, string authorityPem)
    {
        string? first = null;
        foreach (CertificateDocument? ca in CertificateDocument.ReadAll(authorityPem))
        {
            string? reason = ca is null ? "the CA's certificate is damaged"
                : certificate.WhyNotSignedBy(ca) ?? Forbidden(ca, certificate.Extensions.AlternativeNames);
            if (reason is null)
            {
                return null;
            }

            first ??= reason;
        }

        return first ?? "the CA's file has no certificate in PEM form";
    }

    private static string? WrongKey(CertificateDocument certificate, CertificateKey? key)
        => key is null ? "the key is missing"
            : key.Problem ?? (key == CertificateKey.NotInspected || certificate.BelongsTo(key.PublicKeyInfo) ? null
                : "the key belongs to another certificate");

    private static string? WrongAlgorithm(CertificateDocument certificate, EtcdKeyAlgorithm? expected)
        => expected is { } desired
            ? certificate.KeyAlgorithm == desired ? null
                : $"key algorithm is {certificate.KeyAlgorithmName}, the topology asks for {desired.KubeadmName()}"
            : certificate.IsForeign || certificate.IsWeak ? $"key algorithm is {certificate.KeyAlgorithmName}, which is not supported"
            : null;
}
