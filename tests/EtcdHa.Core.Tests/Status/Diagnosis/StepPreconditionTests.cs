using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>A step is offered exactly if etcd or kubeadm would carry it out.</summary>
public sealed class StepPreconditionTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };

    [Theory]
    [InlineData("3.4.45", false)]
    [InlineData("3.5.29", false)]
    [InlineData("3.5.30", true)]
    [InlineData("3.6.10", false)]
    [InlineData("3.6.11", true)]
    [InlineData("3.7.0", true)]
    public void Only_a_recent_etcd_replaces_one_of_five_members_while_another_is_down(string etcd, bool isReady)
    {
        StatusFacts facts = Running(etcd, Up, Up, Up, Exited, Exited);
        EtcdMember member = facts.Topology.Members[^1];

        Assert.Equal(isReady, new RepairMemberRequest(member, member).WhyNotReady(facts) is null);
    }

    [Fact]
    public void No_etcd_adds_a_fourth_member_while_one_of_three_is_down()
    {
        StatusFacts facts = Running("3.7.0", Up, Up, Exited);

        Assert.NotNull(new AddMemberRequest([], new("infra9", "10.0.0.99")).WhyNotReady(facts));
    }

    [Fact]
    public void A_learner_that_is_listed_need_not_be_added_again()
    {
        StatusFacts facts = External(Up, Up, Up, Exited, Exited with { Role = Role.Learner });

        Assert.Null(new AddMemberRequest([], facts.Topology.Members[^1]).WhyNotReady(facts));
    }

    [Fact]
    public void A_new_member_with_a_setting_that_etcd_rejects_is_refused()
    {
        EtcdMember added = new("infra9", "10.0.0.99") { ExtraArgs = [new("enable-pprof=yes")] };

        Assert.Equal("EtcdSettingRejected", new AddMemberRequest([], added).OwnRefusal(Healthy)?.ErrorId);
    }

    [Fact]
    public void A_certificate_that_outlives_its_CA_is_a_note_without_a_step()
    {
        EtcdFinding finding = ApiServerCertificateFinding(EtcdCertificateState.CaExpiresFirst, hasCaKey: true);

        Assert.Equal((false, 0), (finding.IsProblem, finding.Actions.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Kubeadm_is_asked_for_a_certificate_only_on_a_node_with_the_CA_key(bool hasCaKey)
    {
        EtcdAction step = Assert.Single(Planner.NextSteps([ApiServerCertificateFinding(EtcdCertificateState.WrongCa, hasCaKey)]));

        Assert.Equal(hasCaKey, step.Description.Contains("kubeadm init phase certs", StringComparison.Ordinal));
    }

    private static StatusFacts Running(string etcd, params ModelHost[] hosts)
        => WithHealth(External(hosts), row => row.Healthy ? row with { Version = etcd } : row);

    private static EtcdFinding ApiServerCertificateFinding(EtcdCertificateState state, bool hasCaKey)
    {
        StatusFacts facts = WithHosts(Stacked(Up), host => host with { AppliedSettings = new AppliedSettings(hasCaKey, null) });
        EtcdCertificateStatus certificate = new()
        {
            Topology = facts.Topology,
            Source = EtcdCertificateSource.ControlPlane,
            Name = "apiserver-etcd-client",
            Path = "/etc/kubernetes/pki/apiserver-etcd-client.crt",
            Findings = [new(state, "a problem")],
        };
        facts = facts with { ControlPlane = [new("infra0", [certificate]) { Member = facts.Topology.Members[0] }] };
        return Assert.Single(ClusterDiagnosis.Diagnose(facts, [CertificateFindings.FindApiServerCertificateProblems]));
    }
}
