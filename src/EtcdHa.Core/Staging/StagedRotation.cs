using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The state of a CA rotation in the staging folder. During the rotation, both CAs have their own files, <c>pki/etcd/old-ca.{crt,key}</c>
/// and <c>new-ca.{crt,key}</c>, so every phase can be repeated or rolled back from any workstation that has the folder. As usual,
/// <c>ca.key</c> is the signing key and <c>ca.crt</c> lists the trusted CAs, with the signing CA first.
/// </summary>
/// <param name="isRollback">Whether the rotation goes back from the new CA to the old CA.</param>
internal sealed class StagedRotation(StagingFolder folder, bool isRollback = false)
{
    /// <summary>The extension of the marker file for <see cref="WasOldDropped"/>.</summary>
    public const string Dropped = ".dropped";

    private const string Old = "etcd/old-ca";
    private const string New = "etcd/new-ca";

    private readonly StagingFiles _files = folder.Files;
    private readonly (string Coming, string Leaving) _names = isRollback ? (Old, New) : (New, Old);

    /// <summary>Base names of the two CAs' files.</summary>
    public static IReadOnlyList<string> Names { get; } = [Old, New];

    /// <summary>The CA that remains after the rotation.</summary>
    public StagedCa Target => new(folder, _names.Coming);

    /// <summary>The CA that the rotation removes.</summary>
    public StagedCa Outgoing => new(folder, _names.Leaving);

    public string TargetPem => Certificate(_names.Coming);
    public string OutgoingPem => Certificate(_names.Leaving);

    /// <summary>The most recently started phase, whether or not it completed; null if no rotation is in progress.</summary>
    public EtcdCaRotationPhase? CurrentPhase
    {
        get
        {
            // The new CA certificate marks a rotation in progress: it is written last and deleted first.
            if (Certificate(New).Length == 0)
            {
                return null;
            }

            string trusted = _files.ReadText(folder.CaCertificatePath) ?? "";
            return trusted == TargetPem ? EtcdCaRotationPhase.RemoveOldCa
                : trusted.StartsWith(TargetPem, StringComparison.Ordinal) ? EtcdCaRotationPhase.Reissue
                : EtcdCaRotationPhase.TrustBoth;
        }
    }

    /// <summary>Whether the old CA has been replaced, and only its leftover files remain to be deleted.</summary>
    public bool IsCleanupPending => CurrentPhase is null && CertificateDocument.TryRead(Certificate(Old), out _) is { } old
        && CertificateDocument.TryRead(_files.ReadText(folder.CaCertificatePath) ?? "", out _)?.Sha256 != old.Sha256;

    /// <summary>Whether the old CA key is in the staging folder. False if the key is stored elsewhere or lost.</summary>
    public bool HasOldKey => _files.Exists(folder.CaPath(Old, ".key"));

    /// <summary>
    /// Whether the final phase was ever started, even if it is now being rolled back. If so, a running process may trust only the new CA,
    /// regardless of what its files now contain.
    /// </summary>
    public bool WasOldDropped => _files.Exists(folder.CaPath(Old, Dropped));

    /// <summary>Throws if the key of the target CA is missing, because the rotation could not sign certificates.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaKeyMissing</c>.</exception>
    public void RequireKey(EtcdTopology topology)
    {
        AdoptCaKey();
        string key = folder.CaPath(_names.Coming, ".key");
        if (!_files.Exists(key))
        {
            throw new EtcdCertificateException(
                EtcdError.CaKeyMissing, key, topology, string.Join(", ", KubeadmCertificates.LeafNames));
        }
    }

    /// <summary>Creates the new CA and saves a copy of the current CA, which may have expired. The new CA is not trusted yet.</summary>
    /// <exception cref="EtcdCertificateException">The staging folder has no CA that can be replaced without an outage.</exception>
    public async Task BeginAsync(EtcdTopology topology, DateTimeOffset now, CancellationToken cancellationToken)
    {
        DateTimeOffset? end = CertificateDocument.TryRead(_files.ReadText(folder.CaCertificatePath) ?? "", out _)?.NotAfter;
        StagedCa.Pair current = folder.Ca.ReadPair(end < now ? end.Value : now);

        // Files from an interrupted start of a rotation were never used, so they can be deleted.
        DeleteFiles();
        Copy(folder.CaKeyPath, folder.CaPath(Old, ".key"));
        _files.WriteText(
            folder.CaPath(Old, ".crt"),
            string.Concat(Pem.Certificates(current.CertificatePem).Select(der => Pem.Write(Pem.Certificate, der))));

        // Only the serial number and the subject key identifier distinguish two CAs with the same name. Some kubeadm versions did not set
        // them.
        KubeadmCertificateRules rules = KubeadmCertificateRules.Of(topology);
        rules = rules with
        {
            CaSerialIsRandom = true,
            SubjectKeyIdentifier = rules.SubjectKeyIdentifier ?? SubjectKeyIdentifierHash.Sha1,
        };
        await new StagedCa(folder, New).EnsureAsync(topology, now, cancellationToken, rules);
    }

    /// <summary>
    /// Sets the staged CA files, and the members' copies of the CA certificate, to their content for the given phase. Files that already
    /// match are not changed.
    /// </summary>
    /// <exception cref="EtcdCertificateException"><c>CaNotFound</c>: the old or the new CA is missing; nothing was
    /// written.</exception>
    public void Enter(EtcdCaRotationPhase pass, EtcdTopology topology)
    {
        if (Names.FirstOrDefault(name => Certificate(name).Length == 0) is { } missing)
        {
            throw new EtcdCertificateException(EtcdError.CaNotFound, folder.CaPath(missing, ".crt"));
        }

        AdoptCaKey();
        if (pass == EtcdCaRotationPhase.RemoveOldCa && !isRollback)
        {
            _files.WriteText(folder.CaPath(Old, Dropped), "CA rotation: removal of the old CA from the hosts has started.\n");
        }

        string trusted = pass switch
        {
            EtcdCaRotationPhase.TrustBoth => OutgoingPem + TargetPem,
            EtcdCaRotationPhase.Reissue => TargetPem + OutgoingPem,
            _ => TargetPem,
        };
        Copy(folder.CaPath(pass == EtcdCaRotationPhase.TrustBoth ? _names.Leaving : _names.Coming, ".key"), folder.CaKeyPath);
        _files.WriteText(folder.CaCertificatePath, trusted);
        IEnumerable<string> copies = topology.Members.Select(m => folder.CertificatePath(m, KubeadmCertificates.CaName));
        foreach (string copy in copies.Where(_files.Exists))
        {
            _files.WriteText(copy, trusted);
        }
    }

    /// <summary>Ends the rotation by deleting its files, including the key of the outgoing CA.</summary>
    public void DeleteFiles()
    {
        // Delete the new CA certificate first: without it, no rotation is in progress and the rotation's keys are no longer used. Delete
        // the old CA certificate last, because it shows that the cleanup is incomplete.
        string[] inOrder = [New + ".crt", _names.Leaving + ".key", _names.Coming + ".key", Old + Dropped, Old + ".crt"];
        foreach (string file in inOrder)
        {
            _files.Delete(folder.CaPath(file, ""));
        }
    }

    private string Certificate(string name) => _files.ReadText(folder.CaPath(name, ".crt")) ?? "";

    // After a missing-key error, the operator puts the key at ca.key. Copy that key to the rotation file of the CA that it matches.
    private void AdoptCaKey()
    {
        if (folder.ReadPublicKey(folder.CaKeyPath) is not { } key)
        {
            return;
        }

        foreach (string name in Names.Where(name => CertificateChecks.IsKeyOf(Certificate(name), key)))
        {
            if (!_files.Exists(folder.CaPath(name, ".key")))
            {
                Copy(folder.CaKeyPath, folder.CaPath(name, ".key"));
            }
        }
    }

    // If the source key is missing because it is stored externally, the destination key is deleted too.
    private void Copy(string from, string to)
    {
        if (_files.Read(from) is not { } key)
        {
            _files.Delete(to);
            return;
        }

        _files.Write(to, key, secret: true, replace: true);
        CryptographicOperations.ZeroMemory(key);
    }
}
