using System.Formats.Asn1;
using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>Edits a certificate in ways that .NET would refuse, and signs it again with the CA's P-256 key.</summary>
internal static class OddCertificate
{
    // The positions in a TBSCertificate.
    private const int Serial = 1;
    private const int Algorithm = 2;
    private const int Subject = 5;
    private const int PublicKey = 6;
    private const int Extensions = 7;

    private const string Sha1Ecdsa = "300906072A8648CE3D0401";

    private static readonly Dictionary<string, Action<byte[][]>> Edits = new()
    {
        ["negative serial"] = fields => fields[Serial] = Convert.FromHexString("0201FB"),
        ["serial 0"] = fields => fields[Serial] = Convert.FromHexString("020100"),
        ["serial with a high bit"] = fields => fields[Serial] = Convert.FromHexString("020200FB"),
        ["SHA-1"] = fields => fields[Algorithm] = Convert.FromHexString(Sha1Ecdsa),
        ["underscore in a PrintableString"] = fields => fields[Subject] = Convert.FromHexString("300E310C300A060355040A1303615F62"),
        ["asterisk in a PrintableString"] = fields => fields[Subject] = Convert.FromHexString("300E310C300A060355040A1303612A62"),
        ["RSA-512"] = fields => fields[PublicKey] = RsaKey(512),
        ["RSA-8192"] = fields => fields[PublicKey] = RsaKey(8192),
        ["RSA-16384"] = fields => fields[PublicKey] = RsaKey(16384),
        ["RSA without NULL"] = fields => fields[PublicKey] = RsaKey(2048, hasNull: false),
        ["ECDSA without a curve"] = fields => fields[PublicKey] = Convert.FromHexString("300F300906072A8648CE3D020103020004"),
        ["repeated extension"] = fields => Extend(fields, ("1.2.3.4", false, "0500"), ("1.2.3.4", false, "0500")),
        ["unknown extension"] = fields => Extend(fields, ("1.2.3.4", false, "0500")),
        ["unknown critical extension"] = fields => Extend(fields, ("1.2.3.4", true, "0500")),
        ["critical AIA"] = fields => Extend(fields, ("1.3.6.1.5.5.7.1.1", true, "300F300D06082B06010505073002860161")),
        ["URI"] = fields => Extend(fields, UriSan("ldap:///CN=My CA,DC=a..b/%20")),
        ["URI with an empty label"] = fields => Extend(fields, UriSan("spiffe://a..b/c")),
        ["URI with a space"] = fields => Extend(fields, UriSan("https://a b/")),
        ["IP address of 3 bytes"] = fields => Extend(fields, (Oids.SubjectAlternativeName, false, "30058703010203")),
    };

    public static string Of(string pem, string caKeyPem, string edit = "negative serial")
    {
        byte[][] fields = Items(new AsnReader(Pem.Certificates(pem)[0], AsnEncodingRules.DER).ReadSequence().ReadSequence());
        Edits[edit](fields);
        byte[] signed = Sequence(fields);
        using var key = ECDsa.Create();
        key.ImportFromPem(caKeyPem);
        HashAlgorithmName hash = Convert.ToHexString(fields[Algorithm]) == Sha1Ecdsa ? HashAlgorithmName.SHA1 : HashAlgorithmName.SHA256;
        AsnWriter signature = new(AsnEncodingRules.DER);
        signature.WriteBitString(key.SignData(signed, hash, DSASignatureFormat.Rfc3279DerSequence));
        return Pem.Write(Pem.Certificate, Sequence([signed, fields[Algorithm], signature.Encode()]));
    }

    private static (string, bool, string) UriSan(string uri) => (
        Oids.SubjectAlternativeName, false,
        $"30{uri.Length + 2:X2}86{uri.Length:X2}{Convert.ToHexString([.. uri.Select(c => (byte)c)])}");

    private static void Extend(byte[][] fields, params (string Oid, bool IsCritical, string Hex)[] added)
    {
        Asn1Tag tag = new(TagClass.ContextSpecific, 3);
        List<byte[]> all = [.. Items(new AsnReader(fields[Extensions], AsnEncodingRules.DER).ReadSequence(tag).ReadSequence())];
        foreach ((string oid, bool isCritical, string hex) in added)
        {
            AsnWriter writer = new(AsnEncodingRules.DER);
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(oid);
                if (isCritical)
                {
                    writer.WriteBoolean(true);
                }

                writer.WriteOctetString(Convert.FromHexString(hex));
            }

            all.Add(writer.Encode());
        }

        fields[Extensions] = Sequence([Sequence(all)], tag);
    }

    // Nothing is verified with the key, so the modulus needs no primes.
    private static byte[] RsaKey(int bits, bool hasNull = true)
    {
        AsnWriter modulus = new(AsnEncodingRules.DER);
        modulus.WriteIntegerUnsigned([.. Enumerable.Repeat((byte)0xC5, bits / 8)]);
        AsnWriter key = new(AsnEncodingRules.DER);
        key.WriteBitString(Sequence([modulus.Encode(), Convert.FromHexString("0203010001")]));
        return Sequence([Convert.FromHexString(hasNull ? "300D06092A864886F70D0101010500" : "300B06092A864886F70D010101"), key.Encode()]);
    }

    private static byte[][] Items(AsnReader reader)
    {
        List<byte[]> items = [];
        while (reader.HasData)
        {
            items.Add(reader.ReadEncodedValue().ToArray());
        }

        return [.. items];
    }

    private static byte[] Sequence(IEnumerable<byte[]> items, Asn1Tag? tag = null)
    {
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence(tag))
        {
            foreach (byte[] item in items)
            {
                writer.WriteEncodedValue(item);
            }
        }

        return writer.Encode();
    }
}
