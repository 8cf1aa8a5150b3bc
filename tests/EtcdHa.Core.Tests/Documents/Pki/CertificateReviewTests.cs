using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Tests.Cluster.Etcd;

namespace EtcdHa.Core.Tests.Documents.Pki;

public sealed class CertificateReviewTests
{
    private static readonly PemWithKey Ca = Make.Ca();
    private static readonly CertificateProfile Server = Make.Profile("etcd/server");
    private static readonly PemWithKey Leaf = Make.Leaf(Ca, Server);

    [Theory]
    [InlineData(0, EtcdCertificateState.Ok, EtcdCheckSeverity.Passed, 365)]
    [InlineData(334, EtcdCertificateState.Ok, EtcdCheckSeverity.Passed, 31)]
    [InlineData(336, EtcdCertificateState.Expiring, EtcdCheckSeverity.Warning, 29)]
    [InlineData(359, EtcdCertificateState.Expiring, EtcdCheckSeverity.Error, 6)]
    [InlineData(366, EtcdCertificateState.Expired, EtcdCheckSeverity.Error, -1)]
    [InlineData(-2, EtcdCertificateState.NotYetValid, EtcdCheckSeverity.Error, 367)]
    public void Expiry_is_a_warning_within_a_month_and_an_error_within_a_week(
        int days, EtcdCertificateState state, EtcdCheckSeverity severity, int left)
    {
        EtcdCertificateStatus row = Of(Leaf.Pem, Ca.Pem, Server, Make.Now.AddDays(days).AddMinutes(-1));
        Assert.Equal((state, severity, left), (row.State, row.Severity, row.DaysLeft));
    }

    [Fact]
    public void A_chain_is_valid_if_it_leads_through_its_intermediates_to_any_trusted_CA()
    {
        PemWithKey other = Make.Ca();
        Assert.Equal(EtcdCertificateState.Ok, Of(Leaf.Pem, other.Pem + Ca.Pem, Server).State);

        EtcdCertificateStatus foreign = Of(Leaf.Pem, other.Pem, Server);
        Assert.Equal((EtcdCertificateState.WrongCa, null), (foreign.State, foreign.CaSha256));
        Wording.Approve(Assert.Single(foreign.Findings).Text);

        using var root = new TestCa();
        using var intermediate = new TestCa(root);
        string leaf = intermediate.Issue("infra0", notAfter: Make.Now.AddYears(1)).Certificate + "\n";
        Assert.Equal(EtcdCertificateState.Ok, Of(leaf + intermediate.Pem, root.Pem, null).State);
        Assert.Equal(EtcdCertificateState.WrongCa, Of(leaf, root.Pem, null).State);
    }

    [Fact]
    public void A_missing_SAN_of_the_topology_is_reported()
    {
        EtcdCertificateStatus row = Of(Leaf.Pem, Ca.Pem, Make.Profile("etcd/server", new EtcdMember("infra9", "10.0.0.15")));
        Assert.Equal(new EtcdCertificateFinding(EtcdCertificateState.SanMissing, "SAN missing: IP 10.0.0.15"), Assert.Single(row.Findings));
    }

    [Fact]
    public void A_CA_that_expires_before_its_leaf_and_a_bundle_of_CAs_are_reported()
    {
        PemWithKey old = Make.Ca(now: Make.Now.AddYears(-10).AddDays(60));
        Assert.Equal(EtcdCertificateState.CaExpiresFirst, Of(Make.Leaf(old, Server).Pem, old.Pem, Server).State);

        EtcdCertificateStatus bundle = Of(Ca.Pem + old.Pem, null, null, name: "etcd/ca");
        Assert.Equal((EtcdCertificateState.MultipleCas, 2), (bundle.State, bundle.CertificateCount));
        Assert.Equal(EtcdCertificateState.WrongCa, Of(Leaf.Pem, null, null, name: "etcd/ca").State);
    }

    [Fact]
    public void The_most_severe_finding_is_the_state_and_an_unreadable_file_has_no_expiry()
    {
        EtcdCertificateStatus row =
            Of(Leaf.Pem, Make.Ca().Pem, Make.Profile("etcd/server", new EtcdMember("infra9", "10.0.0.15")), Make.Now.AddYears(2));
        Assert.Equal(EtcdCertificateState.Expired, row.State);
        Assert.Equal(
            [EtcdCertificateState.Expired, EtcdCertificateState.WrongCa, EtcdCertificateState.SanMissing],
            row.Findings.Select(f => f.State));

        EtcdCertificateStatus junk = Of("junk", Ca.Pem, Server);
        Assert.Equal((EtcdCertificateState.Unreadable, null, null), (junk.State, junk.NotAfter, junk.DaysLeft));
    }

    private static EtcdCertificateStatus Of(
        string pem, string? ca, CertificateProfile? profile, DateTimeOffset? now = null, string name = "etcd/server")
        => new CertificateReview(now ?? Make.Now, TimeSpan.FromDays(30)).Of(
            new() { Topology = Make.Topology(), Source = default, Name = name, Path = "/x" }, pem, ca, profile);
}
