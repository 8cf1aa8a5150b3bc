using System.Text.Json;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Documents.Pki;
using Google.Protobuf;
using static EtcdHa.Core.Tests.Documents.Pki.CompanyCa;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class TrustFindingTests
{
    private static readonly string Peer = Own.Sign(Make.Profile(KubeadmCertificates.PeerName));

    [Fact]
    public void A_subordinate_CA_alone_needs_no_note_even_with_its_renewal_or_a_chain_behind_the_certificates()
    {
        Assert.Empty(Notes(Trusting(Own.Pem)));
        Assert.Empty(Notes(Trusting(Own.Pem + Renewed.Pem, Own.Pem + Issuing.Pem)));
    }

    [Fact]
    public void The_CA_that_did_not_sign_the_certificates_is_named_whatever_its_place_in_the_file()
    {
        Assert.All([Trusting(Own.Pem + Root.Pem), Trusting(Root.Pem + Own.Pem), Trusting(Root.Pem, Own.Pem + Issuing.Pem)], facts =>
        {
            EtcdFinding note = Assert.Single(Notes(facts));
            Assert.Equal((FurtherCaTrusted, 3), (note.Id, note.Members.Count));
            Wording.Mentions(note.Evidence, Root.Subject, "full access");
            Assert.DoesNotContain(Own.Subject, note.Evidence, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData(Unfinished.CaRotationHere)]
    [InlineData(Unfinished.CaRotationElsewhere)]
    internal void The_second_CA_of_a_rotation_is_not_named(Unfinished rotation)
        => Assert.Empty(Notes(ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy], rotation))));

    [Fact]
    public void The_client_CA_of_Kubernetes_is_named_if_etcd_trusts_it_or_its_issuer()
    {
        Assert.Contains(KubernetesCaTrusted, Ids(Trusting(Own.Pem), Laptops.Pem + Own.Pem));
        Assert.Contains(KubernetesCaTrusted, Ids(Trusting(Own.Pem), Renewed.Pem));
        Assert.Contains(KubernetesCaTrusted, Ids(Trusting(Own.Pem + Issuing.Pem), Laptops.Pem));
        Assert.Empty(Ids(Trusting(Own.Pem), Laptops.Pem + Issuing.Pem + Root.Pem));

        static IEnumerable<EtcdFindingId> Ids(StatusFacts facts, string clientCas)
            => Notes(facts with { ControlPlane = [new("cp0", []) { ClientCa = new(clientCas, Make.Now) }] }).Select(note => note.Id);
    }

    [Fact]
    public void The_client_CA_is_read_from_the_ConfigMap_of_the_API_servers()
    {
        var data = new Dictionary<string, string> { ["requestheader-client-ca-file"] = Laptops.Pem, ["client-ca-file"] = Root.Pem };

        IEnumerable<CertificateDocument?> found = PublishedClientCas.In(ByteString.CopyFromUtf8(JsonSerializer.Serialize(new { data })));

        Assert.Equal(Root.Subject, Assert.Single(found)?.Subject);
        Assert.All(
            ["k8s:enc:aescbc:v1:key:x", "{", "k8s\0\u0012\u007f"],
            value => Assert.Empty(PublishedClientCas.In(ByteString.CopyFromUtf8(value))));
    }

    [Fact]
    public void A_take_over_says_who_has_access_unless_the_only_CA_is_self_signed_and_has_signed_the_certificates()
    {
        Assert.Null(Access(Root.Pem, Root.Sign(Make.Profile(KubeadmCertificates.PeerName))));
        Wording.Mentions(Access(Own.Pem, Peer)!, Own.Subject, "full access");
        Wording.Mentions(Access(Root.Pem + Own.Pem, Peer)!, Own.Subject, Root.Subject);
        Wording.Mentions(Access(Root.Pem, Peer + Own.Pem + Issuing.Pem)!, Root.Subject);

        static string? Access(string cas, string peer) => ImportReport.Access(new(
            cas,
            new Dictionary<string, IReadOnlyDictionary<string, string>>
            {
                ["infra0"] = new Dictionary<string, string> { [KubeadmCertificates.PeerName] = peer },
            }));
    }

    [Fact]
    public void The_advice_for_an_expiring_company_CA_asks_for_a_new_CA_instead_of_creating_a_self_signed_one()
    {
        StatusFacts facts = Trusting(Own.Pem);
        facts = facts with { Now = Make.Now.AddDays(-1) + Make.TenYears, Staged = facts.Staged with { Ca = new(Own.Pem, Make.Now) } };

        Proposal rotate = Assert.Single(Assert.Single(CertificateFindings.FindExpiringCertificates(facts)).Steps);

        Assert.Equal(["CertificatePath", "KeyPath"], rotate.Cmdlet!.Arguments.Select(argument => argument.Name));
    }

    private static StatusFacts Trusting(string cas, string intermediates = "")
    {
        Dictionary<string, PlacedCertificate> files = new()
        {
            [KubeadmCertificates.CaName] = new(cas, Make.Now),
            [KubeadmCertificates.PeerName] = new(Peer + intermediates, Make.Now),
        };
        StatusFacts facts = Healthy with { Staged = Healthy.Staged with { Ca = new(cas, Make.Now) } };
        return WithHosts(facts, host => host with { Certificates = files });
    }

    private static EtcdFinding[] Notes(StatusFacts facts)
        => [.. ClusterStatus.Of(facts).Findings.Where(finding => finding.Id is FurtherCaTrusted or KubernetesCaTrusted)];
}
