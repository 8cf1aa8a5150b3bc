using EtcdHa.Core.Cluster.Diagnosis;
using static EtcdHa.Core.Tests.Cluster.Diagnosis.Casebook;

namespace EtcdHa.Core.Tests.Cluster.Diagnosis;

public sealed class SalvageAdviceTests
{
    public static TheoryData<string> Names => [.. SalvageCases.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_salvage_is_offered_only_for_verified_damage_to_the_newest_data(string name)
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

    private static IEnumerable<EtcdAction> Steps(string name) => Planner.NextSteps(ClusterDiagnosis.Of(Cases[name]()));
}
