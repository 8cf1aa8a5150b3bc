using System.Collections.Concurrent;
using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>Values the certificate tests have in common.</summary>
internal static class Make
{
    public static readonly DateTimeOffset Now = new(2026, 11, 23, 5, 19, 51, 750, TimeSpan.Zero);
    public static readonly TimeSpan Year = TimeSpan.FromHours(8760);
    public static readonly TimeSpan TenYears = TimeSpan.FromHours(87600);

    private static readonly ConcurrentDictionary<(EtcdKeyAlgorithm, int), Lazy<string>> SharedKeys = new();

    public static EtcdTopology Topology(EtcdKeyAlgorithm algorithm = EtcdKeyAlgorithm.EcdsaP256, params EtcdMember[] members) => new()
    {
        KubernetesVersion = "v1.36.3",
        EncryptionAlgorithm = algorithm,
        Members = members.Length > 0
            ? members
            : [new EtcdMember("infra0", "10.0.0.6"), new EtcdMember("infra1", "10.0.0.7"), new EtcdMember("infra2", "10.0.0.8")],
    };

    public static PemWithKey Ca(EtcdKeyAlgorithm algorithm = EtcdKeyAlgorithm.EcdsaP256, DateTimeOffset? now = null)
        => CertificateFactory.CreateCa(algorithm, now ?? Now, TenYears);

    /// <summary>A key for a test that does not need a new one. RSA keys take long to generate, so each number is generated once.</summary>
    public static PrivateKey SharedKey(EtcdKeyAlgorithm algorithm, int number)
    {
        string pem = SharedKeys.GetOrAdd((algorithm, number), _ => new(() =>
        {
            using PemWithKey made = Ca(algorithm);
            return KeyText(made);
        })).Value;
        return PrivateKey.TryRead(pem.AsSpan(), out _)!;
    }

    public static IssuingCa Issuer(PemWithKey ca) => IssuingCa.Read(ca.Pem, ca.KeyPem.Span);

    public static PemWithKey Leaf(PemWithKey ca, CertificateProfile profile, DateTimeOffset? now = null, TimeSpan? validity = null)
    {
        using IssuingCa issuer = Issuer(ca);
        return CertificateFactory.CreateLeaf(profile, issuer, EtcdKeyAlgorithm.EcdsaP256, now ?? Now, validity ?? Year);
    }

    public static CertificateProfile Profile(string name, EtcdMember? member = null)
        => KubeadmCertificates.LeavesOf(Topology(), member ?? new EtcdMember("infra0", "10.0.0.6")).Single(p => p.Name == name);

    public static CertificateKey Key(PemWithKey certificate) => CertificateKey.FromPem(certificate.KeyPem.Span);

    public static string KeyText(PemWithKey certificate) => Encoding.ASCII.GetString(certificate.KeyPem.Span);
}
