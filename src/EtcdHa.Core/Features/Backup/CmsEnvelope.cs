using System.Security.Cryptography;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.Cms;
using Org.BouncyCastle.Asn1.Nist;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Cms;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Streams CMS EnvelopedData (RFC 5652) with AES-CBC. BouncyCastle writes and parses the structure, and the platform encrypts.
/// BouncyCastle's own CMS streams move a few bytes at a time, and are several times slower.
/// </summary>
internal static class CmsEnvelope
{
    private const string KeyWrapping = "RSA/NONE/OAEPWithSHA256AndMGF1Padding";
    private const int ChunkBytes = 1 << 20;
    private const int BlockBytes = 16;

    private static readonly Dictionary<DerObjectIdentifier, int> KeyBytes = new()
    {
        [NistObjectIdentifiers.IdAes128Cbc] = 16,
        [NistObjectIdentifiers.IdAes192Cbc] = 24,
        [NistObjectIdentifiers.IdAes256Cbc] = 32,
    };

    /// <param name="recipients">Certificates with RSA keys.</param>
    /// <param name="write">Writes the plain content to the stream that it receives.</param>
    public static async Task WriteAsync(Stream file, IEnumerable<X509Certificate> recipients, Func<Stream, Task> write)
    {
        using var aes = Aes.Create();
        aes.KeySize = 256;
        RecipientInfo[] wrappedKeys =
        [
            .. recipients.Select(recipient => new KeyTransRecipientInfoGenerator(recipient, new Asn1KeyWrapper(KeyWrapping, recipient))
                .Generate(new KeyParameter(aes.Key), new SecureRandom())),
        ];

        using BerSequenceGenerator contentInfo = new(file);
        contentInfo.AddObject(CmsObjectIdentifiers.EnvelopedData);
        using BerSequenceGenerator envelope = new(contentInfo.GetRawOutputStream(), tagNo: 0, isExplicit: true);
        envelope.AddObject(DerInteger.Zero);
        envelope.AddObject(new DerSet(wrappedKeys));
        using BerSequenceGenerator content = new(envelope.GetRawOutputStream());
        content.AddObject(CmsObjectIdentifiers.Data);
        content.AddObject(new AlgorithmIdentifier(NistObjectIdentifiers.IdAes256Cbc, new DerOctetString(aes.IV)));
        using BerOctetStringGenerator octets = new(content.GetRawOutputStream(), tagNo: 0, isExplicit: false);
        await using Stream chunks = octets.GetOctetOutputStream(ChunkBytes);
        using ICryptoTransform encryptor = aes.CreateEncryptor();
        await using CryptoStream plain = new(chunks, encryptor, CryptoStreamMode.Write, leaveOpen: true);
        await write(plain);
    }

    /// <summary>Returns the plain content. Reading it throws if the file is truncated, but most other damage goes unnoticed.</summary>
    /// <exception cref="CmsException">The file is for another key, or has another cipher.</exception>
    public static Stream Open(Stream file, AsymmetricKeyParameter key)
    {
        ContentInfoParser contentInfo = new(AsSequence(new Asn1StreamParser(file).ReadObject()));
        EnvelopedDataParser envelope = new(AsSequence(contentInfo.GetContent(Asn1Tags.Sequence)));
        Asn1Set recipients = Asn1Set.GetInstance(envelope.GetRecipientInfos().ToAsn1Object());
        EncryptedContentInfoParser content = envelope.GetEncryptedContentInfo();
        AlgorithmIdentifier cipher = content.ContentEncryptionAlgorithm;
        if (!KeyBytes.TryGetValue(cipher.Algorithm, out int keyBytes) || cipher.Parameters is not Asn1OctetString iv
            || iv.GetOctetsLength() != BlockBytes)
        {
            throw new CmsException("its cipher is not AES-CBC. Decrypt it with openssl cms");
        }

        using var aes = Aes.Create();
        aes.IV = iv.GetOctets();
        aes.Key = recipients.Select(recipient => Unwrap(RecipientInfo.GetInstance(recipient), key))
            .FirstOrDefault(secret => secret?.Length == keyBytes) ?? throw new CmsException("the file was encrypted for a different key");
        Asn1OctetStringParser octets = content.GetEncryptedContent(Asn1Tags.OctetString) as Asn1OctetStringParser
            ?? throw new CmsException("the file has no content");
        return new CryptoStream(octets.GetOctetStream(), aes.CreateDecryptor(), CryptoStreamMode.Read);
    }

    private static Asn1SequenceParser AsSequence(IAsn1Convertible? parsed)
        => parsed as Asn1SequenceParser ?? throw new IOException("an ASN.1 sequence is missing");

    // Returns null if the key was wrapped for another recipient.
    private static byte[]? Unwrap(RecipientInfo recipient, AsymmetricKeyParameter key)
    {
        if (recipient.Info is not KeyTransRecipientInfo wrapped || key is not RsaKeyParameters)
        {
            return null;
        }

        try
        {
            byte[] bytes = wrapped.EncryptedKey.GetOctets();
            AlgorithmIdentifier wrapping = wrapped.KeyEncryptionAlgorithm;
            return new Asn1KeyUnwrapper(wrapping.Algorithm, wrapping.Parameters, key).Unwrap(bytes, 0, bytes.Length).Collect();
        }
        catch (Exception e) when (e is CryptoException or ArgumentException)
        {
            return null;
        }
    }
}
