using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Documents.Pki;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>A difference between the hosts matters most while it keeps members down.</summary>
public sealed class DifferingHostsTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };

    [Theory]
    [InlineData(EtcdManager.EtcdHa)]
    [InlineData(EtcdManager.Kubeadm)]
    public void A_CA_for_each_host_is_the_cause_of_the_outage_and_a_restore_is_only_for_later(EtcdManager manager)
    {
        StatusFacts silent = WithoutAnswers(row => row with { HasHandshakeTimedOut = true, HasTimedOut = true });
        StatusFacts facts = WithHosts(
            silent with { Topology = silent.Topology with { ManagedBy = manager } },
            host => (host.Member.Name == "infra0" ? host : WithOwnCa(host)) with { IsAwaitingFirstQuorum = true });

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        EtcdFinding[] causes = [.. status.Findings.Where(finding => finding.IsCause)];
        Assert.Equal(["infra1", "infra2"], causes.SelectMany(cause => cause.Members));
        Assert.All(causes, cause => Wording.Mentions(cause.Evidence, "CA", "ca.crt"));
        Assert.Contains(status.NextSteps[0], causes[0].Actions);
        Assert.DoesNotContain(status.NextSteps, step => step is { Kind: EtcdActionKind.Restore, Timing: EtcdActionTiming.Now });
    }

    [Fact]
    public void A_member_that_is_down_with_another_CA_gets_the_CA_of_the_healthy_members()
    {
        EtcdFinding finding = Assert.Single(Findings(WithLastHost(External(Up, Up, Exited), WithOwnCa), HostsDiffer));

        Assert.Equal(["infra2"], finding.Members);
        Assert.Equal(
            ["New-EtcdCertificateSet", "Stop-EtcdMember", "Copy-EtcdMemberFiles", "Start-EtcdMember"],
            Planner.NextSteps([finding]).Select(step => step.Cmdlet));
    }

    [Fact]
    public void A_majority_that_shares_a_CA_is_not_stopped_for_the_CA_in_the_staging_folder()
    {
        string other = Make.Ca().Pem;
        StatusFacts facts = WithHosts(WithoutAnswers(row => row), host => host.Member.Name == "infra0" ? host : WithCa(host, other));

        EtcdFinding finding = Assert.Single(Findings(facts, HostsDiffer));

        Assert.Equal(["infra0"], finding.Members);
        Assert.All(finding.Actions, step => Assert.Empty(step.Cmdlet));
    }

    [Fact]
    public void A_further_CA_of_a_member_that_is_down_is_a_difference_but_no_cause()
    {
        StatusFacts facts = WithLastHost(External(Up, Up, Exited), host => WithCa(host, host.Ca!.Pem + Make.Ca().Pem));

        Assert.False(Assert.Single(Findings(facts, HostsDiffer)).IsCause);
    }

    [Fact]
    public void The_image_of_a_member_that_is_down_is_compared()
    {
        StatusFacts facts = WithLastHost(
            External(Up, Up, Exited), host => host with { Etcd = WithManifest(host.Etcd, "3.5.16-0", "3.5.9-0") with { Own = [] } });

        Assert.Equal(["infra2"], Assert.Single(Findings(facts, ImageDiffers)).Members);
    }

    private static IEnumerable<EtcdFinding> Findings(StatusFacts facts, EtcdFindingId id)
        => ClusterDiagnosis.Diagnose(facts).Where(finding => finding.Id == id);

    private static ExaminedHost WithOwnCa(ExaminedHost host) => WithCa(host, Make.Ca().Pem);

    private static ExaminedHost WithCa(ExaminedHost host, string pem) => host with
    {
        Certificates = new Dictionary<string, PlacedCertificate>(host.Certificates) { [KubeadmCertificates.CaName] = new(pem, Make.Now) },
    };
}
