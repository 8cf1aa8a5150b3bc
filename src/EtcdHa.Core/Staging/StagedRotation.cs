using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Manages the files of a CA rotation in the staging folder. During the rotation, the old CA is stored in <c>pki/etcd/old-ca.{crt,key}</c>
/// and the new CA in <c>pki/etcd/new-ca.{crt,key}</c>. With these files, any workstation that has the staging folder can resume or roll
/// back the rotation. <c>ca.key</c> holds the key of the CA that currently signs certificates. <c>ca.crt</c> lists all trusted CAs,
/// starting with the signing CA.
/// </summary>
/// <param name="isRollback">Whether the rotation goes back from the new CA to the old CA.</param>
internal sealed class StagedRotation(StagingFolder folder, bool isRollback = false)
{
    /// <summary>The extension of the marker file for <c>WasOldDropped</c>.</summary>
    public const string Dropped = ".dropped";

    /// <summary>The extension of the marker file for <c>WasLockedOut</c>.</summary>
    public const string LockedOut = ".locked-out";

    /// <summary>The file name of the old CA, without extension.</summary>
    public const string Old = "etcd/old-ca";

    private const string New = "etcd/new-ca";

    private readonly StagingFiles _files = folder.Files;
    private readonly (string Target, string Outgoing) _names = isRollback ? (Old, New) : (New, Old);

    /// <summary>The file names of the old and the new CA, without extensions.</summary>
    public static IReadOnlyList<string> Names { get; } = [Old, New];

    /// <summary>The CA that remains: the new CA, or the old CA in a rollback.</summary>
    public StagedCa Target => new(folder, _names.Target);

    /// <summary>The CA that is removed: the old CA, or the new CA in a rollback.</summary>
    public StagedCa Outgoing => new(folder, _names.Outgoing);

    public string TargetPem => Certificate(_names.Target);
    public string OutgoingPem => Certificate(_names.Outgoing);

    /// <summary>Whether the new CA renews the old one with its name and key. Each then accepts the other's certificates.</summary>
    public bool IsRenewal => CertificateDocument.TryRead(Certificate(New), out _) is { } renewed
        && CertificateDocument.TryRead(Certificate(Old), out _) is { } old
        && renewed.HasKeyOf(old) && renewed.SubjectName.AsSpan().SequenceEqual(old.SubjectName);

    /// <summary>The phase that started last, even if it did not complete; null if no rotation is in progress.</summary>
    public EtcdCaRotationPhase? CurrentPhase
    {
        get
        {
            // A rotation is in progress while new-ca.crt exists. That file is written last at the start, and deleted first at the end.
            if (Certificate(New).Length == 0)
            {
                return null;
            }

            string trusted = _files.ReadText(folder.CaCertificatePath) ?? "";
            if (trusted == TargetPem)
            {
                return EtcdCaRotationPhase.RemoveOldCa;
            }

            return trusted.StartsWith(TargetPem, StringComparison.Ordinal) ? EtcdCaRotationPhase.Reissue : EtcdCaRotationPhase.TrustBoth;
        }
    }

    /// <summary>The SHA-256 of each CA file that a host can have during the rotation; empty if no rotation is in progress.</summary>
    public IReadOnlyList<string> CaFileHashes => CurrentPhase is null ? [] :
    [
        .. new[] { OutgoingPem, OutgoingPem + TargetPem, TargetPem + OutgoingPem, TargetPem }
            .Select(text => Sha256Sum.Of(Encoding.UTF8.GetBytes(text))),
    ];

    /// <summary>Whether a CA rotation has finished, but the files of the replaced CA are still in the staging folder.</summary>
    public bool IsCleanupPending => CurrentPhase is null && CertificateDocument.TryRead(Certificate(Old), out _) is { } old
        && CertificateDocument.TryRead(_files.ReadText(folder.CaCertificatePath) ?? "", out _)?.Sha256 != old.Sha256;

    /// <summary>False if the old CA's key is stored elsewhere or lost.</summary>
    public bool HasOldKey => _files.Exists(folder.CaPath(Old, ".key"));

    /// <summary>
    /// Whether the removal of the old CA from the hosts has ever started. This stays true during a rollback, because a running etcd or API
    /// server might still trust only the new CA.
    /// </summary>
    public bool WasOldDropped => _files.Exists(folder.CaPath(Old, Dropped));

    /// <summary>Whether the rotation has begun to replace the CA in one step, so that no process has trusted both CAs.</summary>
    public bool WasLockedOut => _files.Exists(folder.CaPath(Old, LockedOut));

    public void RecordLockout() => _files.WriteText(folder.CaPath(Old, LockedOut), "CA rotation: all members get the new CA at once.\n");

    /// <summary>Throws unless the staging folder has the key of the CA that remains, which signs the members' certificates.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaKeyMissing</c>.</exception>
    public void RequireKey(EtcdTopology topology)
    {
        bool isSupplied = folder.ReadPublicKey(folder.CaKeyPath) is { } key && CertificateChecks.IsKeyOf(TargetPem, key);
        if (!isSupplied && !_files.Exists(folder.CaPath(_names.Target, ".key")))
        {
            throw Target.KeyMissing(topology, topology, KubeadmCertificates.LeafNames, topology.Members);
        }
    }

    /// <summary>Stages the new CA and saves a copy of the current one, which may have expired. The new CA is not trusted yet.</summary>
    /// <param name="supplied">The new CA with its key; null to create a self-signed CA.</param>
    /// <exception cref="EtcdCertificateException">The staging folder has no usable current CA, so a rotation without an outage is
    /// impossible.</exception>
    public async Task BeginAsync(
        EtcdTopology topology, DateTimeOffset now, CancellationToken cancellationToken, SuppliedCa? supplied = null)
    {
        DateTimeOffset? end = CertificateDocument.TryRead(_files.ReadText(folder.CaCertificatePath) ?? "", out _)?.NotAfter;
        StagedCa.Pair current = folder.Ca.ReadPair(end < now ? end.Value : now);

        // Files that remain from an interrupted start were never used.
        DeleteFiles();
        Copy(folder.CaKeyPath, folder.CaPath(Old, ".key"));

        // The cluster may already trust the supplied CA as a further one, for example after an abandoned rotation.
        string? kept = supplied?.Choose(staged: null);
        IEnumerable<string> outgoing = Pem.Certificates(current.CertificatePem).Select(der => Pem.Write(Pem.Certificate, der));
        _files.WriteText(folder.CaPath(Old, ".crt"), string.Concat(outgoing.Where(pem => pem != kept)));
        if (supplied is not null)
        {
            new StagedCa(folder, New).Import(supplied, now, force: false);
            return;
        }

        // The two CAs have the same subject. A random serial number and a subject key identifier distinguish them, so set both, whatever
        // the topology's kubeadm version would do.
        KubeadmCertificateRules rules = KubeadmCertificateRules.Of(topology);
        rules = rules with
        {
            CaSerialIsRandom = true,
            SubjectKeyIdentifier = rules.SubjectKeyIdentifier ?? SubjectKeyIdentifierHash.Sha1,
        };
        await new StagedCa(folder, New).EnsureAsync(topology, now, cancellationToken, rules);
    }

    /// <summary>Updates the CA files for a phase, including each member's copy. Files that are up to date are not changed.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaNotFound</c>: the old or the new CA is missing; nothing was
    /// written.</exception>
    public void Enter(EtcdCaRotationPhase phase, EtcdTopology topology)
    {
        if (Names.FirstOrDefault(name => Certificate(name).Length == 0) is { } missing)
        {
            throw new EtcdCertificateException(EtcdError.CaNotFound, folder.CaPath(missing, ".crt"));
        }

        AdoptCaKey();
        if (phase == EtcdCaRotationPhase.RemoveOldCa && !isRollback)
        {
            _files.WriteText(folder.CaPath(Old, Dropped), "CA rotation: removal of the old CA from the hosts has started.\n");
        }

        string trusted = phase switch
        {
            EtcdCaRotationPhase.TrustBoth => OutgoingPem + TargetPem,
            EtcdCaRotationPhase.Reissue => TargetPem + OutgoingPem,
            _ => TargetPem,
        };
        Copy(folder.CaPath(phase == EtcdCaRotationPhase.TrustBoth ? _names.Outgoing : _names.Target, ".key"), folder.CaKeyPath);
        _files.WriteText(folder.CaCertificatePath, trusted);
        IEnumerable<string> copies = topology.Members.Select(m => folder.CertificatePath(m, KubeadmCertificates.CaName));
        foreach (string copy in copies.Where(_files.Exists))
        {
            _files.WriteText(copy, trusted);
        }
    }

    /// <summary>Ends the rotation. The key of the replaced CA is deleted too.</summary>
    public void DeleteFiles()
    {
        // The order is safe if interrupted. new-ca.crt goes first, because it marks a rotation in progress. old-ca.crt goes last, because
        // it shows the next command that the cleanup is unfinished.
        string[] inOrder = [New + ".crt", _names.Outgoing + ".key", _names.Target + ".key", Old + Dropped, Old + LockedOut, Old + ".crt"];
        foreach (string file in inOrder)
        {
            _files.Delete(folder.CaPath(file, ""));
        }
    }

    private string Certificate(string name) => _files.ReadText(folder.CaPath(name, ".crt")) ?? "";

    /// <summary>
    /// The operator can supply a missing CA key by saving it as ca.key. It is copied to old-ca.key or new-ca.key, whichever CA it matches,
    /// but never over an existing file.
    /// </summary>
    public void AdoptCaKey()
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

    // If the source is missing because the key is kept outside the staging folder, the destination is deleted.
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
