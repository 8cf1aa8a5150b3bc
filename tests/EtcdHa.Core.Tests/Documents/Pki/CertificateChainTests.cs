using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

public sealed class CertificateChainTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 6, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly Dictionary<string, ECDsa> _keys =
        new[] { "root", "issuing", "leaf" }.ToDictionary(name => name, _ => ECDsa.Create(ECCurve.NamedCurves.nistP256));

    [Fact]
    public void A_chain_through_an_issuing_CA_is_valid_only_if_the_file_has_that_CA()
    {
        Assert.Null(Problem(Root(), Issue("issuing", "root")));
        Assert.NotNull(Problem(Root()));
    }

    [Fact]
    public void An_expired_issuing_CA_is_skipped_if_its_renewal_follows()
    {
        string expired = Issue("issuing", "root", days: -1);

        Assert.Contains("is not valid", Problem(Root(), expired), StringComparison.Ordinal);
        Assert.Null(Problem(Root(), expired, Issue("issuing", "root")));
    }

    [Fact]
    public void The_path_length_constraint_counts_the_intermediate_CAs()
    {
        Assert.Contains("path length", Problem(Root(pathLength: 0), Issue("issuing", "root")), StringComparison.Ordinal);
        Assert.Null(Problem(Root(pathLength: 1), Issue("issuing", "root", pathLength: 0)));
    }

    [Fact]
    public void Many_CAs_that_sign_each_other_do_not_cause_an_endless_search()
        => Assert.NotNull(Problem(Root(), [.. Enumerable.Range(1, 20).Select(days => Issue("issuing", "issuing", days))]));

    public void Dispose()
    {
        foreach (ECDsa key in _keys.Values)
        {
            key.Dispose();
        }
    }

    private string Root(int? pathLength = null) => Issue("root", "root", pathLength: pathLength);

    private string? Problem(string root, params string[] intermediates)
        => CertificateChain.Verify(
            CertificateDocument.ReadAll(Issue("leaf", "issuing") + string.Concat(intermediates)),
            CertificateDocument.ReadAll(root),
            Now).Problem;

    private string Issue(string name, string issuer, int days = 30, int? pathLength = null)
    {
        var request = new CertificateRequest($"CN={name}", _keys[name], HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(name != "leaf", pathLength is not null, pathLength ?? 0, critical: true));
        using X509Certificate2 certificate = request.Create(
            new($"CN={issuer}"), X509SignatureGenerator.CreateForECDsa(_keys[issuer]), Now.AddDays(-9), Now.AddDays(days), [1]);
        return certificate.ExportCertificatePem() + "\n";
    }
}
