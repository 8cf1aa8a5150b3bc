using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.Pkcs;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Pkcs;
using Org.BouncyCastle.Security;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The certificates and private keys in an operator's file: PEM, DER, Base64, PKCS#7 (.p7b) or PKCS#12 (.pfx). The content decides the
/// format, because Windows uses one extension for several. .NET's readers are not used, because they put keys into the key stores of
/// Windows and macOS. Disposing the file zeroes its keys.
/// </summary>
internal sealed partial class PkiFile : IDisposable
{
    private readonly List<string> _certificates = [];
    private readonly List<byte[]> _keys = [];

    private PkiFile()
    {
    }

    /// <summary>One PEM block each, in the order of the file. A block may be damaged.</summary>
    public IReadOnlyList<string> Certificates => _certificates;

    /// <summary>One unencrypted PEM block each, in ASCII.</summary>
    public IReadOnlyList<byte[]> Keys => _keys;

    /// <summary>Whether the file has a part that the passphrase does not decrypt.</summary>
    public bool IsLocked { get; private set; }

    /// <summary>Whether the file has a part that is damaged, or in an unknown format.</summary>
    public bool IsDamaged { get; private set; }

    /// <param name="passphrase">Empty if there is none.</param>
    public static PkiFile Read(byte[] content, char[] passphrase)
    {
        var file = new PkiFile();
        char[] text = new char[content.Length];
        try
        {
            // The reader's own buffer cannot be zeroed, so it is as small as possible.
            using var reader = new StreamReader(new MemoryStream(content), Encoding.UTF8, true, bufferSize: 128);
            Span<char> decoded = text.AsSpan(0, reader.ReadBlock(text));

            // Each of several concatenated files may start with a byte order mark.
            decoded.Replace('\uFEFF', '\n');
            file.Add(content, decoded, passphrase);
        }
        catch (Exception e) when (IsMalformed(e))
        {
            // The parser's exception is dropped, because its message could quote a key.
            file.IsDamaged = true;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(text.AsSpan()));
        }

        return file;
    }

    /// <summary>Returns the certificates that have signed no other in the file. PKCS#7 and PKCS#12 have no order.</summary>
    public IEnumerable<string> Lowest()
    {
        CertificateDocument[] all = [.. CertificateDocument.ReadAll(string.Concat(_certificates.Distinct())).OfType<CertificateDocument>()];
        HashSet<string> issuers = [.. all.Except(TrustedCas.Candidates(all, key: null)).Select(certificate => certificate.Sha256)];
        return _certificates.Distinct().Where(pem => !issuers.Contains(CertificateDocument.TryRead(pem, out _)?.Sha256 ?? ""));
    }

    public void Dispose()
    {
        foreach (byte[] key in _keys)
        {
            CryptographicOperations.ZeroMemory(key);
        }
    }

    private static bool IsMalformed(Exception e) => e is IOException or ArgumentException or InvalidCastException
        or InvalidOperationException or IndexOutOfRangeException or ArithmeticException or CryptoException or GeneralSecurityException
        or SecurityUtilityException;

    private void Add(byte[] content, ReadOnlySpan<char> text, char[] passphrase)
    {
        IsDamaged = MisreadStart().IsMatch(text);
        if (text.Contains("-----BEGIN", StringComparison.Ordinal))
        {
            AddPem(text, passphrase);
            return;
        }

        // Vaults return a PKCS#12 file as Base64 without a PEM header.
        byte[] decoded = new byte[text.Length];
        byte[] der = Convert.TryFromBase64Chars(text, decoded, out int length) ? decoded : content;
        const byte SequenceTag = 0x30;
        if (der.Length > 0 && der[0] == SequenceTag)
        {
            using var stream = new Asn1InputStream(new MemoryStream(der, 0, der == decoded ? length : der.Length));
            while (stream.ReadObject() is { } item)
            {
                AddDer(Asn1Sequence.GetInstance(item), passphrase);
            }
        }

        CryptographicOperations.ZeroMemory(decoded);
    }

    private void AddPem(ReadOnlySpan<char> text, char[] passphrase)
    {
        AddKeyWithPemHeaders(text, passphrase);

        // TryFind skips a damaged block. If that was etcd's CA, its issuer would be the lowest certificate, and become trusted.
        int unread = CertificateStart().Count(text);
        while (PemEncoding.TryFind(text, out PemFields block))
        {
            string label = text[block.Label].ToString();
            if (label == Pem.Certificate)
            {
                unread--;
            }

            byte[] der = new byte[block.DecodedDataLength];
            Convert.TryFromBase64Chars(text[block.Base64Data], der, out _);
            if (label is Pem.RsaPrivateKey or Pem.EcPrivateKey or Pem.Pkcs8PrivateKey)
            {
                _keys.Add(Pem.WriteSecret(label, der));
            }
            else if (label == Pem.Certificate && !IsPkcs7(der))
            {
                _certificates.Add(Pem.Write(label, der));
            }
            else if (label is Pem.Certificate or "PKCS7" or "CMS" or "PKCS #7 SIGNED DATA" or "ENCRYPTED PRIVATE KEY")
            {
                AddDer(Asn1Sequence.GetInstance(der), passphrase);
            }

            CryptographicOperations.ZeroMemory(der);
            text = text[block.Location.End..];
        }

        IsDamaged |= unread > 0;
    }

    [GeneratedRegex("-----BEGIN [A-Z0-9 ]*CERTIFICATE-")]
    private static partial Regex CertificateStart();

    // The start of a PEM block in UTF-16 that was read as UTF-8, or the reverse. Such a block would be lost silently.
    [GeneratedRegex("-\0-\0B\0E\0G\0I\0N|\u2D2D\u2D2D[\u422D\u2D42\u4542\u4245]")]
    private static partial Regex MisreadStart();

    // Active Directory Certificate Services labels a PKCS#7 chain as a CERTIFICATE.
    private static bool IsPkcs7(byte[] der)
    {
        try
        {
            return Asn1Sequence.GetInstance(der)?.FirstOrDefault() is DerObjectIdentifier;
        }
        catch (Exception e) when (IsMalformed(e))
        {
            return false;
        }
    }

    // OpenSSL's traditional encryption, whose headers .NET does not accept in a PEM block.
    private void AddKeyWithPemHeaders(ReadOnlySpan<char> text, char[] passphrase)
    {
        int header = text.IndexOf("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal);
        if (header < 0)
        {
            return;
        }

        try
        {
            int start = text[..header].LastIndexOf("-----BEGIN", StringComparison.Ordinal);
            using var reader = new PemReader(new StringReader(text[start..].ToString()), new PasswordFinder(AsUtf8(passphrase)));
            AddPkcs8(PrivateKeyInfoFactory.CreatePrivateKeyInfo(((AsymmetricCipherKeyPair)reader.ReadObject()).Private));
        }
        catch (Exception e) when (IsMalformed(e))
        {
            IsLocked = true;
        }
    }

    // The types of the first two fields distinguish the formats.
    private void AddDer(Asn1Sequence? fields, char[] passphrase)
    {
        switch (fields?.ElementAtOrDefault(0), fields?.ElementAtOrDefault(1))
        {
            case (Asn1Sequence, Asn1Sequence):
                AddCertificate(fields!.GetEncoded());
                break;
            case (DerObjectIdentifier, Asn1TaggedObject):
                foreach (Asn1Encodable one in SignedData.GetInstance(ContentInfo.GetInstance(fields).Content).Certificates ?? new DerSet())
                {
                    AddCertificate(one.GetEncoded());
                }

                break;
            case (DerInteger version, Asn1Sequence) when version.HasValue(3):
                AddPkcs12(Pfx.GetInstance(fields), passphrase);
                break;
            case (DerInteger, Asn1Sequence):
                AddPkcs8(PrivateKeyInfo.GetInstance(fields));
                break;
            case (Asn1Sequence, Asn1OctetString):
                AddEncryptedPkcs8(EncryptedPrivateKeyInfo.GetInstance(fields), passphrase);
                break;
            case (DerInteger, DerInteger):
                AddKey(Pem.RsaPrivateKey, fields!.GetEncoded());
                break;
            case (DerInteger, Asn1OctetString):
                AddKey(Pem.EcPrivateKey, fields!.GetEncoded());
                break;
            default:
                IsDamaged = true;
                break;
        }
    }

    // Pkcs12Store hides the certificates that are not in a key's chain, and keeps only one certificate for each key.
    private void AddPkcs12(Pfx pfx, char[] passphrase)
    {
        byte[] safes = Asn1OctetString.GetInstance(pfx.AuthSafe.Content).GetOctets();
        foreach (ContentInfo safe in AuthenticatedSafe.GetInstance(safes).GetContentInfo())
        {
            Asn1Sequence? bags;
            if (safe.ContentType.Equals(PkcsObjectIdentifiers.EncryptedData))
            {
                var encrypted = EncryptedData.GetInstance(safe.Content);
                bags = Decrypt(encrypted.EncryptionAlgorithm, encrypted.Content.GetOctets(), passphrase);
            }
            else
            {
                bags = Asn1Sequence.GetInstance(Asn1OctetString.GetInstance(safe.Content).GetOctets());
            }

            foreach (SafeBag bag in bags?.Select(SafeBag.GetInstance) ?? [])
            {
                AddBag(bag, passphrase);
            }
        }
    }

    private void AddBag(SafeBag bag, char[] passphrase)
    {
        if (bag.BagID.Equals(PkcsObjectIdentifiers.CertBag))
        {
            AddCertificate(Asn1OctetString.GetInstance(CertBag.GetInstance(bag.BagValue).CertValue).GetOctets());
        }
        else if (bag.BagID.Equals(PkcsObjectIdentifiers.KeyBag))
        {
            AddPkcs8(PrivateKeyInfo.GetInstance(bag.BagValue));
        }
        else if (bag.BagID.Equals(PkcsObjectIdentifiers.Pkcs8ShroudedKeyBag))
        {
            AddEncryptedPkcs8(EncryptedPrivateKeyInfo.GetInstance(bag.BagValue), passphrase);
        }
    }

    private void AddEncryptedPkcs8(EncryptedPrivateKeyInfo key, char[] passphrase)
    {
        if (Decrypt(key.EncryptionAlgorithm, key.GetEncryptedData(), passphrase) is { } plain)
        {
            AddPkcs8(PrivateKeyInfo.GetInstance(plain));
        }
    }

    // Windows adds a key usage attribute, with which it may refuse to sign.
    private void AddPkcs8(PrivateKeyInfo key)
        => AddKey(Pem.Pkcs8PrivateKey, new PrivateKeyInfo(key.PrivateKeyAlgorithm, key.ParsePrivateKey()).GetEncoded());

    private void AddKey(string label, byte[] der)
    {
        _keys.Add(Pem.WriteSecret(label, der));
        CryptographicOperations.ZeroMemory(der);
    }

    private void AddCertificate(byte[] der) => _certificates.Add(Pem.Write(Pem.Certificate, der));

    private Asn1Sequence? Decrypt(AlgorithmIdentifier algorithm, byte[] data, char[] passphrase)
    {
        // Programs disagree on whether an empty passphrase has a terminator, and on the encoding of other characters than ASCII.
        char[] utf8 = AsUtf8(passphrase);
        Asn1Sequence? plain = TryDecrypt(algorithm, data, utf8, hasTerminator: false)
            ?? TryDecrypt(algorithm, data, passphrase, hasTerminator: true);
        Array.Clear(utf8);
        IsLocked |= plain is null;
        return plain;
    }

    private static Asn1Sequence? TryDecrypt(AlgorithmIdentifier algorithm, byte[] data, char[] passphrase, bool hasTerminator)
    {
        try
        {
            var cipher = (IBufferedCipher)PbeUtilities.CreateEngine(algorithm);
            cipher.Init(forEncryption: false, PbeUtilities.GenerateCipherParameters(algorithm, passphrase, hasTerminator));
            return Asn1Sequence.GetInstance(cipher.DoFinal(data));
        }
        catch (Exception e) when (IsMalformed(e))
        {
            return null;
        }
    }

    // For AES, BouncyCastle takes the low byte of each character, whereas Windows and OpenSSL use UTF-8.
    private static char[] AsUtf8(char[] passphrase)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(passphrase);
        char[] oneForEachByte = Encoding.Latin1.GetChars(bytes);
        CryptographicOperations.ZeroMemory(bytes);
        return oneForEachByte;
    }

    // PemReader clears the array after use.
    private sealed class PasswordFinder(char[] passphrase) : IPasswordFinder
    {
        public char[] GetPassword() => passphrase;
    }
}
