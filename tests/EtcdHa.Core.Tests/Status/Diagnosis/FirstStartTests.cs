using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>A cluster that was built by hand and imported before its first start, so that its member list is a guess.</summary>
public sealed class FirstStartTests
{
    private const string Own = "infra0=https://10.0.0.6:2380";

    [Theory]
    [InlineData($"{Own},https://10.0.0.7:2380,https://10.0.0.8:2380")]
    [InlineData($"{Own},infra1=10.0.0.7:2380")]
    [InlineData($"{Own},infra1=https://10.0.0.7")]
    [InlineData($"{Own};infra1=https://10.0.0.7:2380")]
    [InlineData($"{Own} infra1=https://10.0.0.7:2380")]
    [InlineData($"{Own},infra0=https://10.0.0.7:2380")]
    public void A_malformed_list_is_a_finding_and_no_installation_drops_its_other_hosts(string flag)
    {
        StatusFacts facts = NeverStarted(flag);

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        EtcdFinding finding = Assert.Single(status.Findings, one => one.Id == EtcdFindingId.ManifestInvalid);
        Wording.Mentions(finding.Evidence, "--initial-cluster", "10.0.0.7");
        Assert.DoesNotContain(status.NextSteps, step => step.Cmdlet == "Install-EtcdCluster");
        Assert.Equal("BootstrapMemberListGuessed", Install(facts).Refusal(facts)?.ErrorId);
    }

    [Theory]
    [InlineData($"infra1=https://10.0.0.7:2380, {Own}", "\" infra0\"")]
    [InlineData($"{Own},infra1=https://10.0.0.6:2380", "more than once")]
    public void A_list_with_which_etcd_cannot_bootstrap_is_a_finding(string flag, string evidence) => Wording.Mentions(
        ClusterStatus.Of(NeverStarted(flag)).Findings.Single(one => one.Id == EtcdFindingId.ManifestInvalid).Evidence, evidence);

    [Fact]
    public void A_topology_that_the_operator_has_confirmed_replaces_a_malformed_list()
    {
        StatusFacts facts = NeverStarted($"{Own},https://10.0.0.7:2380");
        facts = facts with { Topology = facts.Topology with { MemberListGuessed = false } };

        Assert.Null(Install(facts).Refusal(facts));
        Assert.Contains(ClusterStatus.Of(facts).NextSteps, step => step.Cmdlet == "Install-EtcdCluster");
    }

    [Theory]
    [InlineData(Own)]
    [InlineData($"infra0=https://infra0.example:2380,{Own},")]
    public void A_guessed_list_is_installed_only_after_a_question(string flag)
    {
        EtcdClusterStatus status = ClusterStatus.Of(NeverStarted(flag));

        Assert.DoesNotContain(status.Findings, finding => finding.Id == EtcdFindingId.ManifestInvalid);
        Assert.Equal(
            EtcdActionCondition.NoOtherMemberExists, Assert.Single(status.NextSteps, one => one.Cmdlet == "Install-EtcdCluster").Condition);
    }

    [Fact]
    public void A_malformed_list_of_a_member_with_data_is_only_a_note()
    {
        StatusFacts facts = FactEdits.WithLastHost(
            FactEdits.Healthy, host => host with { Etcd = FactEdits.WithManifest(host.Etcd, "infra1=https:", "https:") });

        EtcdFinding finding = Assert.Single(ClusterStatus.Of(facts).Findings, one => one.Id == EtcdFindingId.ManifestInvalid);

        Assert.Equal(EtcdFindingSeverity.Info, finding.Severity);
    }

    [Fact]
    public void A_quorum_that_lists_the_guessed_members_leaves_only_a_refresh()
    {
        StatusFacts facts = FactEdits.Healthy with { Topology = FactEdits.Healthy.Topology with { MemberListGuessed = true } };

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Equal(ClusterStatus.Of(FactEdits.Healthy).State, status.State);
        EtcdFinding note = Assert.Single(status.Findings, finding => finding.Id == EtcdFindingId.MemberListGuessed);
        Assert.EndsWith(" -Refresh", Assert.Single(note.Actions).Command, StringComparison.Ordinal);
    }

    [Fact]
    public void Services_that_have_started_without_data_confirm_no_guess()
    {
        StatusFacts facts = FactEdits.Healthy with
        {
            Topology = FactEdits.Healthy.Topology with { MemberListGuessed = true, ManagedBy = EtcdManager.Systemd },
            Served = FactEdits.Healthy.Topology.Members.ToDictionary(member => member.Name, _ => new ServedData(KnownRevision.Empty, 0)),
        };

        Assert.True(ClusterStatus.Of(facts).Findings.Single(finding => finding.Id == EtcdFindingId.MemberListGuessed).IsProblem);
    }

    [Fact]
    public void Services_whose_keys_could_not_be_counted_confirm_no_guess()
    {
        StatusFacts facts = FactEdits.Healthy with
        {
            Topology = FactEdits.Healthy.Topology with { MemberListGuessed = true, ManagedBy = EtcdManager.Systemd },
            Served = new Failed("no answer"),
        };

        Assert.True(facts.Membership.IsGuessed);
    }

    private static ChangeRequest Install(StatusFacts facts) => new(ClusterOperation.Install, facts.Topology.Members);

    private static StatusFacts NeverStarted(string flag)
    {
        StatusFacts wiped = ModelFacts.Of(new([new(Role.Voter, Data.Empty, Pod.Exited)]), host => host with
        {
            Records = [],
            Etcd = host.Etcd with { Manifest = host.Etcd.Manifest!.Replace(Own, flag, StringComparison.Ordinal) },
        });
        EtcdTopology topology = wiped.Topology with { ClusterId = null, ClusterUid = null, MemberListGuessed = true };
        ClusterView view = wiped.View with { Quorum = wiped.Quorum with { Topology = topology } };
        return (wiped with { Topology = topology, Staged = wiped.Staged with { Topology = topology }, Snapshots = [] }).With(view);
    }
}
