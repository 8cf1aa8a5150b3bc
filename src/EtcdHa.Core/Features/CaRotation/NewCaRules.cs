using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Decides whether a rotation can lead to the CA that the operator supplies, and says what the new CA means.</summary>
internal static class NewCaRules
{
    /// <summary>Returns the certificate of the new CA, in PEM format.</summary>
    /// <param name="current">The CAs that the cluster trusts, starting with the signing CA.</param>
    /// <exception cref="EtcdCertificateException"><c>NewCaKeyMissing</c>, <c>NewCaIsCurrent</c>, <c>NewCaIssuedCurrent</c>,
    /// <c>CertificateNamesForbidden</c>, and the errors of <see cref="StagedCa"/>.</exception>
    public static string Require(
        SuppliedCa supplied, IReadOnlyList<CertificateDocument> current, EtcdTopology topology, StagingFolder folder, DateTimeOffset now)
    {
        string pem = supplied.Choose(staged: null);
        supplied.RequireValid(pem, now, isInUse: false);
        CertificateDocument ca = CertificateDocument.TryRead(pem, out _)!;
        if (current.Count > 0 && current[0].Sha256 == ca.Sha256)
        {
            throw new EtcdCertificateException(EtcdError.NewCaIsCurrent, supplied.Path, TrustedCas.List([ca]), topology);
        }

        if (supplied.Key is null)
        {
            throw new EtcdCertificateException(EtcdError.NewCaKeyMissing, supplied.Path, TrustedCas.Names([ca]));
        }

        // A test connection would not show this, because only a client that sends the old CA along keeps its access.
        if (current.FirstOrDefault(old => old.IsSignedBy(ca) && !old.HasKeyOf(ca)) is { } below)
        {
            throw new EtcdCertificateException(EtcdError.NewCaIssuedCurrent, TrustedCas.Names([ca]), TrustedCas.Names([below]));
        }

        foreach (EtcdMember member in topology.Members)
        {
            if (CertificateChecks.NameConstraintViolation(pem, ProfilesOf(topology, member, folder)) is { } reason)
            {
                throw new EtcdCertificateException(EtcdError.CertificateNamesForbidden, member, supplied.Path, reason);
            }
        }

        return pem;
    }

    /// <summary>A resumed rotation needs no files, but the same command must work again.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaRotationHasOtherCa</c>.</exception>
    public static void RequireStaged(SuppliedCa supplied, string stagedPem, CommandLine resume)
    {
        if (supplied.Choose(stagedPem) != stagedPem)
        {
            string staged = TrustedCas.List(CertificateDocument.ReadAll(stagedPem).OfType<CertificateDocument>());
            throw new EtcdCertificateException(EtcdError.CaRotationHasOtherCa, staged, supplied.Path, resume, resume.Append("-Undo"));
        }
    }

    /// <summary>A rotation is allowed if the cluster already admits those clients, because it then makes nothing worse.</summary>
    /// <param name="kubernetesCas">The client CAs of the API servers.</param>
    /// <exception cref="EtcdCertificateException"><c>NewCaAdmitsKubernetesClients</c>.</exception>
    public static void RequireSeparate(
        CertificateDocument ca, IReadOnlyList<CertificateDocument> current, IEnumerable<CertificateDocument> kubernetesCas)
    {
        if (kubernetesCas.FirstOrDefault(GainsAccess) is { } shared)
        {
            throw new EtcdCertificateException(EtcdError.NewCaAdmitsKubernetesClients, TrustedCas.Names([ca]), TrustedCas.Names([shared]));
        }

        bool GainsAccess(CertificateDocument client)
            => TrustedCas.Admits(ca, client) && !current.Any(old => TrustedCas.Admits(old, client));
    }

    /// <param name="kubernetesCas">The client CAs of the API servers.</param>
    public static IEnumerable<string> Warnings(
        CertificateDocument ca, IReadOnlyList<CertificateDocument> current, IEnumerable<CertificateDocument> kubernetesCas)
    {
        if (current.Any(old => old.HasKeyOf(ca)))
        {
            yield return "The new CA has the same key as the old CA, so the rotation does not help if a private key was exposed.";
        }

        if (kubernetesCas.FirstOrDefault(client => TrustedCas.Admits(ca, client)) is { } shared)
        {
            yield return $"With the new CA, etcd still accepts certificates from Kubernetes' client CA {TrustedCas.Names([shared])}. "
                + "Every kubelet, and every user with a client certificate, can bypass RBAC and has full access to etcd.";
        }
    }

    // A reissued client certificate keeps the SANs of the old one.
    private static IEnumerable<CertificateProfile> ProfilesOf(EtcdTopology topology, EtcdMember member, StagingFolder folder)
    {
        foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(topology, member))
        {
            yield return profile;
            if (StagedMember.ReadCertificate(folder, folder.CertificatePath(member, profile.Name))?.Document is { } old)
            {
                yield return profile.Renewing(old);
            }
        }
    }
}
