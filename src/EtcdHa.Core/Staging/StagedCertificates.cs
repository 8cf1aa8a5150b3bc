using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Staging;

/// <summary>The four leaf certificates of a member in a staging folder; the topology says SANs, key algorithm and validity.</summary>
internal sealed class StagedCertificates(StagingFolder folder, EtcdTopology topology, EtcdMember member, DateTimeOffset now)
{
    private readonly StagingFiles _files = folder.Files;

    /// <summary>Makes the certificates that are not there, and copies the CA's certificate beside them. Everything that is there is checked
    /// first, and nothing is written when it is refused, or after a cancellation. Keys are made in parallel on the thread pool, never on
    /// the caller's thread; several members may be worked on at once.</summary>
    /// <remarks>A key is written before its certificate. When a run was interrupted between the two, the next one makes the certificate for
    /// the key that is there (kubeadm stops with an error), so that no key is ever lost or replaced unasked. An interrupted replacement
    /// leaves an old certificate beside a new key; the next run says so and asks to be told to replace it.</remarks>
    /// <returns>Created when none of the four was there, Unchanged when all were right, else Updated; and the same for each.</returns>
    /// <exception cref="EtcdCertificateException"><c>CertificateSetWrong</c>: files that are there are not what the topology asks for,
    /// among them the three things kubeadm overlooks: no key, another's key, other SANs. <c>CertificateAuthorityKeyMissing</c>: a
    /// certificate must be made and the CA's key is not here. <c>CertificateAuthorityMissing</c>, or what is there cannot be the
    /// CA.</exception>
    /// <exception cref="EtcdTopologyException"><c>CertificateSanInvalid</c>.</exception>
    public Task<EtcdCertificateSet> EnsureAsync(CertificateReplacement replacement, CancellationToken cancellationToken)
        => Task.Run(() => MakeAsync(replacement, KubeadmCertificates.LeafNames, cancellationToken), cancellationToken);

    /// <summary>Replaces some of the four, with new keys, however they are; the others stay as they are, and what is missing is made,
    /// too.</summary>
    /// <param name="names">kubeadm's base names.</param>
    /// <exception cref="EtcdCertificateException">As <see cref="EnsureAsync"/>.</exception>
    public Task<EtcdCertificateSet> RenewAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
        => Task.Run(() => MakeAsync(CertificateReplacement.All, names, cancellationToken), cancellationToken);

    /// <summary>Says which certificates <see cref="EnsureAsync"/> would make without replacement, and refuses what it would refuse, but for
    /// keys that were removed: the hosts have them. Writes nothing.</summary>
    /// <returns>kubeadm's base names, in its order; with <see cref="KubeadmCertificates.CaName"/> first when the member has no copy
    /// of the CA's.</returns>
    public IReadOnlyList<string> Missing()
    {
        if (!folder.HasCertificates)
        {
            return [KubeadmCertificates.CaName, .. KubeadmCertificates.LeafNames];
        }

        StagedCa.Pair ca = folder.Ca.ReadPair(now);
        Leaf[] leaves = Inspect(ca);
        RefuseFindings(ca, leaves);
        RequirePermitted(ca, leaves.Where(leaf => !leaf.IsValid));
        string[] missing = [.. leaves.Where(leaf => !leaf.IsValid).Select(leaf => leaf.Profile.Name)];
        return missing.Length > 0 && !ca.HasKey ? throw NoCaKey(missing)
            : _files.Exists(folder.CertificatePath(member, KubeadmCertificates.CaName)) ? missing
            : [KubeadmCertificates.CaName, .. missing];
    }

    /// <summary>Refuses where those that are not right could not be replaced. Writes nothing.</summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateAuthorityKeyMissing</c>, <c>CertificateNamesForbidden</c>.</exception>
    public void RequireSigner()
    {
        StagedCa.Pair ca = folder.Ca.ReadPair(now);
        Leaf[] desired = [.. Inspect(ca, keysMayBeOnHost: false).Where(leaf => !leaf.IsValid)];
        RequirePermitted(ca, desired);
        if (desired.Length > 0 && !ca.HasKey)
        {
            throw NoCaKey(desired.Select(leaf => leaf.Profile.Name));
        }
    }

    /// <summary>Whether all four are there and right.</summary>
    public bool AreValid
        => folder.MissingCertificates(member).Count == 0 && Inspect(folder.Ca.ReadPair(now)).All(leaf => leaf.IsValid);

    /// <summary>The set when all four are there and right; null when some are missing.</summary>
    /// <param name="imported">Those that were just imported, for their status; others are Unchanged.</param>
    /// <exception cref="EtcdCertificateException"><c>CertificateSetWrong</c>, or the CA is missing or wrong.</exception>
    public EtcdCertificateSet? Find(IEnumerable<EtcdCertificate> imported)
    {
        if (folder.MissingCertificates(member).Count > 0)
        {
            return null;
        }

        StagedCa.Pair ca = folder.Ca.ReadPair(now);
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
        StagedCa.Pair ca = folder.Ca.ReadPair(now);
        bool replace = replacement != CertificateReplacement.None;
        Leaf[] leaves = Inspect(ca, keysMayBeOnHost: !replace);
        if (!replace)
        {
            Refuse(ca, leaves);
        }

        Leaf[] desired =
        [
            .. leaves.Where(leaf => replacement == CertificateReplacement.All
                ? leaf.Pem is null || names.Contains(leaf.Profile.Name) : !leaf.IsValid),
        ];
        RequirePermitted(ca, desired);
        PemWithKey[] made = await IssueAsync(desired, replacement, cancellationToken)
            .OrDispose(cancellationToken).ConfigureAwait(false);
        try
        {
            EtcdChange copy =
                _files.WriteText(folder.CertificatePath(member, KubeadmCertificates.CaName), ca.CertificatePem, replace);
            return Describe([.. leaves.Select(leaf => Write(leaf, Array.Find(made, m => m.Profile == leaf.Profile), replace))], copy);
        }
        finally
        {
            KeyMaking.DisposeAll(made);
        }
    }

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

        var rules = KubeadmCertificateRules.Of(topology);
        using IssuingCa issuer = folder.Ca.Issuer() ?? throw NoCaKey(leaves.Select(l => l.Profile.Name));
        return await KeyMaking.AllOrNone(leaves.Select(leaf => Task.Run(
            () =>
            {
                bool keepsKey = leaf.AwaitsCertificate && replacement != CertificateReplacement.All;
                using PrivateKey key = (keepsKey ? folder.ReadKey(folder.KeyPath(member, leaf.Profile.Name), out _) : null)
                    ?? folder.NewKey(topology.KeyAlgorithm);
                return CertificateFactory.CreateLeaf(leaf.Profile, issuer, key, now, topology.CertificateValidity, rules);
            },
            cancellationToken))).ConfigureAwait(false);
    }

    // kubeadm signs them all the same, and then nobody accepts them.
    private void RequirePermitted(StagedCa.Pair ca, IEnumerable<Leaf> leaves)
    {
        if (CertificateChecks.WhyNotToSign(ca.CertificatePem, leaves.Select(leaf => leaf.Profile)) is { } reason)
        {
            throw new EtcdCertificateException(EtcdError.CertificateNamesForbidden, member, folder.CaCertificatePath, reason);
        }
    }

    private EtcdCertificateException NoCaKey(IEnumerable<string> desired)
        => new(EtcdError.CertificateAuthorityKeyMissing, folder.CaKeyPath, member.Name,
            string.Join(", ", desired));

    private Leaf[] Inspect(StagedCa.Pair ca, bool keysMayBeOnHost = true)
    {
        bool keysWereRemoved = keysMayBeOnHost && folder.KeysWereRemoved(member);
        return [.. KubeadmCertificates.LeavesOf(topology, member).Select(profile => Inspect(profile, ca, keysWereRemoved))];
    }

    private Leaf Inspect(CertificateProfile profile, StagedCa.Pair ca, bool keysWereRemoved)
    {
        string? pem = _files.ReadText(folder.CertificatePath(member, profile.Name));
        using PrivateKey? key = folder.ReadKey(folder.KeyPath(member, profile.Name), out CertificateKey? publicHalf);
        CertificateKey? compared = keysWereRemoved ? CertificateKey.NotInspected : publicHalf;
        IReadOnlyList<string> findings =
            pem is not null ? CertificateChecks.CheckLeaf(pem, compared, ca.CertificatePem, profile, topology.KeyAlgorithm, now)
            : publicHalf is null ? []
            : key is null ? [publicHalf.Problem!]
            : key.Algorithm != topology.KeyAlgorithm ? [$"it has no certificate, and {WrongAlgorithm(key, topology)}"]
            : [];
        return new Leaf(profile, pem, publicHalf is not null, findings);
    }

    internal static string WrongAlgorithm(PrivateKey key, EtcdTopology topology)
        => $"its algorithm is {key.AlgorithmName}, the topology asks for {topology.KeyAlgorithm.KubeadmName()}";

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
        string? copy = _files.ReadText(folder.CertificatePath(member, KubeadmCertificates.CaName));
        string[] wrong =
        [
            .. copy is null || copy == ca.CertificatePem ? Array.Empty<string>()
                : [$"{KubeadmCertificates.CaCertificateFile}: it is not the staging folder's CA"],
            .. leaves.Where(leaf => leaf.Findings.Count > 0).Select(leaf =>
                $"{(leaf.Pem is null ? leaf.Profile.KeyFile : leaf.Profile.CertificateFile)}: {string.Join("; ", leaf.Findings)}"),
        ];
        if (wrong.Length > 0)
        {
            string list = string.Concat(wrong.Select(w => "\n  " + w));
            throw new EtcdCertificateException(EtcdError.CertificateSetWrong, member, folder.CertificatesFolder(member), list);
        }
    }

    private EtcdCertificateSet Describe(IReadOnlyList<EtcdCertificate> certificates, EtcdChange authorityCopy) => new()
    {
        Topology = topology,
        Member = member,
        StagingPath = folder.Path,
        Path = folder.CertificatesFolder(member),
        Certificates = certificates,
        Status = certificates.All(c => c.Status == EtcdChange.Created) ? EtcdChange.Created
            : authorityCopy == EtcdChange.Unchanged && certificates.All(c => c.Status == EtcdChange.Unchanged) ? EtcdChange.Unchanged
            : EtcdChange.Updated,
    };

    private EtcdCertificate Describe(CertificateProfile profile, string pem, EtcdChange status)
        => CertificateDocument.TryRead(pem, out _)!.Describe(
            profile.Name, folder.CertificatePath(member, profile.Name), folder.KeyPath(member, profile.Name), status);

    private sealed record Leaf(CertificateProfile Profile, string? Pem, bool HasKey, IReadOnlyList<string> Findings)
    {
        public bool IsValid => Pem is not null && Findings.Count == 0;

        /// <summary>An interrupted run left a key that a certificate can be made for.</summary>
        public bool AwaitsCertificate => Pem is null && HasKey && Findings.Count == 0;
    }
}
