using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Staging;
using static EtcdHa.Core.Tests.Documents.Pki.CompanyCa;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class NewCaRulesTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();
    private readonly EtcdTopology _topology = Make.Topology();

    private StagingFolder Staging => new(_temporary["staging"]);

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public void A_CA_that_cannot_replace_the_current_one_is_refused()
    {
        using PemWithKey generated = Make.Ca();
        using PemWithKey leaf = Make.Leaf(generated, Make.Profile(KubeadmCertificates.PeerName));

        Assert.Equal("NewCaKeyMissing", Refusal(Laptops.Pem + Issuing.Pem, null));
        Assert.Equal("CertificateKeyMismatch", Refusal(Laptops.Pem, Root.Key));
        Assert.Equal("CertificateNotCa", Refusal(leaf.Pem, Make.KeyText(leaf)));
        Assert.Equal("CertificateExpired", Refusal(Laptops.Pem, Laptops.Key, years: 11));
        Assert.Equal("CertificateNotYetValid", Refusal(Laptops.Pem, Laptops.Key, years: -1));
        Assert.Equal("NewCaIsCurrent", Refusal(Root.Pem + Own.Pem, Own.Key));
        Assert.Equal("NewCaIssuedCurrent", Refusal(Issuing.Pem, Issuing.Key));

        string Refusal(string pem, string? key, int years = 0)
            => Assert.Throws<EtcdCertificateException>(() => Require(Own, pem, key, years)).ErrorId;
    }

    [Fact]
    public void A_sibling_a_subordinate_and_a_renewal_of_the_current_CA_are_accepted_without_their_chains()
    {
        Assert.Equal(Laptops.Pem, Require(Own, Root.Pem + Laptops.Pem + Issuing.Pem, Laptops.Key));
        Assert.Equal(Own.Pem, Require(Issuing, Own.Pem + Issuing.Pem, Own.Key));
        Assert.Equal(Renewed.Pem, Require(Own, Renewed.Pem, Own.Key));
    }

    [Fact]
    [Integration]
    public async Task A_CA_whose_name_constraints_exclude_a_member_is_refused()
    {
        await OpenSsl.RequireAsync();
        File.WriteAllText(_temporary["key"], Laptops.Key);
        await OpenSsl.RunAsync(
            "req", "-x509", "-key", _temporary["key"], "-subj", "/CN=ca", "-days", "36500", "-out", _temporary["crt"],
            "-addext", "nameConstraints=critical,permitted;IP:192.168.0.0/255.255.0.0");
        using SuppliedCa supplied = SuppliedCa.Read(_temporary["crt"], _temporary["key"]);

        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(
            () => NewCaRules.Require(supplied, [], _topology, Staging, DateTimeOffset.UtcNow));

        Assert.Equal("CertificateNamesForbidden", error.ErrorId);
    }

    [Fact]
    public void The_same_key_and_a_CA_that_admits_the_clients_of_Kubernetes_cause_warnings()
    {
        Assert.Empty(NewCaRules.Warnings(Of(Laptops), [Of(Own)], [Of(Root)]));
        Wording.Mentions(Assert.Single(NewCaRules.Warnings(Of(Renewed), [Of(Own)], [])), "same key");
        Wording.Mentions(Assert.Single(NewCaRules.Warnings(Of(Laptops), [Of(Own)], [Of(Laptops)])), "bypass RBAC");
    }

    [Fact]
    public void A_CA_that_admits_the_clients_of_Kubernetes_is_refused_unless_a_current_CA_admits_them()
    {
        Assert.Equal("NewCaAdmitsKubernetesClients", Refusal(next: Laptops, current: Own, kubernetes: Laptops));
        Assert.Equal("NewCaAdmitsKubernetesClients", Refusal(next: Issuing, current: Laptops, kubernetes: Own));
        Assert.Null(Refusal(next: Renewed, current: Own, kubernetes: Own));
        Assert.Null(Refusal(next: Laptops, current: Own, kubernetes: Root));

        static string? Refusal(CompanyCa next, CompanyCa current, CompanyCa kubernetes)
            => (Record.Exception(() => NewCaRules.RequireSeparate(Of(next), [Of(current)], [Of(kubernetes)])) as EtcdHaException)?.ErrorId;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_begun_rotation_has_only_the_supplied_CA_and_refuses_another_one(bool isRenewal)
    {
        CompanyCa next = isRenewal ? Renewed : Laptops;
        using SuppliedCa old = Supply(Own.Pem, null);
        Staging.Ca.Import(old, Make.Now, force: false);
        var rotation = new StagedRotation(Staging);
        using SuppliedCa supplied = Supply(Root.Pem + next.Pem, next.Key);

        await rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken, supplied);

        Assert.Equal((EtcdCaRotationPhase.TrustBoth, next.Pem, isRenewal), (rotation.CurrentPhase, rotation.TargetPem, rotation.IsRenewal));
        rotation.RequireKey(_topology);
        NewCaRules.RequireStaged(supplied, rotation.TargetPem, new("resume"));
        Assert.Equal(
            "CaRotationHasOtherCa",
            Assert.Throws<EtcdCertificateException>(() => NewCaRules.RequireStaged(old, rotation.TargetPem, new("resume"))).ErrorId);
    }

    private static CertificateDocument Of(CompanyCa ca) => CertificateDocument.TryRead(ca.Pem, out _)!;

    private string Require(CompanyCa current, string pem, string? key, int years = 0)
    {
        using SuppliedCa supplied = Supply(pem, key);
        return NewCaRules.Require(supplied, [Of(current)], _topology, Staging, Make.Now.AddYears(years));
    }

    private SuppliedCa Supply(string pem, string? key)
    {
        File.WriteAllText(_temporary["ca.pem"], pem + key);
        return SuppliedCa.Read(_temporary["ca.pem"], keyPath: null);
    }
}
