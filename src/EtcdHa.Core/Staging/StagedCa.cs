using System.Security.Cryptography;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The etcd CA in a staging folder. kubeadm would use invalid CA files without a warning, but this class rejects them with one of these
/// errors: <c>CertificateNotCa</c>, <c>CertificateKeyMismatch</c>, <c>CertificateKeyUnreadable</c>, <c>CertificateExpired</c>,
/// <c>CertificateNotYetValid</c>, <c>CertificateUnreadable</c>, <c>CertificateUnsupported</c>, <c>KeyAlgorithmUnsupported</c>,
/// <c>CaCertificateMissing</c>.
/// </summary>
/// <param name="name">The file name of the CA certificate and key, without extension. Only a CA rotation (<see cref="StagedRotation"/>)
/// passes a name other than the default.</param>
internal sealed class StagedCa(StagingFolder folder, string name = KubeadmCertificates.CaName)
{
    private readonly StagingFiles _files = folder.Files;
    private readonly string _certificatePath = folder.CaPath(name, ".crt");
    private readonly string _keyPath = folder.CaPath(name, ".key");
    private readonly List<string> _importWarnings = [];

    /// <summary>The CA certificate, and whether the CA key is in the staging folder.</summary>
    internal sealed record Pair(string CertificatePem, bool HasKey);

    /// <summary>Alerts an operator who has imported a CA into another folder.</summary>
    public string CreatedNotice => $"A new CA was created in {folder.CaCertificatePath}, because that staging folder had none.";

    /// <summary>What an import has left out of the operator's file, and who has access.</summary>
    public IReadOnlyList<string> ImportWarnings => _importWarnings;

    /// <summary>Refuses a chain that was copied into the folder by hand. The status reports it once the cluster exists.</summary>
    /// <param name="member">The member whose copy of the file is checked; null for the original.</param>
    /// <exception cref="EtcdCertificateException"><c>CaFileHasFurtherCas</c>.</exception>
    public void RequireSingleForNewCluster(EtcdTopology topology, EtcdMember? member = null)
    {
        string path = member is null ? _certificatePath : folder.CertificatePath(member, KubeadmCertificates.CaName);
        CertificateDocument[] further = TrustedCas.NotSigning(CertificateDocument.ReadAll(_files.ReadText(path) ?? ""), []);
        if (further.Length > 0 && !IsInUse(topology))
        {
            throw new EtcdCertificateException(EtcdError.CaFileHasFurtherCas, path, TrustedCas.Access(further));
        }
    }

    /// <summary>
    /// Creates the CA if there is none. An existing CA may have another key algorithm than the topology, because it can sign keys of any
    /// algorithm. No file is written after a cancellation.
    /// </summary>
    /// <param name="rules">kubeadm's rules for creating the CA; null for those of the topology's Kubernetes version.</param>
    public async Task<EtcdCertificateAuthority> EnsureAsync(
        EtcdTopology topology, DateTimeOffset now, CancellationToken cancellationToken, KubeadmCertificateRules? rules = null)
    {
        cancellationToken.ThrowIfCancellationRequested();
        rules ??= KubeadmCertificateRules.Of(topology);
        if (FindPair(now, IsInUse(topology)) is { } existing)
        {
            _files.Protect(_keyPath);
            return Describe(existing, EtcdChange.Unchanged) with { Topology = topology };
        }

        Task<PemWithKey> generating = Task.Run(
            () => CertificateFactory.CreateCa(
                topology.EncryptionAlgorithm, now, topology.CaCertificateValidityPeriod, rules, folder.NewKey),
            cancellationToken);
        using PemWithKey made = (await KeyGeneration.AllOrNone([generating]).OrDispose(cancellationToken).ConfigureAwait(false))[0];

        // Write the key first, as kubeadm does: a certificate without its key would be mistaken for an external CA.
        _files.Write(_keyPath, made.KeyPem.Span, secret: true, replace: false);
        _files.WriteText(_certificatePath, made.Pem, replace: false);
        return Describe(new Pair(made.Pem, HasKey: true), EtcdChange.Created) with { Topology = topology };
    }

    /// <summary>Call this method before a step of the installation that creates the CA if there is none.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaOfExistingCluster</c>: the cluster exists, and the folder has no CA.</exception>
    public void RequireCaOfExistingCluster(EtcdTopology topology)
    {
        if (topology.ClusterId is not null && !_files.Exists(_certificatePath) && !_files.Exists(_keyPath))
        {
            // Most commands need no CA key after the import. One that does then names the download in CaKeyMissing.
            CommandLine import = CommandText.WithStaging(topology, folder.Path, "Import-EtcdCluster");
            throw new EtcdCertificateException(EtcdError.CaOfExistingCluster, topology, folder.Path, import);
        }
    }

    /// <summary>Returns the error <c>CaKeyMissing</c>.</summary>
    /// <param name="owner">The member, host or cluster that needs the certificates.</param>
    /// <param name="members">The members for which an external CA would have to sign certificates.</param>
    public EtcdCertificateException KeyMissing(
        EtcdTopology topology, object owner, IEnumerable<string> names, IReadOnlyList<EtcdMember> members)
    {
        Message hint = name == KubeadmCertificates.CaName ? OtherSources(topology, members) : RotationHint(topology);
        return new(EtcdError.CaKeyMissing, _keyPath, owner, string.Join(", ", names), hint);
    }

    /// <summary>Reads and validates the CA in the staging folder.</summary>
    /// <exception cref="EtcdCertificateException">The staging folder has no CA (<c>CaNotFound</c>), or the CA is invalid.</exception>
    public EtcdCertificateAuthority Read(DateTimeOffset now) => Describe(ReadPair(now), EtcdChange.Unchanged);

    /// <summary>Returns null if the folder has no certificates. Throws if it has member certificates but no CA.</summary>
    public EtcdCertificateAuthority? Find(DateTimeOffset now) => folder.HasCertificates ? Read(now) : null;

    /// <summary>Imports an existing CA. The key is written in kubeadm's format.</summary>
    /// <param name="supplied">Without a key, the CA is external.</param>
    /// <param name="force">Whether to replace a different CA. Its key is deleted if <paramref name="supplied"/> has none.</param>
    /// <param name="isInUse">Whether the file is a cluster's own CA file. All its CAs stay trusted.</param>
    /// <exception cref="EtcdCertificateException">The certificate is not a valid CA, or several certificates could be the CA
    /// (<c>CaAmbiguous</c>), or the staging folder already has a different CA (<c>CaAlreadyExists</c>).</exception>
    public EtcdCertificateAuthority Import(SuppliedCa supplied, DateTimeOffset now, bool force, bool isInUse = false)
    {
        PrivateKey? key = supplied.Key;
        string? oldCertificate = _files.ReadText(_certificatePath);
        string certificates = isInUse ? string.Concat(supplied.Certificates) : supplied.Choose(oldCertificate);

        // The key of an existing cluster's CA must remain importable, because it is needed to replace that CA.
        bool isStaged = Pem.Certificates(certificates)
            .All(der => Pem.Certificates(oldCertificate ?? "").Any(staged => staged.SequenceEqual(der)));
        supplied.RequireValid(certificates, now, isInUse || isStaged);

        using PrivateKey? oldKey = folder.ReadKey(_keyPath, out CertificateKey? oldPublicHalf);
        CertificateDocument imported = CertificateDocument.TryRead(certificates, out _)!;
        bool keepOldKey = oldKey is not null && imported.BelongsTo(oldKey.PublicKeyInfo);
        bool hasOtherKey = oldPublicHalf is not null && !keepOldKey;
        bool HasOtherCertificate()
            => oldCertificate is not null && CertificateDocument.TryRead(oldCertificate, out _)?.Sha256 != imported.Sha256;
        if ((hasOtherKey || HasOtherCertificate()) && !force)
        {
            throw new EtcdCertificateException(EtcdError.CaAlreadyExists, _certificatePath, supplied.Path);
        }

        // The clients of an existing cluster may depend on any CA that it trusts.
        if (!isInUse && isStaged && (!force || HasCluster()))
        {
            certificates = HasOtherCertificate() ? SignerFirst(oldCertificate!, pem => pem == certificates) : oldCertificate!;
        }

        bool keyChanged = !keepOldKey && ReplaceKey(key);
        bool certificateChanged = _files.WriteText(_certificatePath, certificates) != EtcdChange.Unchanged;
        if (supplied.PublicKey is { } copied && !folder.CaKeyPaths.Concat(folder.MemberCaKeyPaths).Contains(supplied.KeySource))
        {
            LastCopies.RecordImport(folder, copied);
        }

        EtcdChange status = EtcdChange.Unchanged;
        if (keyChanged || certificateChanged)
        {
            status = oldCertificate is null && oldPublicHalf is null ? EtcdChange.Created : EtcdChange.Updated;
        }

        if (!isInUse)
        {
            _importWarnings.AddRange(supplied.Warnings(certificates, isNew: !isStaged || certificateChanged));
            CertificateDocument[] further = [.. CertificateDocument.ReadAll(certificates).Skip(1).OfType<CertificateDocument>()];
            if (further.Length > 0 && new StagedRotation(folder).CurrentPhase is null)
            {
                _importWarnings.Add(FurtherCaWarning(further, HasCluster()));
            }
        }

        return Describe(new Pair(certificates, keepOldKey || key is not null), status);
    }

    /// <summary>Loads the CA for signing. Returns null if the CA key is not in the staging folder.</summary>
    /// <exception cref="CryptographicException">The CA cannot be read. Call <c>ReadPair</c> first to validate the CA.</exception>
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

    /// <summary>Reads the CA of an existing cluster.</summary>
    internal Pair ReadPair(DateTimeOffset now) => FindPair(now, isInUse: true) ?? throw NotFound();

    /// <summary>Reads the CA of a cluster that may not be installed yet. The rules for such a cluster are stricter.</summary>
    internal Pair ReadPair(EtcdTopology topology, DateTimeOffset now) => FindPair(now, IsInUse(topology)) ?? throw NotFound();

    /// <summary>Whether a cluster already has the CA. See <see cref="CertificateChecks.CheckCa"/>.</summary>
    internal bool IsInUse(EtcdTopology topology) => topology.ClusterId is not null || new StagedRotation(folder).CurrentPhase is not null;

    private EtcdCertificateException NotFound() => new(EtcdError.CaNotFound, _certificatePath);

    private Pair? FindPair(DateTimeOffset now, bool isInUse)
    {
        string? certificate = _files.ReadText(_certificatePath);
        CertificateKey? key = folder.ReadPublicKey(_keyPath);
        if (certificate is null)
        {
            if (key is not null)
            {
                throw new EtcdCertificateException(EtcdError.CaCertificateMissing, _keyPath, _certificatePath);
            }

            return null;
        }

        Refuse(CertificateChecks.CheckCa(certificate, key, now, isInUse), _certificatePath, _keyPath);
        return new Pair(certificate, key is not null);
    }

    // A null key deletes the file. Returns whether anything changed.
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

    private Message OtherSources(EtcdTopology topology, IReadOnlyList<EtcdMember> members)
    {
        // With -Refresh, the command would overwrite the edits that the certificates are needed for.
        CommandLine download = CommandText.WithStaging(topology, folder.Path, "Import-EtcdCluster", "-IncludeCaKey");
        string ifLost = topology.ClusterId is null ? "" : "If nobody has the key, replace the CA: see Get-Help about_EtcdHa_RotateCa. ";
        return "If the key is in a vault or in a .pfx file, import it with Import-EtcdCertificateAuthority. "
            + $"{ifLost}If a host has the key, download it with:" + download
            + SigningAdvice.For(folder, topology, members);
    }

    // No import downloads the keys of an unfinished CA rotation.
    private Message RotationHint(EtcdTopology topology)
    {
        CommandLine rotate = CommandText.WithStaging(topology, folder.Path, "Update-EtcdCertificateAuthority");
        return name == StagedRotation.Old
            ? "Without that key, the CA rotation cannot be rolled back. Finish it instead:" + rotate
            : "Without that key, the CA rotation cannot be finished. Roll it back instead:" + rotate.Append("-Undo");
    }

    private static string SignerFirst(string text, Func<string, bool> isSigner)
        => string.Concat(Pem.Certificates(text).Select(der => Pem.Write(Pem.Certificate, der)).OrderByDescending(isSigner));

    private bool HasCluster() => StagedTopology.Find(folder.Path) is { } topology && IsInUse(topology);

    private string FurtherCaWarning(CertificateDocument[] further, bool hasCluster)
        => $"{_certificatePath} has further CAs. {TrustedCas.Access(further)} " + (hasCluster
            ? "They were kept, because clients may depend on them. See Get-Help about_EtcdHa_TrustedCas."
            : "To trust only one CA, import that file with Import-EtcdCertificateAuthority -ReplaceCa.");

    internal static void Refuse(IReadOnlyList<CertificateFinding> findings, string certificatePath, string? keyPath)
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
