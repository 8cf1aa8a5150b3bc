using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The four leaf certificates of a member in a staging folder. The topology specifies their SANs, key algorithm and validity.
/// </summary>
internal sealed class StagedCertificates(StagingFolder folder, EtcdTopology topology, EtcdMember member, DateTimeOffset now)
{
    private readonly StagingFiles _files = folder.Files;

    /// <summary>The certificates that are being renewed, by name. Their replacements keep their subjects and SANs.</summary>
    public IReadOnlyDictionary<string, CertificateDocument> Templates { get; init; } = new Dictionary<string, CertificateDocument>();

    /// <summary>
    /// Issues the missing certificates, and copies the CA certificate next to them. No file is written if the existing files are invalid or
    /// the call is canceled. Keys are generated in parallel on the thread pool. Calls for several members may run concurrently.
    /// </summary>
    /// <remarks>Each key is written before its certificate. After an interruption, the next call issues the certificate for that key,
    /// whereas kubeadm would fail. An existing key is replaced only if <paramref name="replacement"/> says so. An interrupted replacement
    /// leaves a mismatch, which the next call reports; the operator must then request the replacement again.</remarks>
    /// <returns>The status is Created if none of the four certificates existed, Unchanged if all were valid, and otherwise
    /// Updated.</returns>
    /// <exception cref="EtcdCertificateException"><c>CertificateSetInvalid</c>: existing certificate files are invalid or do not match the
    /// topology. Unlike kubeadm, this method also detects a missing key, a mismatched key, and wrong SANs. <c>CaKeyMissing</c>: a
    /// certificate must be issued, but the CA key is not in the staging folder. <c>CaNotFound</c>: the staging folder has no CA. This
    /// exception is also thrown if the CA in the staging folder is invalid.</exception>
    /// <exception cref="EtcdTopologyException"><c>CertificateSanInvalid</c>: a SAN is not a valid IP address or DNS name.</exception>
    public Task<EtcdCertificateSet> EnsureAsync(CertificateReplacement replacement, CancellationToken cancellationToken)
        => Task.Run(() => MakeAsync(replacement, KubeadmCertificates.LeafNames, cancellationToken), cancellationToken);

    /// <summary>
    /// Reissues the named certificates with new keys, even if they are valid. Also issues missing certificates, and keeps all others.
    /// </summary>
    /// <param name="names">The certificates to reissue. Each name is a kubeadm file name without its extension, such as
    /// <c>etcd/server</c>.</param>
    /// <exception cref="EtcdCertificateException">See <see cref="EnsureAsync"/>.</exception>
    public Task<EtcdCertificateSet> RenewAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
        => Task.Run(() => MakeAsync(CertificateReplacement.All, names, cancellationToken), cancellationToken);

    /// <summary>Returns the certificates that are missing, or whose SANs were edited in the topology. Changes nothing.</summary>
    /// <returns>The names of the missing certificates, such as <c>etcd/server</c>, in the order in which kubeadm creates them. If the
    /// member's copy of the CA certificate is missing, the list starts with <see cref="KubeadmCertificates.CaName"/>.</returns>
    public IReadOnlyList<string> ToIssue()
    {
        if (!folder.HasCertificates)
        {
            return [KubeadmCertificates.CaName, .. KubeadmCertificates.LeafNames];
        }

        StagedCa.Pair ca = folder.Ca.ReadPair(topology, now);
        Leaf[] leaves = Inspect(ca);
        RefuseFindings(ca, [.. leaves.Where(leaf => !PredatesEdit(leaf))]);
        RequirePermitted(ca, leaves.Where(leaf => !leaf.IsValid));

        // An external CA often adds SANs, and would add them again.
        string[] missing =
            [.. leaves.Where(leaf => !leaf.IsValid || (ca.HasKey && HasRemovedSan(leaf))).Select(leaf => leaf.Profile.Name)];
        if (missing.Length > 0 && !ca.HasKey)
        {
            throw NoCaKey(missing);
        }

        // The staging folder has either all of a member's keys or none.
        missing = missing.Length > 0 && folder.KeysWereRemoved(member) ? [.. KubeadmCertificates.LeafNames] : missing;
        bool hasCaCopy = _files.Exists(folder.CertificatePath(member, KubeadmCertificates.CaName));
        return hasCaCopy ? missing : [KubeadmCertificates.CaName, .. missing];
    }

    /// <summary>Throws if the staged CA cannot issue the invalid or missing certificates. Writes nothing.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaKeyMissing</c>, <c>CertificateNamesForbidden</c>.</exception>
    public void RequireSigner()
    {
        StagedCa.Pair ca = folder.Ca.ReadPair(topology, now);
        Leaf[] toIssue = [.. Inspect(ca, keysMayBeOnHost: false).Where(leaf => !leaf.IsValid)];
        RequirePermitted(ca, toIssue);
        if (toIssue.Length == 0)
        {
            return;
        }

        member.RequireIssuable(topology);
        if (!ca.HasKey)
        {
            throw NoCaKey(toIssue.Select(leaf => leaf.Profile.Name));
        }
    }

    public bool AreValid
        => folder.MissingCertificates(member).Count == 0 && Inspect(folder.Ca.ReadPair(topology, now)).All(leaf => leaf.IsValid);

    /// <summary>Whether some existing files are invalid.</summary>
    public bool HasInvalidFiles
    {
        get
        {
            StagedCa.Pair ca = folder.Ca.ReadPair(topology, now);
            return Findings(ca, Inspect(ca)).Length > 0;
        }
    }

    /// <summary>Returns null if a certificate is missing, and throws if one is invalid.</summary>
    /// <param name="imported">The certificates that were just imported. They keep their status, and the others are Unchanged.</param>
    /// <exception cref="EtcdCertificateException"><c>CertificateSetInvalid</c>, or the CA is missing or invalid.</exception>
    public EtcdCertificateSet? Find(IEnumerable<EtcdCertificate> imported)
    {
        if (folder.MissingCertificates(member).Count > 0)
        {
            return null;
        }

        StagedCa.Pair ca = folder.Ca.ReadPair(topology, now);
        Leaf[] leaves = Inspect(ca);
        RefuseFindings(ca, leaves);
        Dictionary<string, EtcdChange> changes = imported.GroupBy(c => c.Name).ToDictionary(g => g.Key, g => g.Last().Status);
        return Describe(
            [.. leaves.Select(l => Describe(l.Profile, l.Pem!, changes.GetValueOrDefault(l.Profile.Name, EtcdChange.Unchanged)))],
            EtcdChange.Unchanged);
    }

    private async Task<EtcdCertificateSet> MakeAsync(
        CertificateReplacement replacement, IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        StagedCa.Pair ca = folder.Ca.ReadPair(topology, now);
        bool replace = replacement != CertificateReplacement.None;
        Leaf[] leaves = Inspect(ca, keysMayBeOnHost: !replace);
        if (replacement == CertificateReplacement.All)
        {
            leaves = [.. leaves.ExceptBy(folder.UnusedCertificates(member).Except(names), leaf => leaf.Profile.Name)];
        }

        if (!replace)
        {
            Refuse(ca, leaves);
        }

        Leaf[] toIssue =
        [
            .. leaves.Where(leaf => replacement == CertificateReplacement.All
                ? leaf.Pem is null || names.Contains(leaf.Profile.Name) : !leaf.IsValid),
        ];
        RequirePermitted(ca, toIssue);
        PemWithKey[] made = await IssueAsync(toIssue, replacement, cancellationToken)
            .OrDispose(cancellationToken).ConfigureAwait(false);
        try
        {
            EtcdChange copy =
                _files.WriteText(folder.CertificatePath(member, KubeadmCertificates.CaName), ca.CertificatePem, replace);
            return Describe([.. leaves.Select(leaf => Write(leaf, MadeFor(leaf, made), replace))], copy);
        }
        finally
        {
            KeyGeneration.DisposeAll(made);
        }
    }

    // If the member presents one file to clients and to peers, the staging folder has the same certificate under both names.
    private PemWithKey? MadeFor(Leaf leaf, PemWithKey[] made) => leaf.Profile.ServerAuth && member.HasOneCertificate(topology)
        ? Array.Find(made, m => m.Profile.ServerAuth)
        : Array.Find(made, m => m.Profile.Name == leaf.Profile.Name);

    private EtcdCertificate Write(Leaf leaf, PemWithKey? made, bool replace)
    {
        string keyPath = folder.KeyPath(member, leaf.Profile.Name);
        EtcdChange status = EtcdChange.Unchanged;
        if (made is not null)
        {
            _files.Write(keyPath, made.KeyPem.Span, secret: true, replace || leaf.AwaitsCertificate);
            status = _files.WriteText(folder.CertificatePath(member, leaf.Profile.Name), made.Pem, replace);
        }

        _files.Protect(keyPath);
        return Describe(leaf.Profile, made?.Pem ?? leaf.Pem!, status);
    }

    private async Task<PemWithKey[]> IssueAsync(
        Leaf[] leaves, CertificateReplacement replacement, CancellationToken cancellationToken)
    {
        if (leaves.Length == 0)
        {
            return [];
        }

        member.RequireIssuable(topology);

        var rules = KubeadmCertificateRules.Of(topology);
        using IssuingCa issuer = folder.Ca.Issuer() ?? throw NoCaKey(leaves.Select(l => l.Profile.Name));
        return await KeyGeneration.AllOrNone(leaves.Select(leaf => Task.Run(
            () =>
            {
                bool keepsKey = leaf.AwaitsCertificate && replacement != CertificateReplacement.All;
                using PrivateKey key = (keepsKey ? folder.ReadKey(folder.KeyPath(member, leaf.Profile.Name), out _) : null)
                    ?? folder.NewKey(topology.EncryptionAlgorithm);
                CertificateProfile profile =
                    Templates.TryGetValue(leaf.Profile.Name, out CertificateDocument? old) ? leaf.Profile.Renewing(old) : leaf.Profile;
                return CertificateFactory.CreateLeaf(profile, issuer, key, now, topology.CertificateValidityPeriod, rules);
            },
            cancellationToken))).ConfigureAwait(false);
    }

    // Whether only the SANs or the key algorithm differ from the topology.
    private bool PredatesEdit(Leaf leaf)
    {
        if (leaf.Document is not { } certificate)
        {
            return false;
        }

        // A certificate without the member's address is not an older one of this member, but a wrong file.
        IReadOnlyList<AlternativeName> names = certificate.Extensions.AlternativeNames;
        bool lacksSans = names.Any(name => name.Value == member.Address) && leaf.Profile.RequiredNames.Except(names).Any();
        string?[] edits =
        [
            CertificateChecks.WrongAlgorithm(certificate, topology.EncryptionAlgorithm),
            .. lacksSans ? ProfileComparison.Differences(certificate.Extensions, leaf.Profile, isStrict: false) : [],
        ];
        return leaf.Findings.All(finding => edits.Contains(finding));
    }

    // An imported certificate has no key here, and may have SANs that are in use although no topology has ever listed them.
    private bool HasRemovedSan(Leaf leaf)
    {
        if (leaf is not { Profile.ServerAuth: true, Document.Extensions.AlternativeNames: var names }
            || !names.Except(leaf.Profile.AlternativeNames).Any())
        {
            return false;
        }

        EtcdTopology? applied = StagedTopology.Find(folder.Path);
        IReadOnlyList<AlternativeName> listed = applied?.Members.FirstOrDefault(old => old.Name == member.Name) is { } before
            ? KubeadmCertificates.LeafOf(applied, before, leaf.Profile.Name).AlternativeNames
            : [];
        return names.Except(leaf.Profile.AlternativeNames)
            .Any(name => name.Kind is AlternativeName.Dns or AlternativeName.IP && (leaf.HasKey || listed.Contains(name)));
    }

    // Rejects SANs that the CA's name constraints forbid. kubeadm would sign such a certificate, but every TLS peer would reject it.
    private void RequirePermitted(StagedCa.Pair ca, IEnumerable<Leaf> leaves)
    {
        if (CertificateChecks.NameConstraintViolation(ca.CertificatePem, leaves.Select(leaf => leaf.Profile)) is { } reason)
        {
            throw new EtcdCertificateException(EtcdError.CertificateNamesForbidden, member, folder.CaCertificatePath, reason);
        }
    }

    // The advice covers the other members too, because each visit to an external CA can take days.
    private EtcdCertificateException NoCaKey(IEnumerable<string> toIssue)
    {
        IEnumerable<EtcdMember> others = topology.Members.Where(m => !folder.Certificates(topology, m, now).AreValid);
        return folder.Ca.KeyMissing(topology, member.Name, toIssue, [.. others.UnionBy([member], m => m.Name)]);
    }

    private Leaf[] Inspect(StagedCa.Pair ca, bool keysMayBeOnHost = true)
    {
        bool keysWereRemoved = keysMayBeOnHost && folder.KeysWereRemoved(member);
        return
        [
            .. KubeadmCertificates.LeavesOf(topology, member)
            .ExceptBy(keysWereRemoved ? folder.UnusedCertificates(member) : [], p => p.Name)
                .Select(profile => Inspect(profile, ca, keysWereRemoved)),
        ];
    }

    private Leaf Inspect(CertificateProfile profile, StagedCa.Pair ca, bool keysWereRemoved)
    {
        string? pem = _files.ReadText(folder.CertificatePath(member, profile.Name));
        using PrivateKey? key = folder.ReadKey(folder.KeyPath(member, profile.Name), out CertificateKey? publicHalf);
        CertificateKey? compared = keysWereRemoved ? CertificateKey.NotInspected : publicHalf;
        IReadOnlyList<string> findings = pem is null
            ? FindingsOfLoneKey(key, publicHalf)
            : CertificateChecks.CheckLeaf(
                pem, compared, ca.CertificatePem, profile, keysWereRemoved ? null : topology.EncryptionAlgorithm, now,
                isInUse: keysWereRemoved);
        return new Leaf(profile, pem, publicHalf is not null, findings);
    }

    private string[] FindingsOfLoneKey(PrivateKey? key, CertificateKey? publicHalf)
    {
        if (publicHalf is null)
        {
            return [];
        }

        if (key is null)
        {
            return [publicHalf.Problem!];
        }

        return key.Algorithm == topology.EncryptionAlgorithm
            ? []
            : [$"the private key has no certificate, and {WrongAlgorithm(key, topology)}"];
    }

    internal static string WrongAlgorithm(PrivateKey key, EtcdTopology topology)
        => $"the key algorithm is {key.AlgorithmName}, but the topology specifies {topology.EncryptionAlgorithm.KubeadmName()}";

    private void Refuse(StagedCa.Pair ca, Leaf[] leaves)
    {
        if (folder.KeysWereRemoved(member))
        {
            throw new EtcdCertificateException(EtcdError.CertificateKeysRemoved, member, folder.CertificatesFolder(member));
        }

        RefuseFindings(ca, leaves);
    }

    private void RefuseFindings(StagedCa.Pair ca, Leaf[] leaves)
    {
        if (Findings(ca, leaves) is { Length: > 0 } wrong)
        {
            Message list = string.Concat(wrong.Select(w => "\n  " + w));
            throw new EtcdCertificateException(EtcdError.CertificateSetInvalid, member, folder.CertificatesFolder(member), list);
        }
    }

    private string[] Findings(StagedCa.Pair ca, Leaf[] leaves)
    {
        string? copy = _files.ReadText(folder.CertificatePath(member, KubeadmCertificates.CaName));
        return
        [
            .. copy is null || copy == ca.CertificatePem ? Array.Empty<string>()
                : [$"{KubeadmCertificates.CaCertificateFile}: the certificate differs from the staging folder's CA"],
            .. leaves.Where(leaf => leaf.Findings.Count > 0).Select(leaf =>
                $"{(leaf.Pem is null ? leaf.Profile.KeyFile : leaf.Profile.CertificateFile)}: {string.Join("; ", leaf.Findings)}"),
        ];
    }

    private EtcdCertificateSet Describe(IReadOnlyList<EtcdCertificate> certificates, EtcdChange caCopy) => new()
    {
        Topology = topology,
        Member = member,
        StagingPath = folder.Path,
        Path = folder.CertificatesFolder(member),
        Certificates = certificates,
        Issuer = StagedMember.ReadCa(folder)?.Document?.CommonName ?? "",
        Status = StatusOf(certificates, caCopy),
    };

    private static EtcdChange StatusOf(IReadOnlyList<EtcdCertificate> certificates, EtcdChange caCopy)
    {
        if (certificates.All(c => c.Status == EtcdChange.Created))
        {
            return EtcdChange.Created;
        }

        bool isUnchanged = caCopy == EtcdChange.Unchanged && certificates.All(c => c.Status == EtcdChange.Unchanged);
        return isUnchanged ? EtcdChange.Unchanged : EtcdChange.Updated;
    }

    private EtcdCertificate Describe(CertificateProfile profile, string pem, EtcdChange status)
        => CertificateDocument.TryRead(pem, out _)!.Describe(
            profile.Name, folder.CertificatePath(member, profile.Name), folder.KeyPath(member, profile.Name), status);

    private sealed record Leaf(CertificateProfile Profile, string? Pem, bool HasKey, IReadOnlyList<string> Findings)
    {
        public CertificateDocument? Document => Pem is null ? null : CertificateDocument.TryRead(Pem, out _);

        public bool IsValid => Pem is not null && Findings.Count == 0;

        /// <summary>A cmdlet that is interrupted after writing the key leaves a key without a certificate.</summary>
        public bool AwaitsCertificate => Pem is null && HasKey && Findings.Count == 0;
    }
}
