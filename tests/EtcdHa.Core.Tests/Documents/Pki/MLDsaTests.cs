using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Pkcs;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>kubeadm 1.38 can create these keys.</summary>
public sealed class MLDsaTests
{
    private static readonly MLDsaParameters[] Sizes = [MLDsaParameters.ml_dsa_44, MLDsaParameters.ml_dsa_65, MLDsaParameters.ml_dsa_87];

    [Theory]
    [InlineData("ML-DSA-44")]
    [InlineData("ML-DSA-65")]
    [InlineData("ML-DSA-87")]
    public void A_CA_and_its_key_are_refused_by_the_name_of_their_algorithm(string name)
    {
        MLDsaKeyPairGenerator keys = new();
        keys.Init(new MLDsaKeyGenerationParameters(new SecureRandom(), Sizes.Single(size => size.Name == name)));
        AsymmetricCipherKeyPair key = keys.GenerateKeyPair();
        string keyPem = PemEncoding.WriteString("PRIVATE KEY", PrivateKeyInfoFactory.CreatePrivateKeyInfo(key.Private).GetEncoded());

        CertificateFinding finding = Assert.Single(CertificateChecks.CheckCa(Ca(key, name), null, Make.Now));

        Assert.Equal(EtcdError.KeyAlgorithmUnsupported, finding.ErrorId);
        Wording.Mentions(finding.Text, name);
        Wording.Mentions(CertificateKey.FromPem(Encoding.ASCII.GetBytes(keyPem)).Problem!, name);
    }

    private static string Ca(AsymmetricCipherKeyPair key, string algorithm)
    {
        X509V3CertificateGenerator ca = new();
        ca.SetSerialNumber(BigInteger.One);
        ca.SetSubjectDN(new X509Name("CN=etcd-ca"));
        ca.SetIssuerDN(new X509Name("CN=etcd-ca"));
        ca.SetNotBefore(Make.Now.UtcDateTime.AddDays(-1));
        ca.SetNotAfter(Make.Now.UtcDateTime.AddDays(1));
        ca.SetPublicKey(key.Public);
        ca.AddExtension(X509Extensions.BasicConstraints, critical: true, new BasicConstraints(cA: true));
        return PemEncoding.WriteString("CERTIFICATE", ca.Generate(new Asn1SignatureFactory(algorithm, key.Private)).GetEncoded());
    }
}
