namespace EtcdHa.Core.Documents.Pki;

/// <summary>The X.509 object identifiers (OIDs) from RFC 5280 that appear in kubeadm's certificates.</summary>
internal static class Oids
{
    public const string CommonName = "2.5.4.3";
    public const string Organization = "2.5.4.10";
    public const string SubjectKeyIdentifier = "2.5.29.14";
    public const string KeyUsage = "2.5.29.15";
    public const string SubjectAlternativeName = "2.5.29.17";
    public const string BasicConstraints = "2.5.29.19";
    public const string AuthorityKeyIdentifier = "2.5.29.35";
    public const string NameConstraints = "2.5.29.30";
    public const string ExtendedKeyUsage = "2.5.29.37";
    public const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuth = "1.3.6.1.5.5.7.3.2";
    public const string AnyExtendedKeyUsage = "2.5.29.37.0";

    /// <summary>
    /// The extensions that EtcdHa does not read, but that Go accepts as critical: CRL distribution points and the four policy extensions.
    /// The key identifiers are not listed, because they must not be critical.
    /// </summary>
    public static readonly IReadOnlySet<string> KnownToGo = new HashSet<string>(StringComparer.Ordinal)
    {
        "2.5.29.31", "2.5.29.32", "2.5.29.33", "2.5.29.36", "2.5.29.54",
    };

    /// <summary>The PKCS#9 attribute that lists the extensions of a certificate request.</summary>
    public const string ExtensionRequest = "1.2.840.113549.1.9.14";
}
