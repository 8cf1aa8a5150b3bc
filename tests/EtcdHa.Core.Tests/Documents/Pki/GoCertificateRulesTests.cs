using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>The verdicts were compared with those of Go 1.26, because the lab's etcd is built with the defaults of an old Go.</summary>
public sealed class GoCertificateRulesTests
{
    private static readonly PemWithKey Ca = Make.Ca();
    private static readonly CertificateProfile Profile = Make.Profile(KubeadmCertificates.HealthcheckClientName);
    private static readonly PemWithKey Leaf = Make.Leaf(Ca, Profile);

    [Theory]
    [InlineData("negative serial", "negative serial number", true)]
    [InlineData("SHA-1", "SHA-1", false)]
    [InlineData("underscore in a PrintableString", "string type", true)]
    [InlineData("RSA-512", "512 bits", true)]
    [InlineData("RSA-16384", "16384 bits", false)]
    [InlineData("RSA without NULL", "NULL parameters", true)]
    [InlineData("repeated extension", "second extension 1.2.3.4", true)]
    [InlineData("unknown critical extension", "critical extension 1.2.3.4", true)]
    [InlineData("critical AIA", "critical extension 1.3.6.1.5.5.7.1.1", true)]
    [InlineData("URI with an empty label", "malformed URI", true)]
    [InlineData("URI with a space", "malformed URI", true)]
    [InlineData("IP address of 3 bytes", "damaged", true)]
    public void A_certificate_that_Go_rejects_is_refused_anywhere_in_a_file(string edit, string cause, bool isRefusedInCaFile)
    {
        string odd = Odd(Leaf, edit);

        Assert.Contains(CheckLeaf(odd), text => text.Contains(cause, StringComparison.Ordinal));
        Wording.Mentions(Assert.Single(CheckLeaf(Leaf.Pem + odd)), "certificate 2", cause);
        Assert.Equal(isRefusedInCaFile, CertificateChecks.CheckCa(Ca.Pem + odd, null, Make.Now).Count > 0);
    }

    [Theory]
    [InlineData("serial 0")]
    [InlineData("serial with a high bit")]
    [InlineData("asterisk in a PrintableString")]
    [InlineData("RSA-8192")]
    [InlineData("unknown extension")]
    [InlineData("URI")]
    public void An_unusual_certificate_that_Go_accepts_is_valid(string edit) => Assert.Empty(CheckLeaf(Odd(Leaf, edit)));

    [Fact]
    public void A_root_may_sign_itself_with_SHA_1()
    {
        string root = Odd(Ca, "SHA-1");

        Assert.Empty(CertificateChecks.CheckCa(root, null, Make.Now));
        Assert.Empty(CertificateChecks.CheckLeaf(Leaf.Pem + root, CertificateKey.NotInspected, root, Profile, null, Make.Now));
    }

    [Theory]
    [InlineData(KubeadmCertificates.CaName, "negative serial")]
    [InlineData(KubeadmCertificates.HealthcheckClientName, "negative serial")]
    [InlineData(KubeadmCertificates.HealthcheckClientName, "SHA-1")]
    public void The_status_of_a_rejected_certificate_is_an_error_with_one_finding(string name, string edit)
    {
        bool isCa = name == KubeadmCertificates.CaName;
        EtcdCertificateStatus place = new() { Topology = Make.Topology(), Source = EtcdCertificateSource.Host, Name = name, Path = "" };

        EtcdCertificateStatus status =
            new CertificateReview(Make.Now, TimeSpan.Zero).Of(place, Odd(isCa ? Ca : Leaf, edit), isCa ? null : Ca.Pem, null);

        Assert.Equal((EtcdCertificateState.Unsupported, EtcdCheckSeverity.Error), (Assert.Single(status.Findings).State, status.Severity));
    }

    private static string Odd(PemWithKey certificate, string edit) => OddCertificate.Of(certificate.Pem, Make.KeyText(Ca), edit);

    private static IReadOnlyList<string> CheckLeaf(string pem)
        => CertificateChecks.CheckLeaf(pem, CertificateKey.NotInspected, Ca.Pem, Profile, null, Make.Now);
}
