using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>Runs on every golden case that has certificates. New cases are found automatically.</summary>
public class GoldenCertificateTests
{
    // EtcdHa supports Kubernetes v1.13.0 and later.
    public static IEnumerable<TheoryDataRow<string>> Cases()
        => GoldenCase.WithCertificates.Where(name => new GoldenCase(name).Kubeadm.IsSince(13))
            .Select(name => new TheoryDataRow<string>(name));

    [Theory]
    [MemberData(nameof(Cases))]
    public void Every_certificate_matches_kubeadm_in_all_nonrandom_bytes(string name)
    {
        Assert.All(Outlines(new GoldenCase(name)), o => Assert.Equal(o.Theirs, o.Ours));
    }

    /// <summary>The outlines of a case's five certificates as kubeadm and EtcdHa create them, by base name.</summary>
    internal static IEnumerable<(string Name, string Theirs, string Ours)> Outlines(GoldenCase golden)
    {
        EtcdTopology topology = golden.CertificateTopology();
        KubeadmCertificateRules rules = KubeadmCertificateRules.Of(topology);
        using PemWithKey ca = CertificateFactory.CreateCa(
            topology.EncryptionAlgorithm, Make.Now, topology.CaCertificateValidityPeriod, rules, algorithm => Make.SharedKey(algorithm, 0));
        using IssuingCa issuer = Make.Issuer(ca);
        string theirCa = golden.Certificate(KubeadmCertificates.CaName);
        List<(string Name, string Theirs, string Ours)> outlines =
            [(KubeadmCertificates.CaName, DerOutline.OfCa(theirCa), DerOutline.OfCa(ca.Pem))];
        using PrivateKey key = Make.SharedKey(topology.EncryptionAlgorithm, 1);
        foreach (CertificateProfile profile in golden.Leaves())
        {
            // kubeadm created each leaf in a separate process, some time after the CA.
            using PemWithKey leaf =
                CertificateFactory.CreateLeaf(profile, issuer, key, Make.Now.AddSeconds(2), topology.CertificateValidityPeriod, rules);
            outlines.Add((
                profile.Name,
                DerOutline.OfLeaf(golden.Certificate(profile.Name), theirCa, rules.LeafBackdating is null),
                DerOutline.OfLeaf(leaf.Pem, ca.Pem, rules.LeafBackdating is null)));
        }

        return outlines;
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_CA_key_identifier_uses_the_hash_of_its_kubeadm_version(string name)
    {
        var golden = new GoldenCase(name);
        EtcdTopology known = golden.CertificateTopology();
        using X509Certificate2 ca =
            X509CertificateLoader.LoadCertificate(Pem.Certificates(golden.Certificate(KubeadmCertificates.CaName)).Single());
        byte[]? theirs = ca.Extensions.OfType<X509SubjectKeyIdentifierExtension>().SingleOrDefault()?.SubjectKeyIdentifierBytes.ToArray();

        Assert.Equal(IdentifierByNet(ca, KubeadmCertificateRules.Of(known).SubjectKeyIdentifier), theirs);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Certificates_that_kubeadm_issued_pass_the_checks(string name)
    {
        var golden = new GoldenCase(name);
        EtcdTopology known = golden.CertificateTopology();
        Assert.All(
            [known, known with { KubernetesVersion = "v1.13.12" }, known with { KubernetesVersion = KubernetesReleases.NewestVersion }],
            topology =>
            {
                string ca = golden.Certificate(KubeadmCertificates.CaName);
                foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(topology, topology.Members[0]))
                {
                    using X509Certificate2 leaf =
                        X509CertificateLoader.LoadCertificate(Pem.Certificates(golden.Certificate(profile.Name)).Single());

                    // Some cases have a zero or negative validity, so their certificates have always expired.
                    DateTimeOffset now = new DateTimeOffset(leaf.NotBefore).AddSeconds(1);
                    bool expires = now > leaf.NotAfter;
                    CertificateKey key = CertificateKey.FromPublicKeyInfo(leaf.PublicKey.ExportSubjectPublicKeyInfo());
                    IReadOnlyList<string> findings =
                        CertificateChecks.CheckLeaf(golden.Certificate(profile.Name), key, ca, profile, topology.EncryptionAlgorithm, now);
                    Assert.Equal(expires, findings.Count == 1 && findings[0].StartsWith("expired", StringComparison.Ordinal));
                    Assert.True(expires || findings.Count == 0, string.Join('\n', findings));
                    Assert.Equal(expires, CertificateChecks.CheckCa(ca, null, now).Count > 0);
                }
            });
    }

    [Fact]
    public void The_golden_cases_include_old_and_new_kubeadm_versions()
    {
        string[] cases = [.. GoldenCase.WithCertificates];
        Assert.Contains("kubeadm-1.20.2/infra0", cases);
        Assert.Contains("kubeadm-1.36.3/sans", cases);
        Assert.Contains("public/23-certs-k8s1.16.2.txt", cases);
    }

    internal static byte[]? IdentifierByNet(X509Certificate2 certificate, SubjectKeyIdentifierHash? hash)
        => hash is null ? null : new X509SubjectKeyIdentifierExtension(
            certificate.PublicKey,
            hash == SubjectKeyIdentifierHash.Sha1
                ? X509SubjectKeyIdentifierHashAlgorithm.Sha1
                : X509SubjectKeyIdentifierHashAlgorithm.ShortSha256,
            critical: false).SubjectKeyIdentifierBytes.ToArray();
}
