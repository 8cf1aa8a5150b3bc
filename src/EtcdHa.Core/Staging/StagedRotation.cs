using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// A CA that takes the place of another one. While it does, each has files of its own beside the CA's, <c>pki/etcd/old-ca.{crt,key}</c> and
/// <c>new-ca.{crt,key}</c>, so that every part can be done again, from any workstation that has the folder, and taken back. Who signs and
/// who is trusted stands in <c>ca.key</c> and <c>ca.crt</c>, as always: of several certificates the first is the one that signs.
/// </summary>
/// <param name="isRollback">True: the new CA makes way for the old one again.</param>
internal sealed class StagedRotation(StagingFolder folder, bool isRollback = false)
{
    /// <summary>Extension of the file that tells of <see cref="WasOldDropped"/>.</summary>
    public const string Dropped = ".dropped";

    private const string Old = "etcd/old-ca";
    private const string New = "etcd/new-ca";

    private readonly StagingFiles _files = folder.Files;
    private readonly (string Coming, string Leaving) _names = isRollback ? (Old, New) : (New, Old);

    /// <summary>Base names of the two CAs' files.</summary>
    public static IReadOnlyList<string> Names { get; } = [Old, New];

    /// <summary>The CA that is to remain.</summary>
    public StagedCa Target => new(folder, _names.Coming);

    /// <summary>The CA that goes.</summary>
    public StagedCa Outgoing => new(folder, _names.Leaving);

    public string TargetPem => Certificate(_names.Coming);
    public string OutgoingPem => Certificate(_names.Leaving);

    /// <summary>The pass that was begun last, whether or not it came to its end; null: no rotation is under way.</summary>
    public EtcdAuthorityPass? Begun
    {
        get
        {
            // The new CA's certificate is written last, and goes first.
            if (Certificate(New).Length == 0)
            {
                return null;
            }

            string trusted = _files.ReadText(folder.CaCertificatePath) ?? "";
            return trusted == TargetPem ? EtcdAuthorityPass.Drop
                : trusted.StartsWith(TargetPem, StringComparison.Ordinal) ? EtcdAuthorityPass.Leaves
                : EtcdAuthorityPass.Trust;
        }
    }

    /// <summary>True when the old CA has made way, and only what it left here was not deleted any more.</summary>
    public bool HasEnded => Begun is null && CertificateDocument.TryRead(Certificate(Old), out _) is { } old
        && CertificateDocument.TryRead(_files.ReadText(folder.CaCertificatePath) ?? "", out _)?.Sha256 != old.Sha256;

    /// <summary>False when the old CA's key is elsewhere, or lost.</summary>
    public bool HasOldKey => _files.Exists(folder.CaPath(Old, ".key"));

    /// <summary>True once the last pass was begun, also on the way back from it: a process may have started with the new CA alone, whatever
    /// its files hold by now.</summary>
    public bool WasOldDropped => _files.Exists(folder.CaPath(Old, Dropped));

    /// <summary>Refuses a rotation whose CA could not sign.</summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateAuthorityKeyMissing</c>.</exception>
    public void RequireKey(EtcdTopology topology)
    {
        Keep();
        string key = folder.CaPath(_names.Coming, ".key");
        if (!_files.Exists(key))
        {
            throw new EtcdCertificateException(
                EtcdError.CertificateAuthorityKeyMissing, key, topology, string.Join(", ", KubeadmCertificates.LeafNames));
        }
    }

    /// <summary>Makes a new CA and puts the one there is beside it, which may have ended. Nobody trusts the new one yet.</summary>
    /// <exception cref="EtcdCertificateException">There is no CA that could be replaced without an outage.</exception>
    public async Task BeginAsync(EtcdTopology topology, DateTimeOffset now, CancellationToken cancellationToken)
    {
        DateTimeOffset? end = CertificateDocument.TryRead(_files.ReadText(folder.CaCertificatePath) ?? "", out _)?.NotAfter;
        StagedCa.Pair current = folder.Ca.ReadPair(end < now ? end.Value : now);

        // Whatever an interrupted beginning left was never used.
        Forget();
        Copy(folder.CaKeyPath, folder.CaPath(Old, ".key"));
        _files.WriteText(
            folder.CaPath(Old, ".crt"),
            string.Concat(Pem.Certificates(current.CertificatePem).Select(der => Pem.Write(Pem.Certificate, der))));

        // Two CAs of one name are told apart by these alone, which kubeadm did not always write.
        KubeadmCertificateRules rules = KubeadmCertificateRules.Of(topology);
        rules = rules with
        {
            CaSerialIsRandom = true,
            SubjectKeyIdentifier = rules.SubjectKeyIdentifier ?? SubjectKeyIdentifierHash.Sha1,
        };
        await new StagedCa(folder, New).EnsureAsync(topology, now, cancellationToken, rules);
    }

    /// <summary>Makes the folder's CA, and the members' copies of its certificate, what they are in a pass; does nothing when they
    /// are.</summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateAuthorityMissing</c>: one of the two is not here; nothing was
    /// written.</exception>
    public void Enter(EtcdAuthorityPass pass, EtcdTopology topology)
    {
        if (Names.FirstOrDefault(name => Certificate(name).Length == 0) is { } missing)
        {
            throw new EtcdCertificateException(EtcdError.CertificateAuthorityMissing, folder.CaPath(missing, ".crt"));
        }

        Keep();
        if (pass == EtcdAuthorityPass.Drop && !isRollback)
        {
            _files.WriteText(folder.CaPath(Old, Dropped), "Hosts were given the new CA alone.\n");
        }

        string trusted = pass switch
        {
            EtcdAuthorityPass.Trust => OutgoingPem + TargetPem,
            EtcdAuthorityPass.Leaves => TargetPem + OutgoingPem,
            _ => TargetPem,
        };
        Copy(folder.CaPath(pass == EtcdAuthorityPass.Trust ? _names.Leaving : _names.Coming, ".key"), folder.CaKeyPath);
        _files.WriteText(folder.CaCertificatePath, trusted);
        IEnumerable<string> copies = topology.Members.Select(m => folder.CertificatePath(m, KubeadmCertificates.CaName));
        foreach (string copy in copies.Where(_files.Exists))
        {
            _files.WriteText(copy, trusted);
        }
    }

    /// <summary>Ends it: the key of the CA that went is gone.</summary>
    public void Forget()
    {
        // Without the new CA's certificate no rotation is under way, and nothing takes a key from here any more. The old one's is last: it
        // tells that something is left to delete.
        string[] inOrder = [New + ".crt", _names.Leaving + ".key", _names.Coming + ".key", Old + Dropped, Old + ".crt"];
        foreach (string file in inOrder)
        {
            _files.Delete(folder.CaPath(file, ""));
        }
    }

    private string Certificate(string name) => _files.ReadText(folder.CaPath(name, ".crt")) ?? "";

    // Whoever was told that the CA's key is missing puts it where the CA's is.
    private void Keep()
    {
        if (folder.ReadPublicHalf(folder.CaKeyPath) is not { } key)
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

    // A key that is kept elsewhere is in neither place.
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
