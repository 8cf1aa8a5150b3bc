using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>The parsed X.509 extensions of a certificate or a certificate request.</summary>
internal sealed record ExtensionValues
{
    public bool IsCa { get; private init; }

    /// <summary>How many intermediate CAs may follow this CA in a chain; null if there is no limit.</summary>
    public int? MaxPathLength { get; private init; }

    /// <summary>The key usages. Null if the extension is absent, which allows every usage.</summary>
    public X509KeyUsageFlags? KeyUsages { get; private init; }

    public IReadOnlyList<string> ExtendedKeyUsages { get; private init; } = [];

    /// <summary>
    /// The extended key usages, with <c>serverAuth</c> and <c>clientAuth</c> as names and any others as object identifiers.
    /// </summary>
    public IReadOnlyList<string> ExtendedKeyUsageNames => [.. ExtendedKeyUsages.Select(
        oid => oid switch { Oids.ServerAuth => "serverAuth", Oids.ClientAuth => "clientAuth", _ => oid })];

    /// <summary>The names that a CA may sign for, or null if there is no restriction.</summary>
    public NameConstraints? NameConstraints { get; private init; }

    /// <summary>The critical extensions that Go does not support. etcd rejects a certificate that has one.</summary>
    public IReadOnlyList<string> UnknownCritical { get; private init; } = [];

    /// <summary>The extensions that occur more than once.</summary>
    public IReadOnlyList<string> Repeated { get; private init; } = [];

    public byte[]? SubjectKeyIdentifier { get; private init; }

    public IReadOnlyList<AlternativeName> AlternativeNames { get; private init; } = [];

    /// <exception cref="CryptographicException">An extension is malformed.</exception>
    /// <exception cref="AsnContentException">An extension contains invalid ASN.1 data.</exception>
    public static ExtensionValues Of(IEnumerable<X509Extension> extensions)
    {
        ExtensionValues values = new();
        HashSet<string?> seen = [];
        foreach (X509Extension extension in extensions)
        {
            if (!seen.Add(extension.Oid?.Value))
            {
                values = values with { Repeated = [.. values.Repeated, extension.Oid?.Value ?? ""] };
            }

            values = extension.Oid?.Value switch
            {
                Oids.BasicConstraints
                    => values.With(new X509BasicConstraintsExtension(extension, extension.Critical)),
                Oids.KeyUsage => values with { KeyUsages = new X509KeyUsageExtension(extension, extension.Critical).KeyUsages },
                Oids.ExtendedKeyUsage => values with { ExtendedKeyUsages = ExtendedKeyUsagesOf(extension) },
                Oids.SubjectKeyIdentifier when !extension.Critical
                    => values with { SubjectKeyIdentifier = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadOctetString() },
                Oids.NameConstraints when new NameConstraints(extension.RawData) is var constraints => values with
                {
                    NameConstraints = constraints,
                    UnknownCritical = extension.Critical && constraints.HasOtherKinds
                        ? [.. values.UnknownCritical, Oids.NameConstraints] : values.UnknownCritical,
                },
                Oids.SubjectAlternativeName => values with { AlternativeNames = AlternativeNamesOf(extension.RawData) },
                { } other when extension.Critical && !Oids.KnownToGo.Contains(other)
                    => values with { UnknownCritical = [.. values.UnknownCritical, other] },
                _ => values,
            };
        }

        return values;
    }

    private static string[] ExtendedKeyUsagesOf(X509Extension extension)
        => [.. new X509EnhancedKeyUsageExtension(extension, extension.Critical).EnhancedKeyUsages.Cast<Oid>().Select(o => o.Value!)];

    /// <exception cref="AsnContentException">The extension contains invalid ASN.1 data.</exception>
    public static List<AlternativeName> AlternativeNamesOf(byte[] extension)
    {
        List<AlternativeName> names = [];
        AsnReader reader = new AsnReader(extension, AsnEncodingRules.DER).ReadSequence();
        while (reader.HasData)
        {
            Asn1Tag tag = reader.PeekTag();
            Asn1Tag contextTag = new(TagClass.ContextSpecific, tag.TagValue);
            names.Add(tag.TagValue switch
            {
                1 => new AlternativeName("e-mail", Text()),
                2 => new AlternativeName(AlternativeName.Dns, Text()),
                6 => new AlternativeName(AlternativeName.Uri, Text()),
                7 => new AlternativeName(AlternativeName.IP, new IPAddress(reader.ReadOctetString(contextTag)).ToString()),
                _ => new AlternativeName("other", Convert.ToHexString(reader.ReadEncodedValue().Span)),
            });

            string Text() => TerminalText.Line(reader.ReadCharacterString(UniversalTagNumber.IA5String, contextTag), TerminalText.MaxValue);
        }

        return names;
    }

    private ExtensionValues With(X509BasicConstraintsExtension constraints) => this with
    {
        IsCa = constraints.CertificateAuthority,
        MaxPathLength = constraints.HasPathLengthConstraint ? constraints.PathLengthConstraint : null,
    };
}
