using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Approved/CasebookTests.txt has what the diagnosis decides in each case, in the notation of <see cref="StatusDecisions"/>. A diff there
/// is a change of behavior. <see cref="CasebookTextTests"/> has the wording, and <see cref="CasebookGuardTests"/> has the refusals.
/// </summary>
public sealed class CasebookTests
{
    public static TheoryData<string> Cases => [.. Casebook.Cases.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_decisions_in(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The approved commands have Unix paths.");
        EtcdClusterStatus status = ClusterStatus.Of(Casebook.Cases[name]());

        Wording.Approve(new StatusDecisions(status).ToString());
        StatusRules.Check(status);
        Assert.True(status.State == EtcdClusterState.Ok || !name.StartsWith("healthy", StringComparison.Ordinal), "a false alarm");
    }

    [Fact]
    public void Every_approved_entry_has_a_case() => Wording.RequireNoOtherEntries(nameof(The_decisions_in), Casebook.Cases.Keys);

    [Fact]
    public void Every_finding_has_a_case() => Assert.Empty(Enum.GetValues<EtcdFindingId>()
        .Except(Casebook.Cases.Values.SelectMany(facts => ClusterStatus.Of(facts()).Findings).Select(finding => finding.Id)));
}
