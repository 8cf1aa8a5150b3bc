using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>The certificate authority of a staging folder. What is there and cannot be a CA is refused, where kubeadm would use it without
/// a word: <c>CertificateNotCA</c>, <c>CertificateKeyMismatch</c>, <c>CertificateKeyUnreadable</c>, <c>CertificateExpired</c>,
/// <c>CertificateNotYetValid</c>, <c>CertificateUnreadable</c>, <c>KeyAlgorithmUnsupported</c>,
/// <c>CertificateAuthorityKeyAlone</c>.</summary>
/// <param name="name">Base name of its files; another one while two CAs are trusted (<see cref="StagedRotation"/>).</param>
internal sealed class StagedCa(StagingFolder folder, string name = KubeadmCertificates.CaName)
{
    private readonly StagingFiles _files = folder.Files;
    private readonly string _certificatePath = folder.CaPath(name, ".crt");
    private readonly string _keyPath = folder.CaPath(name, ".key");

    /// <summary>The CA's certificate, and whether its key is here.</summary>
    internal sealed record Pair(string CertificatePem, bool HasKey);

    /// <summary>Makes the CA a topology asks for, or takes the one that is there. That may have another key algorithm: its leaves need not
    /// share it. Once cancelled, nothing is written.</summary>
    /// <param name="rules">How it is made; null: as kubeadm of the topology's version does.</param>
    public async Task<EtcdCertificateAuthority> EnsureAsync(
        EtcdTopology topology, DateTimeOffset now, CancellationToken cancellationToken, KubeadmCertificateRules? rules = null)
    {
        cancellationToken.ThrowIfCancellationRequested();
        rules ??= KubeadmCertificateRules.Of(topology);
        if (FindPair(now) is { } existing)
        {
            _files.Protect(_keyPath);
            return Describe(existing, EtcdChange.Unchanged) with { Topology = topology };
        }

        Task<PemWithKey> making = Task.Run(
            () => CertificateFactory.CreateCa(topology.KeyAlgorithm, now, topology.CaCertificateValidity, rules, folder.NewKey),
            cancellationToken);
        using PemWithKey made = (await KeyMaking.AllOrNone([making]).OrDispose(cancellationToken).ConfigureAwait(false))[0];

        // The key first, as kubeadm does: a certificate without its key would pass for an external CA.
        _files.Write(_keyPath, made.KeyPem.Span, secret: true, replace: false);
        _files.WriteText(_certificatePath, made.Pem, replace: false);
        return Describe(new Pair(made.Pem, HasKey: true), EtcdChange.Created) with { Topology = topology };
    }

    /// <exception cref="EtcdCertificateException"><c>CertificateAuthorityMissing</c>, or it cannot be the CA.</exception>
    public EtcdCertificateAuthority Read(DateTimeOffset now) => Describe(ReadPair(now), EtcdChange.Unchanged);

    /// <summary>The CA that is there; null when there is none yet, and no certificate of a member either.</summary>
    public EtcdCertificateAuthority? Find(DateTimeOffset now) => folder.HasCertificates ? Read(now) : null;

    /// <summary>Takes a CA made elsewhere. Every certificate of the file is copied and nothing else of it; the key is written in the form
    /// kubeadm uses.</summary>
    /// <param name="certificatePath">PEM; of a bundle the certificate that the key belongs to is the CA, without a key the first one; the
    /// others are trusted beside it.</param>
    /// <param name="keyPath">PEM, not encrypted, RSA or ECDSA; null to keep the key out of the staging folder.</param>
    /// <param name="force">Replace a different CA; without a new key the old one's key is deleted.</param>
    /// <exception cref="EtcdCertificateException">The file cannot be the CA; <c>CertificateFileUnreadable</c>;
    /// <c>CertificateAuthorityExists</c>: a different CA is there.</exception>
    public EtcdCertificateAuthority Import(string certificatePath, string? keyPath, DateTimeOffset now, bool force)
    {
        string text = Encoding.UTF8.GetString(ReadForeign(certificatePath));
        using PrivateKey? key = StagingFolder.ParseKey(keyPath is null ? null : ReadForeign(keyPath), out CertificateKey? publicHalf);
        string certificates = string.Concat(Pem.Certificates(text).Select(der => Pem.Write(Pem.Certificate, der))
            .OrderByDescending(pem => publicHalf is not null && CertificateChecks.IsKeyOf(pem, publicHalf)));
        Refuse(CertificateChecks.CheckCa(certificates, publicHalf, now), certificatePath, keyPath);

        string? oldCertificate = _files.ReadText(_certificatePath);
        using PrivateKey? oldKey = folder.ReadKey(_keyPath, out CertificateKey? oldPublicHalf);
        CertificateDocument imported = CertificateDocument.TryRead(certificates, out _)!;
        bool keepOldKey = oldKey is not null && imported.BelongsTo(oldKey.PublicKeyInfo);
        bool differs = (oldPublicHalf is not null && !keepOldKey)
            || (oldCertificate is not null && CertificateDocument.TryRead(oldCertificate, out _)?.Sha256 != imported.Sha256);
        if (differs && !force)
        {
            throw new EtcdCertificateException(EtcdError.CertificateAuthorityExists, _certificatePath, certificatePath);
        }

        bool keyChanged = !keepOldKey && ReplaceKey(key);
        bool certificateChanged = _files.WriteText(_certificatePath, certificates) != EtcdChange.Unchanged;
        return Describe(
            new Pair(certificates, keepOldKey || key is not null),
            !keyChanged && !certificateChanged ? EtcdChange.Unchanged
                : oldCertificate is null && oldPublicHalf is null ? EtcdChange.Created
                : EtcdChange.Updated);
    }

    /// <summary>The CA, ready to sign; null when its key is not here.</summary>
    /// <exception cref="CryptographicException">It cannot be read: <see cref="ReadPair"/> was not asked first.</exception>
    public IssuingCa? Issuer()
    {
        if (_files.ReadText(_certificatePath) is not { } certificate || _files.Read(_keyPath) is not { } key)
        {
            return null;
        }

        try
        {
            return IssuingCa.Read(certificate, key);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(key);
        }
    }

    internal Pair ReadPair(DateTimeOffset now)
        => FindPair(now)
            ?? throw new EtcdCertificateException(EtcdError.CertificateAuthorityMissing, _certificatePath);

    private Pair? FindPair(DateTimeOffset now)
    {
        string? certificate = _files.ReadText(_certificatePath);
        CertificateKey? key = folder.ReadPublicHalf(_keyPath);
        if (certificate is null)
        {
            return key is null ? null
                : throw new EtcdCertificateException(EtcdError.CertificateAuthorityKeyAlone, _keyPath, _certificatePath);
        }

        Refuse(CertificateChecks.CheckCa(certificate, key, now), _certificatePath, _keyPath);
        return new Pair(certificate, key is not null);
    }

    // Without a new key the old one's goes. True when anything changed.
    private bool ReplaceKey(PrivateKey? key)
    {
        if (key is null)
        {
            return _files.Delete(_keyPath).Contains(_keyPath);
        }

        byte[] pem = key.ExportPem();
        try
        {
            return _files.Write(_keyPath, pem, secret: true, replace: true) != EtcdChange.Unchanged;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(pem);
        }
    }

    internal static byte[] ReadForeign(string path)
    {
        try
        {
            // A byte order mark, as some editors leave it, would hide the first PEM block; Windows PowerShell's > writes UTF-16.
            byte[] bytes = File.ReadAllBytes(path);
            if (bytes.AsSpan().StartsWith(Encoding.UTF8.Preamble))
            {
                bytes.AsSpan(0, Encoding.UTF8.Preamble.Length).Fill((byte)'\n');
            }

            Encoding? wide = bytes is [0xFF, 0xFE, ..] ? Encoding.Unicode : bytes is [0xFE, 0xFF, ..] ? Encoding.BigEndianUnicode : null;
            RefuseOtherForm(path, bytes);
            if (wide is null)
            {
                return bytes;
            }

            byte[] text = Encoding.Convert(wide, Encoding.UTF8, bytes, 2, bytes.Length - 2);
            CryptographicOperations.ZeroMemory(bytes);
            return text;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdCertificateException(e, EtcdError.CertificateFileUnreadable, path, e.Message);
        }
    }

    private static void RefuseOtherForm(string path, byte[] bytes)
    {
        // Every DER structure of this kind is a SEQUENCE. Windows writes PKCS#7 also as text, which calls itself a certificate.
        X509ContentType type = TypeOf(bytes);
        bool isBinary = bytes is [0x30, ..];
        if (!isBinary && type != X509ContentType.Pkcs7)
        {
            return;
        }

        (string input, string output) = path.Contains(' ', StringComparison.Ordinal)
            ? ($"\"{path}\"", $"\"{path}.pem\"") : (path, path + ".pem");
        (string form, string command) = type switch
        {
            X509ContentType.Cert => ("a certificate in DER", $"openssl x509 -inform DER -in {input} -out {output}"),
            X509ContentType.Pkcs12 => ("PKCS#12", $"openssl pkcs12 -in {input} -nodes -out {output}"),
            X509ContentType.Pkcs7
                => ("PKCS#7", $"openssl pkcs7 {(isBinary ? "-inform DER " : "")}-in {input} -print_certs -out {output}"),
            _ => ("a key in DER", $"openssl pkey -inform DER -in {input} -out {output}"),
        };
        CryptographicOperations.ZeroMemory(bytes);
        throw new EtcdCertificateException(EtcdError.CertificateFileBinary, path, form, command);
    }

    private static X509ContentType TypeOf(byte[] bytes)
    {
        try
        {
            return bytes.Length == 0 ? X509ContentType.Unknown : X509Certificate2.GetCertContentType(bytes);
        }
        catch (CryptographicException)
        {
            return X509ContentType.Unknown;
        }
    }

    private static void Refuse(IReadOnlyList<CertificateFinding> findings, string certificatePath, string? keyPath)
    {
        if (findings.Count > 0)
        {
            throw new EtcdCertificateException(
                findings[0].ErrorId, certificatePath, string.Join("; ", findings.Select(f => f.Text)), keyPath);
        }
    }

    private EtcdCertificateAuthority Describe(Pair ca, EtcdChange status) => new(
        CertificateDocument.TryRead(ca.CertificatePem, out _)!.Describe(
            KubeadmCertificates.CaName, _certificatePath, ca.HasKey ? _keyPath : null, status),
        folder.Path);
}
