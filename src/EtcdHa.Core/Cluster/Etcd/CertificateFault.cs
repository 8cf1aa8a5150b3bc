using System.Formats.Asn1;
using System.Globalization;
using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.EdEC;
using Org.BouncyCastle.Asn1.Pkcs;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Pkix;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;
using DotNet = System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Verifies a certificate in a TLS handshake. BouncyCastle validates the path (RFC 5280). This class adds the checks that Go's crypto/x509
/// makes beyond that: the extended key usage, the host name, and the limits of the trusted CA itself.
/// </summary>
/// <remarks>
/// Unlike current Go, it accepts SHA-1 signatures and negative serial numbers, so that an old cluster with such certificates can be backed
/// up and given new ones. Revocation is not checked, because kubeadm's CAs publish no revocation list.
/// </remarks>
internal static class CertificateFault
{
    // With RSA (two identifiers) and with ECDSA.
    private static readonly string[] Sha1Signatures = ["1.2.840.113549.1.1.5", "1.3.14.3.2.29", "1.2.840.10045.4.1"];

    /// <summary>Returns the first problem of a server certificate, or null if the certificate is valid.</summary>
    /// <param name="chain">The certificate, followed by intermediate CAs in any order.</param>
    public static string? FindInServer(
        IReadOnlyList<X509Certificate> chain, IReadOnlyList<X509Certificate> trust, string host, DateTimeOffset now)
    {
        if (chain.Count == 0)
        {
            return "server sent no certificate";
        }

        string? fault = InChain(chain, trust, KeyPurposeID.id_kp_serverAuth, now, host);
        return FindInServerKey(chain[0]) ?? (fault is null ? null : "server certificate " + TerminalText.Line(fault));
    }

    /// <summary>Returns the problem of the server's key, or null. The handshake uses the key even if it verifies nothing else.</summary>
    public static string? FindInServerKey(X509Certificate certificate)
        => HasSupportedKey(certificate) ? null : "server certificate has a key of an unsupported type or size";

    /// <summary>
    /// Returns the first problem of the client certificate, or null. It only explains why a server refused the certificate.
    /// </summary>
    public static string? FindInClient(EtcdClientCredentials credentials, DateTimeOffset now)
        => InChain(credentials.Chain, credentials.Trust, KeyPurposeID.id_kp_clientAuth, now, host: null);

    // Go accepts a version 1 certificate as a trusted CA, although it cannot have the extension that says so.
    public static bool IsCa(X509Certificate certificate) => certificate.Version == 1 || certificate.GetBasicConstraints() >= 0;

    /// <summary>The exceptions that BouncyCastle and .NET throw for a malformed certificate or key.</summary>
    public static bool IsMalformedInput(Exception error) => error is ArgumentException or InvalidOperationException or InvalidCastException
        or FormatException or IOException or GeneralSecurityException or SecurityUtilityException or CryptoException
        or CryptographicException or AsnContentException;

    private static string? InChain(
        IReadOnlyList<X509Certificate> chain, IReadOnlyList<X509Certificate> trust, KeyPurposeID usage, DateTimeOffset now, string? host)
    {
        try
        {
            // There can be several paths, for example through an expired CA and through its renewal.
            string?[] problems = [.. Paths(chain, trust).Select(path => InPath(path, usage, now.UtcDateTime))];
            if (problems.Length == 0)
            {
                return $"is not signed by the etcd CA (its issuer is {chain[0].IssuerDN})";
            }

            if (!problems.Contains(null))
            {
                return problems[0];
            }

            return host is null ? null : HostProblem(chain[0], host);
        }
        catch (Exception error) when (IsMalformedInput(error))
        {
            return $"is not accepted ({error.Message.TrimEnd('.')})";
        }
    }

    // Each path starts with the leaf, and ends with the first trusted certificate, which need not be self-signed.
    private static List<X509Certificate[]> Paths(IReadOnlyList<X509Certificate> chain, IReadOnlyList<X509Certificate> trust)
    {
        List<X509Certificate[]> paths = [];
        X509Certificate[] intermediates = [.. chain.Except(trust).Where(HasSupportedKey)];
        int checks = 0;
        Extend([chain[0]]);
        return paths;

        void Extend(X509Certificate[] path)
        {
            paths.AddRange(trust.Where(ca => HasSigned(ca, path[^1])).Select(ca => (X509Certificate[])[.. path, ca]));
            foreach (X509Certificate issuer in intermediates.Except(path).Where(ca => HasSigned(ca, path[^1])))
            {
                Extend([.. path, issuer]);
            }
        }

        // Go compares the encoded names. RFC 5280 would ignore the case and the string type.
        bool HasSigned(X509Certificate ca, X509Certificate certificate)
            => certificate.IssuerDN.ToAsn1Object().Equals(ca.SubjectDN.ToAsn1Object())
                && ++checks <= GoCertificateRules.MaxSignatureChecks && IsSignatureValid(certificate, ca);
    }

    // These are Go's limits. A server could otherwise choose a key that makes a signature check take minutes, which no timeout can end.
    private static bool HasSupportedKey(X509Certificate certificate)
    {
        SubjectPublicKeyInfo key = certificate.SubjectPublicKeyInfo;
        DerObjectIdentifier type = key.Algorithm.Algorithm;
        if (!type.Equals(PkcsObjectIdentifiers.RsaEncryption))
        {
            bool hasKnownCurve = key.Algorithm.Parameters is DerObjectIdentifier curve && GoCertificateRules.Curves.Contains(curve.Id);
            return type.Equals(EdECObjectIdentifiers.id_Ed25519) || (type.Equals(X9ObjectIdentifiers.IdECPublicKey) && hasKnownCurve);
        }

        try
        {
            return RsaPublicKeyStructure.GetInstance(key.ParsePublicKey()) is
            {
                Modulus.BitLength: >= GoCertificateRules.MinRsaBits and <= GoCertificateRules.MaxPresentedRsaBits,
                PublicExponent.BitLength: < 32,
            };
        }
        catch (Exception error) when (IsMalformedInput(error))
        {
            return false;
        }
    }

    private static bool IsSignatureValid(X509Certificate certificate, X509Certificate ca)
    {
        try
        {
            return certificate.IsSignatureValid(ca.GetPublicKey());
        }
        catch (Exception error) when (IsMalformedInput(error))
        {
            // A CA of the same name can have another type of key.
            return false;
        }
    }

    private static string? InPath(X509Certificate[] path, KeyPurposeID usage, DateTime now)
    {
        string side = usage.Equals(KeyPurposeID.id_kp_serverAuth) ? "server" : "client";
        for (int i = 0; i < path.Length; i++)
        {
            X509Certificate certificate = path[i];
            string of = i == 0 ? "" : "is signed by a CA that ";
            if (certificate.NotAfter < now)
            {
                return $"{of}expired on {Utc(certificate.NotAfter)}";
            }

            if (certificate.NotBefore > now)
            {
                return $"{of}is not valid before {Utc(certificate.NotBefore)}";
            }

            if (!Allows(certificate, usage))
            {
                return $"{of}is not valid for {side} authentication (it lacks the extended key usage {side}Auth)";
            }
        }

        if (path[..^1].FirstOrDefault(certificate => !HasListedSignature(certificate)) is { } forgeable)
        {
            return $"relies on a signature with {forgeable.SigAlgName}, which is not accepted";
        }

        return AnchorProblem(path) ?? PathProblem(path, now);
    }

    private static bool Allows(X509Certificate certificate, KeyPurposeID usage)
        => certificate.GetExtendedKeyUsage() is not { Count: > 0 } usages
            || usages.Contains(usage) || usages.Contains(KeyPurposeID.AnyExtendedKeyUsage);

    private static bool HasListedSignature(X509Certificate certificate)
    {
        string algorithm = SignatureAlgorithms.Read(
            new AsnReader(certificate.SignatureAlgorithm.GetEncoded(), AsnEncodingRules.BER).ReadSequence());
        return SignatureAlgorithms.IsAccepted(algorithm) || Sha1Signatures.Contains(algorithm);
    }

    // RFC 5280 takes only the name and the key from the trusted certificate.
    private static string? AnchorProblem(X509Certificate[] path)
    {
        const int KeyCertSign = 5;
        X509Certificate anchor = path[^1];
        if (!IsCa(anchor) || anchor.GetKeyUsage()?[KeyCertSign] == false)
        {
            return $"is signed by {anchor.SubjectDN}, which may not sign certificates";
        }

        if (anchor.Version > 1 && path.Length - 2 > anchor.GetBasicConstraints())
        {
            return $"has more intermediate CAs than {anchor.SubjectDN} allows";
        }

        ExtensionValues extensions = ExtensionValues.Of(ExtensionsOf(anchor));
        if (extensions.UnknownCritical is [var unknown, ..])
        {
            return $"is signed by a CA that has the unsupported critical extension {unknown}";
        }

        return extensions.NameConstraints is { } constraints && NamesOf(path[0]).FirstOrDefault(constraints.Forbids) is { } name
            ? $"has the name {name.Value}, which {anchor.SubjectDN} may not sign"
            : null;
    }

    private static DotNet.X509Extension[] ExtensionsOf(X509Certificate certificate)
    {
        X509Extensions? all = certificate.CertificateStructure.Extensions;
        return
        [
            .. from oid in all?.ExtensionOids ?? []
               let extension = all!.GetExtension(oid)
               select new DotNet.X509Extension(oid.Id, extension.Value.GetOctets(), extension.IsCritical),
        ];
    }

    private static string? PathProblem(X509Certificate[] path, DateTime now)
    {
        var parameters = new PkixParameters(new HashSet<TrustAnchor> { new(path[^1], null) }) { IsRevocationEnabled = false, Date = now };
        parameters.AddCertPathChecker(new ExtendedKeyUsageIsChecked());
        try
        {
            new PkixCertPathValidator().Validate(new PkixCertPath(path[..^1]), parameters);
            return null;
        }
        catch (PkixCertPathValidatorException error)
        {
            return $"is not accepted ({error.Message.TrimEnd('.')})";
        }
    }

    private static string? HostProblem(X509Certificate certificate, string host)
    {
        // Go, and therefore etcdctl, does not match the host name against the common name.
        using DotNet.X509Certificate2 leaf = DotNet.X509CertificateLoader.LoadCertificate(certificate.GetEncoded());
        if (leaf.MatchesHostname(host, allowWildcards: true, allowCommonName: false))
        {
            return null;
        }

        string[] names = [.. NamesOf(certificate).Where(n => n.Kind is AlternativeName.Dns or AlternativeName.IP)
            .OrderBy(n => n.Kind == AlternativeName.IP).Select(n => n.Value)];
        return $"is not valid for {host} ({(names.Length == 0 ? "it has no SANs" : "valid for " + string.Join(", ", names))})";
    }

    private static List<AlternativeName> NamesOf(X509Certificate certificate)
        => certificate.GetExtensionValue(X509Extensions.SubjectAlternativeName) is { } extension
            ? ExtensionValues.AlternativeNamesOf(extension.GetOctets())
            : [];

    private static string Utc(DateTime time) => time.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Without this, the validator refuses an intermediate CA whose extended key usage is marked as critical.</summary>
    private sealed class ExtendedKeyUsageIsChecked : PkixCertPathChecker
    {
        public override void Init(bool forward)
        {
        }

        public override bool IsForwardCheckingSupported() => true;

        public override ISet<string> GetSupportedExtensions() => new HashSet<string> { Oids.ExtendedKeyUsage };

        public override void Check(X509Certificate cert, ISet<string> unresolvedCritExts)
            => unresolvedCritExts.Remove(Oids.ExtendedKeyUsage);
    }
}
