using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class SalvageAdviceTests
{
    public static TheoryData<string> Names => [.. SalvageCases.All.Keys];

    // A wrong clock and a closed port keep no process from starting.
    public static TheoryData<string> Causes =>
    [
        .. CauseCases.Recorded.Where(one => one.Cause is not (EtcdFindingId.ClockWrong or EtcdFindingId.PortBlocked))
            .Select(one => one.Name),
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_salvage_is_offered_only_for_damaged_or_emptied_data_that_no_better_copy_has(string name)
        => Assert.Equal(
            name.StartsWith("salvage", StringComparison.Ordinal), Steps(name).Any(step => step.Cmdlet == "Repair-EtcdDatabase"));

    [Theory]
    [InlineData("hold: volumes are not retained", false)]
    [InlineData("hold: the API server is down", false)]
    [InlineData("hold: a Secret is damaged", false)]
    [InlineData("hold: all volumes are retained", true)]
    public void The_end_of_the_hold_is_a_question_that_comes_after_the_protecting_steps(string name, bool isOffered)
    {
        EtcdAction? end = Steps(name).SingleOrDefault(step => step.Description.Contains("manifests.held", StringComparison.Ordinal));

        Assert.Equal(isOffered ? EtcdActionCondition.ObjectsAreReviewed : null, end?.Condition);
    }

    [Theory]
    [InlineData(SalvageCases.OlderCluster)]
    [InlineData(SalvageCases.OlderClusterWithFault)]
    [InlineData(SalvageCases.OlderClusterWithBackup)]
    [InlineData(SalvageCases.OlderClusterWithoutKubelet)]
    [InlineData(SalvageCases.NewestClusterSalvaged)]
    public void An_older_cluster_gets_one_salvage_now_and_every_start_states_its_loss(string name)
    {
        EtcdAction salvage = Assert.Single(Steps(name), step => step.Cmdlet == "Repair-EtcdDatabase");
        EtcdAction[] starts = [.. Steps(name).Where(step => step.Kind == EtcdActionKind.Start)];

        Assert.Equal(EtcdActionTiming.Now, salvage.Timing);
        Assert.DoesNotContain("Source", salvage.Parameters.Keys);
        Assert.Equal(1, salvage.Parameters["ClusterNumber"]);
        Assert.NotEmpty(starts);
        Assert.All(starts, start => Assert.Contains("older cluster", start.DataLoss, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Causes))]
    public void With_an_older_cluster_the_salvage_comes_first_and_the_fix_of_any_cause_is_a_question(string cause)
    {
        EtcdAction[] steps = [.. Planner.NextSteps(ClusterDiagnosis.Diagnose(SalvageCases.OlderClusterBehind(cause)))];

        Assert.All(
            steps.Where(step => step.Kind is not (EtcdActionKind.FetchCopy or EtcdActionKind.Restore or EtcdActionKind.Inspect)),
            step => Assert.True(
                step.DataLoss.Contains("older cluster", StringComparison.Ordinal)
                    || step.Description.Contains("without etcd", StringComparison.Ordinal),
                $"{step.Kind}: {step.Description}"));
        Assert.Equal("Repair-EtcdDatabase", steps[0].Cmdlet);
    }

    [Fact]
    public void After_the_salvage_a_stopped_kubelet_is_first_started_without_etcd()
    {
        EtcdAction first = Steps(SalvageCases.OlderClusterSalvagedWithoutKubelet).First();

        Assert.Equal(EtcdActionTiming.Now, first.Timing);
        Wording.Mentions(first.Description, "without etcd");
    }

    [Fact]
    public void A_stopped_kubelet_beside_intact_data_gets_one_plain_command()
    {
        EtcdAction start = Assert.Single(Steps(SalvageCases.IntactWithoutKubelet), step => step.Timing == EtcdActionTiming.Now);

        Assert.Empty(start.Clauses);
    }

    [Theory]
    [InlineData(SalvageCases.NewestClusterSalvaged)]
    [InlineData(SalvageCases.BothClustersSalvaged)]
    public void The_salvage_of_the_emptied_cluster_is_not_offered_for_a_restore(string name)
        => Assert.DoesNotContain(Steps(name), step => step.Command.Contains("emptied.db", StringComparison.Ordinal));

    [Fact]
    public void The_salvage_of_a_stopped_emptied_member_chooses_the_oldest_cluster_although_no_scan_has_found_one()
        => Assert.Contains(Steps(SalvageCases.StoppedEmptied), one => one.Command.Contains("-ClusterNumber 1", StringComparison.Ordinal));

    [Fact]
    public void The_older_cluster_is_listed_without_the_revision_of_the_emptied_one()
        => Assert.Null(ClusterStatus.Of(Cases[SalvageCases.OlderCluster]()).Copies.Single(copy => copy.Damage.Length > 0).Revision);

    [Fact]
    public void Without_a_quorum_no_copy_is_said_to_be_unneeded_because_of_a_quorum() => Assert.DoesNotContain(
        ClusterStatus.Of(Cases["no salvage: a quorum can start"]()).Copies,
        copy => copy.Reason.Contains("a quorum has", StringComparison.Ordinal));

    [Fact]
    public void After_the_stop_of_an_emptied_member_the_restore_of_a_backup_comes_before_the_start()
    {
        EtcdAction first = Steps(SalvageCases.StoppedEmptied).First();

        Assert.Equal((EtcdActionKind.Restore, EtcdActionTiming.Now), (first.Kind, first.Timing));
        Assert.True(first.Condition.HasFlag(EtcdActionCondition.EarlierDataIsWanted));
    }

    [Theory]
    [InlineData(SalvageCases.OlderClusterSalvaged)]
    [InlineData(SalvageCases.StoppedEmptiedSalvaged)]
    [InlineData(SalvageCases.BothClustersSalvaged)]
    public void The_salvage_of_an_older_cluster_is_restored_although_the_member_is_intact_and_as_new(string name)
    {
        EtcdAction first = Steps(name).First();

        Assert.Equal("/prod/salvaged.db", first.Parameters["BackupPath"]);
        Assert.Contains("Rollback", first.Parameters.Keys);
    }

    [Fact]
    public void The_emptied_data_that_a_restore_has_moved_aside_is_not_offered_again()
    {
        const string MovedAside = "/var/lib/etcd.20261120T031254Z/member/snap/db";
        StatusFacts facts = SalvageCases.StoppedAfterRecovery(MovedAside) with { Snapshots = [] };

        Assert.DoesNotContain(ClusterStatus.Of(facts).NextSteps, step => step.Description.Contains(MovedAside, StringComparison.Ordinal));
    }

    [Fact]
    public void A_survivor_that_holds_an_older_cluster_can_still_be_restored_from()
        => Assert.Contains(Steps(SalvageCases.OlderClusterOnSurvivor), step => step.Parameters.ContainsKey("FromMember"));

    private static IEnumerable<EtcdAction> Steps(string name) => Planner.NextSteps(ClusterDiagnosis.Diagnose(Cases[name]()));
}
