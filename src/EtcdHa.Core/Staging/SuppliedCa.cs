using System.Security;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Staging;

/// <summary>A CA that the operator supplies to an import, a rotation or a restore. Disposing it releases the key.</summary>
internal sealed class SuppliedCa : IDisposable
{
    /// <param name="certificates">One PEM block each.</param>
    /// <param name="keys">Null if the operator has named no key.</param>
    private SuppliedCa(string path, IReadOnlyList<string> certificates, PkiFile? keys, string keySource)
    {
        Path = path;
        KeySource = keySource;
        if (keys is not null)
        {
            Key = StagingFolder.ParseKey(ChooseKey(certificates, keys), out CertificateKey? publicKey);
            PublicKey = publicKey;
        }

        Certificates = [.. certificates.OrderByDescending(pem => PublicKey is not null && CertificateChecks.IsKeyOf(pem, PublicKey))];
    }

    /// <summary>The path of the certificate file.</summary>
    public string Path { get; }

    /// <summary>The path of the key's file, or the parameter that had the key.</summary>
    public string KeySource { get; }

    /// <summary>One PEM block each, starting with those of the key.</summary>
    public IReadOnlyList<string> Certificates { get; }

    /// <summary>Null if no key was supplied, or if it cannot be read.</summary>
    public PrivateKey? Key { get; }

    /// <summary>Null if no key was supplied.</summary>
    public CertificateKey? PublicKey { get; }

    /// <summary>Without <paramref name="keyPath"/> and <paramref name="key"/>, a key in the certificate's file is used.</summary>
    /// <param name="key">The text of a key file.</param>
    /// <exception cref="EtcdCertificateException">See <see cref="OperatorFiles.Read"/>. <c>CaAmbiguous</c>: the file has the keys of
    /// several certificates.</exception>
    public static SuppliedCa Read(string certificatePath, string? keyPath, SecureString? key = null, SecureString? passphrase = null)
    {
        const string KeyParameter = "the value of -Key";
        var files = new OperatorFiles(passphrase);
        using PkiFile file = files.Read(certificatePath);
        if (key is null && keyPath is null)
        {
            return new(certificatePath, file.Certificates, file.Keys.Count > 0 ? file : null, certificatePath);
        }

        using PkiFile keys = key is null ? files.Read(keyPath!) : files.Parse(SecretText.Utf8(key), KeyParameter);
        return new(certificatePath, file.Certificates, keys, keyPath ?? KeyParameter);
    }

    /// <summary>Pairs a cluster's own CA file with the operator's key.</summary>
    /// <param name="pem">The content of the CA file. It may be from a backup, so no other format is parsed.</param>
    /// <exception cref="EtcdCertificateException">See <see cref="Read"/>.</exception>
    public static SuppliedCa ForCluster(string path, string pem, string keyPath, OperatorFiles files)
    {
        using PkiFile keys = files.Read(keyPath);
        return new(path, [.. Pem.Certificates(pem).Select(der => Pem.Write(Pem.Certificate, der))], keys, keyPath);
    }

    /// <summary>
    /// Returns the one certificate to trust: that of the key, or else the lowest of the chain. If none qualifies, all are returned, so that
    /// <see cref="RequireValid"/> reports the reason.
    /// </summary>
    /// <param name="staged">The staged CA, which is chosen if the file has several certificates for its key.</param>
    /// <exception cref="EtcdCertificateException"><c>CaAmbiguous</c>, <c>CertificateUnreadable</c>.</exception>
    public string Choose(string? staged)
    {
        Dictionary<CertificateDocument, string> pems = [];
        foreach (string pem in Certificates.Distinct())
        {
            if (CertificateDocument.TryRead(pem, out string? problem) is { } certificate)
            {
                pems[certificate] = pem;
            }
            else if (PublicKey is null)
            {
                // The damaged certificate may be the lowest.
                StagedCa.Refuse([new(EtcdError.CertificateUnreadable, problem!)], Path, KeySource);
            }
        }

        CertificateDocument[] candidates = TrustedCas.Candidates([.. pems.Keys], PublicKey);
        if (candidates.Length <= 1)
        {
            return candidates.Length == 0 ? string.Concat(Certificates) : pems[candidates[0]];
        }

        // The key of the staged CA must remain importable, even if the cluster trusts two certificates for it.
        string? signer = CertificateDocument.TryRead(staged ?? "", out _)?.Sha256;
        if (PublicKey is not null && Array.Find(candidates, candidate => candidate.Sha256 == signer) is { } known)
        {
            return pems[known];
        }

        throw new EtcdCertificateException(EtcdError.CaAmbiguous, Path, TrustedCas.List(candidates));
    }

    /// <param name="isInUse">See <see cref="CertificateChecks.CheckCa"/>.</param>
    /// <exception cref="EtcdCertificateException">See <see cref="StagedCa"/>.</exception>
    public void RequireValid(string chosen, DateTimeOffset now, bool isInUse)
        => StagedCa.Refuse(CertificateChecks.CheckCa(chosen, PublicKey, now, isInUse), Path, KeySource);

    /// <summary>Says which certificates were left out, and who has access.</summary>
    /// <param name="isNew">Whether the operator has not been warned about this CA before.</param>
    public IEnumerable<string> Warnings(string trustedPem, bool isNew)
    {
        CertificateDocument[] trusted = Documents([trustedPem]);
        CertificateDocument[] leftOut = [.. Documents(Certificates).ExceptBy(trusted.Select(ca => ca.Sha256), ca => ca.Sha256)];
        if (leftOut.Length > 0)
        {
            yield return $"These certificates in {Path} were left out, because etcd would accept their clients too: "
                + $"{TrustedCas.List(leftOut)}.";
        }

        if (isNew || leftOut.Length > 0)
        {
            yield return $"{TrustedCas.Access(trusted.Take(1))} Use a CA that signs only for this cluster, such as a subordinate CA.";
        }
    }

    public void Dispose() => Key?.Dispose();

    private static CertificateDocument[] Documents(IEnumerable<string> pems)
        => [.. pems.SelectMany(CertificateDocument.ReadAll).OfType<CertificateDocument>()];

    // The backup of a Windows CA has the keys of all its renewals. If no key matches, the checks report the problem of the first.
    private byte[] ChooseKey(IReadOnlyList<string> certificates, PkiFile keys)
    {
        Dictionary<string, byte[]> keyOf = [];
        foreach (byte[] key in keys.Keys)
        {
            CertificateKey publicKey = CertificateKey.FromPem(key);
            if (certificates.FirstOrDefault(pem => CertificateChecks.IsKeyOf(pem, publicKey)) is { } certificate)
            {
                keyOf[certificate] = key;
            }
        }

        if (keyOf.Count > 1)
        {
            throw new EtcdCertificateException(EtcdError.CaAmbiguous, Path, TrustedCas.List(Documents(keyOf.Keys)));
        }

        return keyOf.Values.Concat(keys.Keys).FirstOrDefault() ?? [];
    }
}
