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
    /// The OIDs of X.509 extensions that EtcdHa does not read, but that Go (and therefore etcd) accepts when they are marked critical.
    /// These are the CRL distribution points extension and the four certificate policy extensions. The key identifier extensions are not
    /// listed, because they must not be marked critical.
    /// </summary>
    public static readonly IReadOnlySet<string> KnownToGo = new HashSet<string>(StringComparer.Ordinal)
    {
        "2.5.29.31", "2.5.29.32", "2.5.29.33", "2.5.29.36", "2.5.29.54",
    };

    /// <summary>
    /// The OID of the PKCS#9 attribute extensionRequest. In a certificate signing request, this attribute lists the X.509 extensions that
    /// the certificate should have.
    /// </summary>
    public const string ExtensionRequest = "1.2.840.113549.1.9.14";
}
